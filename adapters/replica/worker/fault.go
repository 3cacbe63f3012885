package main

import (
	"errors"
	"fmt"
	"syscall"

	"modernc.org/sqlite"
	codes "modernc.org/sqlite/lib"
)

// unfit is a refusal that another try does not change.
type unfit string

func (u unfit) Error() string { return string(u) }

// away is a failure that another try may not meet.
type away string

func (a away) Error() string { return string(a) }

// fault passes on no text of a library: it may quote the database.
func fault(id uint64, err error) answer {
	var (
		refusal unfit
		failure away
		errno   syscall.Errno
	)

	said := answer{ID: id}

	switch code := sqliteCode(err); {
	case errors.As(err, &refusal):
		said.Unfit = string(refusal)
	case errors.As(err, &failure):
		said.Away = string(failure)
	case code == codes.SQLITE_CORRUPT, code == codes.SQLITE_NOTADB:
		said.Unfit = "the database is damaged"
	case code == codes.SQLITE_BUSY:
		said.Away = "the database is locked"
	case code != 0:
		said.Away = fmt.Sprintf("SQLite failed with code %d", code)
	case errors.As(err, &errno):
		said.Away = "a file of the stay cannot be used: " + errno.Error()
	default:
		said.Away = "the database cannot be read"
	}

	return said
}

// sqliteCode is SQLite's primary result code, and 0 for any other error.
func sqliteCode(err error) int {
	var failed *sqlite.Error
	if errors.As(err, &failed) {
		return failed.Code() & 0xff
	}

	return 0
}

// decoding runs code that reads LTX files. Whatever it fails of is the files' damage, unless the
// system said it. The library panics on some files that end early.
func decoding(damaged unfit, read func() error) (err error) {
	defer func() {
		if recover() != nil {
			err = damaged
		}
	}()

	var (
		refusal unfit
		errno   syscall.Errno
	)

	if err = read(); err == nil || errors.As(err, &refusal) || errors.As(err, &errno) {
		return err
	}

	return damaged
}
