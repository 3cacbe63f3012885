package main

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"

	"golang.org/x/sys/unix"
)

// resume takes the database for what the files up to `position` hold, and makes a file without a
// page. If it differs from a mark that was given, no pin is kept, so the next file has every page.
func (f *follower) resume(path string, into spool, position uint64, mark *string) error {
	f.Lock()
	defer f.Unlock()

	if err := f.open(path); err != nil {
		return err
	} else if f.database == nil {
		return unfit("the database has been removed")
	}

	f.unpin()

	if err := into.note(position); err != nil {
		return err
	}

	pinned, err := f.database.pin()
	if err != nil {
		return err
	}

	at, err := f.database.head()
	if err != nil || mark != nil && *mark != f.database.mark(at) {
		pinned.Rollback()

		return err
	}

	file := packed{Min: position + 1, Max: position + 1}
	if err := into.write(&file, func(to io.Writer) error { return f.database.packChanges(to, file.Max, at, at) }); err != nil {
		pinned.Rollback()

		return err
	}

	f.pinned, f.number, f.at = pinned, file.Max, at

	return into.note(f.number)
}

// mark is empty where this worker has made no file.
func (f *follower) mark() string {
	f.Lock()
	defer f.Unlock()

	if f.pinned == nil {
		return ""
	}

	return f.database.mark(f.at)
}

// mark changes with each write to the database's file and each commit in its log. The log's own
// times would not do: whoever opens it next may find a last commit there that had not counted.
func (d *database) mark(at head) string {
	var file unix.Stat_t
	if unix.Fstat(int(d.file.Fd()), &file) != nil {
		return rand.Text()
	}

	if at.frames == 0 {
		clear(at.salt[:])
	}

	sum := sha256.Sum256(fmt.Append(nil, file.Ino, file.Size, file.Mtim, file.Ctim, at.salt, at.frames))

	return fmt.Sprintf("%x", sum[:16])
}
