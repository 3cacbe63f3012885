package main

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
)

// sums has a checksum of each page as a lineage's files have it. It is nil where this worker has not
// seen all of them: the database may have been replaced between two workers.
type sums []uint32

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func (s sums) note(page uint32, content []byte) {
	if s != nil {
		s[page-1] = crc32.Checksum(content, castagnoli)
	}
}

func (s sums) resized(pages uint32) sums {
	if s == nil {
		return nil
	}

	return append(s[:min(len(s), int(pages))], make(sums, max(0, int(pages)-len(s)))...)
}

func (s sums) mark() string {
	if s == nil {
		return ""
	}

	all := sha256.New()
	_ = binary.Write(all, binary.BigEndian, s)

	return fmt.Sprintf("%x", all.Sum(nil))
}

func (f *follower) mark() string {
	f.Lock()
	defer f.Unlock()

	return f.sums.mark()
}

// resume takes the database for what the files up to `position` hold, and makes a file without a
// page. It does nothing, and says so, if the database differs from a mark that was given.
func (f *follower) resume(path string, into spool, position uint64, mark *string) (resumed bool, err error) {
	f.Lock()
	defer f.Unlock()

	if err := f.open(path); err != nil || f.database == nil {
		return false, err
	}

	pinned, err := f.database.pin()
	if err != nil {
		return false, err
	}

	defer func() {
		if !resumed {
			pinned.Rollback()
		}
	}()

	at, err := f.database.head()
	if err != nil {
		return false, err
	}

	inLog, err := f.database.written(at.copied, at)
	if err != nil {
		return false, err
	}

	found := make(sums, at.pages)

	err = f.database.read(at, inLog, 0, func(page uint32, content []byte) error {
		found.note(page, content)

		return nil
	})
	if err != nil || mark != nil && *mark != found.mark() {
		return false, err
	}

	file := packed{Min: position + 1, Max: position + 1}

	err = into.write(&file, func(to io.Writer) error { return f.database.packChanges(to, file.Max, at, at, nil) })
	if err != nil {
		return false, err
	}

	f.unpin()
	f.pinned, f.number, f.at, f.sums = pinned, file.Max, at, found

	return true, into.note(f.number)
}
