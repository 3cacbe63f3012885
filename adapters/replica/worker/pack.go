package main

import (
	"bufio"
	"io"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/superfly/ltx"
)

// packWhole writes every page as of `at`. It needs a pin that is no younger.
func (d *database) packWhole(to io.Writer, first, last uint64, at head, packed sums) error {
	inLog, err := d.written(at.copied, at)
	if err != nil {
		return err
	}

	return d.pack(to, first, last, at, inLog, 0, packed)
}

// packChanges writes what changed between two heads. It needs a pin that is no younger than `since`.
func (d *database) packChanges(to io.Writer, number uint64, since, at head, packed sums) error {
	if since.salt != at.salt {
		since.frames = 0
	}

	inLog, err := d.written(since.frames, at)
	if err != nil {
		return err
	}

	return d.pack(to, number, number, at, inLog, since.pages, packed)
}

func (d *database) pack(to io.Writer, first, last uint64, at head, inLog map[uint32]int64, known uint32, packed sums) error {
	file, err := ltx.NewEncoder(to)
	if err != nil {
		return err
	}

	if err := file.EncodeHeader(ltx.Header{
		Version:   ltx.Version,
		Flags:     ltx.HeaderFlagNoChecksum,
		PageSize:  d.pageSize,
		Commit:    at.pages,
		MinTXID:   ltx.TXID(first),
		MaxTXID:   ltx.TXID(last),
		Timestamp: time.Now().UnixMilli(),
	}); err != nil {
		return err
	}

	if err := d.read(at, inLog, known, func(page uint32, content []byte) error {
		packed.note(page, content)

		return file.EncodePage(ltx.PageHeader{Pgno: page}, content)
	}); err != nil {
		return err
	}

	return file.Close()
}

// read gives the pages that are in the log, and all beyond the first `known`, in their order.
func (d *database) read(at head, inLog map[uint32]int64, known uint32, take func(uint32, []byte) error) (err error) {
	pages := slices.DeleteFunc(slices.Sorted(maps.Keys(inLog)), func(page uint32) bool { return page > known })
	for page := known + 1; page <= at.pages; page++ {
		if page != ltx.LockPgno(d.pageSize) {
			pages = append(pages, page)
		}
	}

	content := make([]byte, d.pageSize)

	for _, page := range pages {
		if offset, found := inLog[page]; found {
			_, err = d.log.ReadAt(content, offset)
		} else if _, err = d.file.ReadAt(content, int64(page-1)*int64(d.pageSize)); err == io.EOF {
			// A page that was freed before it was ever written.
			clear(content)

			err = nil
		}

		if err != nil {
			return err
		}

		if err := take(page, content); err != nil {
			return err
		}
	}

	return nil
}

func merge(into spool, level uint8, paths []string) ([]packed, error) {
	const damaged = unfit("the files to merge are damaged, or do not follow each other")

	var files []io.Reader

	for _, path := range paths {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer file.Close()

		files = append(files, bufio.NewReaderSize(file, 1<<16))
	}

	merged := packed{Level: level}

	err := into.write(&merged, func(to io.Writer) error {
		return decoding(damaged, func() error {
			merger, err := ltx.NewCompactor(to, files)
			if err != nil {
				return err
			}

			merger.HeaderFlags = ltx.HeaderFlagNoChecksum
			if err := merger.Compact(background); err != nil {
				return err
			}

			// Of a header that it cannot read, the library says nothing and writes nothing.
			if merger.Header().MaxTXID == 0 {
				return damaged
			}

			merged.Min, merged.Max = uint64(merger.Header().MinTXID), uint64(merger.Header().MaxTXID)

			return nil
		})
	})

	return []packed{merged}, err
}
