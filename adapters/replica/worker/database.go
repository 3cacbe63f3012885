package main

import (
	"bytes"
	"database/sql"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"time"

	"github.com/benbjohnson/litestream"
	"github.com/superfly/ltx"
)

// database is an app's database, open until the worker ends: to close any descriptor of a file
// drops all locks that this process has on it, SQLite's too.
type database struct {
	sql              *sql.DB
	file, log, index *os.File
	pageSize         uint32
}

// head is the last commit, as the index of the write-ahead log has it. The log itself may hold
// one more, whose writer was killed before it counted and which the next writer overwrites.
type head struct {
	// It changes when the log begins again.
	salt [8]byte
	// Frames in the log, and how many of them are in the database's file too.
	frames, copied uint32
	pages          uint32
}

func address(path, options string) string {
	return (&url.URL{Scheme: "file", Path: path, RawQuery: options}).String()
}

// openDatabase gives nil while there is none.
func openDatabase(path string) (_ *database, err error) {
	switch found, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case err != nil:
		return nil, err
	case !found.Mode().IsRegular():
		return nil, unfit("the database is no regular file")
	case found.Size() == 0:
		return nil, nil
	}

	d := &database{}

	defer func() {
		if err != nil {
			d.abandon()
		}
	}()

	if d.file, err = os.Open(path); err != nil {
		return nil, err
	}

	if d.pageSize, err = pageSizeOf(d.file); err != nil {
		return nil, err
	}

	if d.sql, err = sql.Open("sqlite", address(path, "mode=rw&_pragma=busy_timeout(1000)&_pragma=temp_store(2)")); err != nil {
		return nil, err
	}

	// Two pins, a full file's, the write lock and the alarms.
	d.sql.SetMaxIdleConns(5)

	// The first reader makes log and index, and recovers what a killed writer left.
	first, err := d.pin()
	if err != nil {
		return nil, err
	}
	defer first.Rollback()

	if d.log, err = os.Open(path + "-wal"); err != nil {
		return nil, err
	}

	if d.index, err = os.Open(path + "-shm"); err != nil {
		return nil, err
	}

	return d, nil
}

func (d *database) abandon() {
	if d.sql != nil {
		d.sql.Close()
	}

	for _, file := range []*os.File{d.file, d.log, d.index} {
		if file != nil {
			file.Close()
		}
	}
}

// pageSizeOf looks at the header before SQLite does, which would roll a journal back.
func pageSizeOf(file *os.File) (uint32, error) {
	var header [100]byte

	n, err := file.ReadAt(header[:], 0)
	if err != nil && err != io.EOF {
		return 0, err
	}

	size := uint32(binary.BigEndian.Uint16(header[16:]))
	if size == 1 {
		size = 1 << 16
	}

	if n < len(header) || !bytes.HasPrefix(header[:], []byte("SQLite format 3\x00")) || !ltx.IsValidPageSize(size) {
		return 0, unfit("the database is no SQLite file")
	}

	if header[18] != 2 || header[19] != 2 {
		return 0, unfit("the database is not in WAL mode")
	}

	return size, nil
}

// isAt says whether nobody has removed or replaced its files.
func (d *database) isAt(path string) bool {
	for suffix, file := range map[string]*os.File{"": d.file, "-wal": d.log, "-shm": d.index} {
		opened, _ := file.Stat()
		if found, err := os.Lstat(path + suffix); err != nil || !os.SameFile(opened, found) {
			return false
		}
	}

	return true
}

// pin begins to read. For as long as that lasts, SQLite copies no later commit into the database's
// file, and so begins the log again only if there has been none.
func (d *database) pin() (*sql.Tx, error) {
	reading, err := d.sql.Begin()
	if err != nil {
		return nil, err
	}

	var version int64
	if err := reading.QueryRow("PRAGMA schema_version").Scan(&version); err != nil {
		reading.Rollback()

		return nil, err
	}

	return reading, nil
}

// head needs a pin. The layout is that of https://sqlite.org/walformat.html.
func (d *database) head() (head, error) {
	const size = 48

	var before, after [2*size + 4]byte

	for range 1000 {
		for _, into := range [][]byte{before[:], after[:]} {
			if _, err := d.index.ReadAt(into, 0); err != nil {
				return head{}, err
			}
		}

		// A writer changes the two copies one after the other.
		if before != after || !bytes.Equal(before[:size], before[size:2*size]) || before[12] == 0 {
			time.Sleep(100 * time.Microsecond)

			continue
		}

		at := head{
			salt:   [8]byte(before[32:]),
			frames: binary.NativeEndian.Uint32(before[16:]),
			pages:  binary.NativeEndian.Uint32(before[20:]),
		}
		at.copied = min(at.frames, binary.NativeEndian.Uint32(before[2*size:]))

		if at.pages == 0 {
			found, err := d.file.Stat()
			if err != nil {
				return head{}, err
			}

			at.pages = uint32(found.Size() / int64(d.pageSize))
		}

		return at, nil
	}

	return head{}, away("the index of the write-ahead log does not come to rest")
}

// written finds, for each page in the frames after `from`, where the log has its last content.
func (d *database) written(from uint32, to head) (map[uint32]int64, error) {
	pages := map[uint32]int64{}
	if from == to.frames {
		return pages, nil
	}

	var (
		silent = slog.New(slog.DiscardHandler)
		frames *litestream.WALReader
		err    error
	)

	if from == 0 {
		frames, err = litestream.NewWALReader(d.log, silent)
	} else {
		offset := litestream.WALHeaderSize + int64(from)*int64(litestream.WALFrameHeaderSize+d.pageSize)
		frames, err = litestream.NewWALReaderWithOffset(background, d.log, offset,
			binary.BigEndian.Uint32(to.salt[:]), binary.BigEndian.Uint32(to.salt[4:]), silent)
	}

	content := make([]byte, d.pageSize)

	for frame := from; err == nil && frame < to.frames; frame++ {
		var page uint32
		if page, _, err = frames.ReadFrame(background, content); err == nil && page <= to.pages {
			pages[page] = frames.Offset() + litestream.WALFrameHeaderSize
		}
	}

	if err != nil {
		return nil, away("the write-ahead log lacks a commit that its index names")
	}

	return pages, nil
}
