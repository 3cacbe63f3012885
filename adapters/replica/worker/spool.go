package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"github.com/superfly/ltx"
)

// spool is the worker's own folder in a stay's spool. Nothing in it is flushed to the disk: a
// machine that was restarted begins from the stored copy.
type spool string

type packed struct {
	Level uint8  `json:"level"`
	Min   uint64 `json:"min"`
	Max   uint64 `json:"max"`
	Path  string `json:"path"`
	Bytes int64  `json:"bytes"`
}

// Of a file that is being written.
const unfinished = ".part"

func (s spool) path(name string) string { return filepath.Join(string(s), name) }

func (s spool) changes(number uint64) string {
	return s.path(ltx.FormatFilename(ltx.TXID(number), ltx.TXID(number)))
}

// write makes a file, which is there whole or not at all, and notes its path and size in `file`.
func (s spool) write(file *packed, fill func(io.Writer) error) error {
	if err := os.MkdirAll(string(s), 0o700); err != nil {
		return err
	}

	part, err := os.CreateTemp(string(s), fmt.Sprintf("%d.%d.*%s", os.Getpid(), file.Level, unfinished))
	if err != nil {
		return err
	}
	defer os.Remove(part.Name())
	defer part.Close()

	buffered := bufio.NewWriterSize(part, 1<<18)
	if err := fill(buffered); err != nil {
		return err
	}

	if err := buffered.Flush(); err != nil {
		return err
	}

	if file.Bytes, err = part.Seek(0, io.SeekCurrent); err != nil {
		return err
	}

	// Any other may be asked for twice, and each is the agent's to discard.
	file.Path = part.Name()[:len(part.Name())-len(unfinished)] + ".ltx"
	if file.Level == 0 {
		file.Path = s.changes(file.Max)
	}

	return os.Rename(part.Name(), file.Path)
}

// noted is the number that `note` wrote, and 0 in a spool that was emptied.
func (s spool) noted() uint64 {
	text, _ := os.ReadFile(s.path("position"))
	number, _ := strconv.ParseUint(string(text), 16, 64)

	return number
}

// note keeps the last file's number beyond the file, which the agent discards. It is written in
// place, so that no worker's death leaves it empty.
func (s spool) note(number uint64) error {
	file, err := os.OpenFile(s.path("position"), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}

	_, err = fmt.Fprintf(file, "%016x", number)

	return errors.Join(err, file.Close())
}

// takeUp finds the last file's number, and removes what an earlier worker left unfinished.
func (s spool) takeUp() (uint64, error) {
	entries, err := os.ReadDir(string(s))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}

	last := s.noted()

	for _, entry := range entries {
		own, _ := filepath.Match(fmt.Sprintf("%d.*", os.Getpid()), entry.Name())

		if _, number, err := ltx.ParseFilename(entry.Name()); err == nil {
			last = max(last, uint64(number))
		} else if filepath.Ext(entry.Name()) == unfinished && !own {
			os.Remove(s.path(entry.Name()))
		}
	}

	return last, nil
}

// between lists the files of level 0 after one number and up to another.
func (s spool) between(after, last uint64) ([]packed, error) {
	if after > last {
		return nil, unfit(fmt.Sprintf("change file %d was never made in this spool", after))
	}

	var files []packed

	for number := after + 1; number <= last; number++ {
		found, err := os.Stat(s.changes(number))
		if errors.Is(err, fs.ErrNotExist) {
			return nil, unfit(fmt.Sprintf("change file %d was discarded", number))
		} else if err != nil {
			return nil, err
		}

		files = append(files, packed{Min: number, Max: number, Path: s.changes(number), Bytes: found.Size()})
	}

	return files, nil
}
