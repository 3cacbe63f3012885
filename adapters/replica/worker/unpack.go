package main

import (
	"bufio"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/superfly/ltx"
	codes "modernc.org/sqlite/lib"
)

// unpack makes the database in the spool, and moves it to its place once it is whole.
func unpack(asked request) error {
	if err := os.MkdirAll(asked.Spool, 0o700); err != nil {
		return err
	}

	file, err := os.OpenFile(spool(asked.Spool).path("database"+unfinished), os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()

	made := unpacking{file: file, verify: asked.VerifyFiles}

	for n, path := range asked.Files {
		name := fmt.Sprintf("file %d of %d", n+1, len(asked.Files))
		if err := decoding(unfit(name+" is damaged"), func() error { return made.apply(name, path) }); err != nil {
			return err
		}
	}

	if asked.VerifyDatabase {
		if err := checkIntegrity(file.Name()); err != nil {
			return err
		}
	}

	if err := os.MkdirAll(filepath.Dir(asked.Database), 0o700); err != nil {
		return err
	}

	// SQLite would apply an earlier database's log to this one.
	for _, suffix := range []string{"", "-wal", "-shm", "-journal"} {
		if err := os.Remove(asked.Database + suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}

	return os.Rename(file.Name(), asked.Database)
}

type unpacking struct {
	file   *os.File
	verify bool
	// Of the last file applied.
	last ltx.Header
}

func (u *unpacking) apply(name, path string) error {
	opened, err := os.Open(path)
	if err != nil {
		return err
	}
	defer opened.Close()

	file := ltx.NewDecoder(bufio.NewReaderSize(opened, 1<<18))
	if err := file.DecodeHeader(); err != nil {
		return err
	}

	header := file.Header()

	switch first := u.last.MaxTXID == 0; {
	case first && !header.IsSnapshot():
		return unfit(name + " does not have every page")
	case !first && (!ltx.IsContiguous(u.last.MaxTXID, header.MinTXID, header.MaxTXID) || header.PageSize != u.last.PageSize):
		return unfit(name + " does not follow the one before it")
	}

	if err := u.writePages(file); err != nil {
		return err
	}

	if err := file.Close(); err != nil && (u.verify || !errors.Is(err, ltx.ErrChecksumMismatch)) {
		return err
	}

	u.last = header

	return u.file.Truncate(int64(header.Commit) * int64(header.PageSize))
}

func (u *unpacking) writePages(file *ltx.Decoder) error {
	var (
		size    = file.Header().PageSize
		content = make([]byte, size)
		// Pages that follow each other are written at once.
		run  = bufio.NewWriterSize(u.file, 1<<18)
		next uint32
	)

	for {
		var page ltx.PageHeader

		// Each page's LZ4 frame ends with a checksum too.
		err := file.DecodePage(&page, content)
		if err == io.EOF {
			return run.Flush()
		} else if err != nil && (u.verify || !strings.HasPrefix(err.Error(), "read lz4 trailer")) {
			return err
		}

		if page.Pgno > file.Header().Commit {
			return errors.New("a page beyond the end")
		}

		if page.Pgno != next {
			if err := run.Flush(); err != nil {
				return err
			}

			if _, err := u.file.Seek(int64(page.Pgno-1)*int64(size), io.SeekStart); err != nil {
				return err
			}
		}

		if _, err := run.Write(content); err != nil {
			return err
		}

		next = page.Pgno + 1
	}
}

func checkIntegrity(path string) error {
	database, err := sql.Open("sqlite", address(path, "immutable=1&_pragma=temp_store(2)&_pragma=cache_size(-32768)"))
	if err != nil {
		return err
	}
	defer database.Close()

	var verdict string

	err = database.QueryRow("PRAGMA integrity_check(1)").Scan(&verdict)

	switch code := sqliteCode(err); {
	case code == codes.SQLITE_ERROR:
		return unfit("the database cannot be checked: it needs a collation, function or module that SQLite lacks")
	case code == codes.SQLITE_CORRUPT, code == codes.SQLITE_NOTADB, err == nil && verdict != "ok":
		return unfit("the database fails SQLite's integrity check")
	}

	return err
}
