package main

import (
	"context"
	"database/sql"
	"io"
	"os"
	"sync"
	"time"

	"github.com/benbjohnson/litestream"
	codes "modernc.org/sqlite/lib"
)

// Nothing is called off but by the worker's end.
var background = context.Background()

// How long a checkpoint tries to get its turn among the app's writers.
const turnWithin = 200 * time.Millisecond

// follower makes a file of each stretch of a database's commits, and writes nothing into it.
//
// What it keeps true: the write-ahead log begins again only when each of its frames is in a file.
// For that it always holds a pin that is no younger than its last file. Where it held none, as
// before its first file, the next file has every page.
//
// litestream's own DB is not used for this. It lets go of its pin for a checkpoint while others
// may write, and takes up after an absence where it left off; both can pass over commits.
type follower struct {
	sync.Mutex

	database *database
	pinned   *sql.Tx
	// The last file's number, and the commit that it reaches.
	number uint64
	at     head
	sums   sums
}

func (f *follower) capture(path string, into spool, after uint64) ([]packed, error) {
	f.Lock()
	defer f.Unlock()

	if err := f.open(path); err != nil {
		return nil, err
	}

	if f.database == nil {
		last, err := into.takeUp()
		if err != nil {
			return nil, err
		}

		// Its program may write on into the removed file, and none of that would be stored.
		if after > 0 && last <= after {
			return nil, unfit("the database has been removed")
		}

		return into.between(after, max(after, last))
	}

	before := f.number
	if err := f.advance(into); err != nil {
		return nil, err
	}

	if f.number != before && f.at.frames >= litestream.DefaultMinCheckpointPageN {
		if err := f.checkpoint(into); err != nil {
			return nil, err
		}
	}

	return into.between(after, f.number)
}

// full packs beside the captures, under a pin of its own.
func (f *follower) full(path string, into spool) ([]packed, error) {
	var (
		pinned *sql.Tx
		at     head
		file   = packed{Level: litestream.SnapshotLevel, Min: 1}
	)

	err := func() (err error) {
		f.Lock()
		defer f.Unlock()

		if err := f.open(path); err != nil {
			return err
		} else if f.database == nil {
			return unfit("there is no database yet")
		}

		if pinned, err = f.database.pin(); err != nil {
			return err
		}

		err = f.advance(into)
		at, file.Max = f.at, f.number

		return err
	}()
	if pinned != nil {
		defer pinned.Rollback()
	}

	if err != nil {
		return nil, err
	}

	err = into.write(&file, func(to io.Writer) error { return f.database.packWhole(to, 1, file.Max, at, nil) })

	return []packed{file}, err
}

func (f *follower) open(path string) (err error) {
	if f.database == nil {
		f.database, err = openDatabase(path)
	} else if !f.database.isAt(path) {
		// SQLite cannot be trusted to close the old files and leave the new ones alone. The agent
		// starts another worker and asks again.
		os.Exit(exitReplaced)
	}

	return err
}

// advance makes a file of what has been committed since the last one, if anything has.
func (f *follower) advance(into spool) error {
	next, err := f.database.pin()
	if err != nil {
		return err
	}

	if err := f.packNext(into); err != nil {
		next.Rollback()

		return err
	}

	f.unpin()
	f.pinned = next

	return nil
}

func (f *follower) packNext(into spool) error {
	at, err := f.database.head()
	if err != nil {
		return err
	}

	sameLog := at.salt == f.at.salt
	whole := f.pinned == nil || into.noted() != f.number || sameLog && at.frames < f.at.frames

	if whole {
		f.unpin()

		if f.number, err = into.takeUp(); err != nil {
			return err
		}

		if f.sums = nil; f.number == 0 {
			f.sums = sums{}
		}
	} else if at.frames == 0 || sameLog && at.frames == f.at.frames {
		f.at = at

		return nil
	}

	file := packed{Min: f.number + 1, Max: f.number + 1}
	f.sums = f.sums.resized(at.pages)

	if err := into.write(&file, func(to io.Writer) error {
		if whole {
			return f.database.packWhole(to, file.Min, file.Max, at, f.sums)
		}

		return f.database.packChanges(to, file.Max, f.at, at, f.sums)
	}); err != nil {
		return err
	}

	f.number, f.at = file.Max, at

	return into.note(f.number)
}

func (f *follower) unpin() {
	if f.pinned != nil {
		f.pinned.Rollback()
		f.pinned = nil
	}
}

// checkpoint lets the log begin again, which pins alone never allow under steady writing. One
// that does not get its turn is left to the next capture.
func (f *follower) checkpoint(into spool) error {
	// Most is copied while the app still writes.
	if err := f.copyLog(); err != nil {
		return err
	}

	writer, err := f.database.sql.Conn(background)
	if err != nil {
		return err
	}
	defer writer.Close()

	if locked, err := lock(writer); !locked {
		return err
	}
	defer writer.ExecContext(background, "ROLLBACK")

	if err := f.advance(into); err != nil {
		return err
	}

	if err := f.copyLog(); err != nil {
		return err
	}

	// A pin that is taken once all is copied stands in no writer's way.
	return f.advance(into)
}

func (f *follower) copyLog() error {
	_, err := f.database.sql.Exec("PRAGMA wal_checkpoint(PASSIVE)")
	if sqliteCode(err) == codes.SQLITE_BUSY {
		return nil
	}

	return err
}

// lock takes the write lock. SQLite's own waiting looks too seldom to get between busy writers.
func lock(writer *sql.Conn) (bool, error) {
	if _, err := writer.ExecContext(background, "PRAGMA busy_timeout = 0"); err != nil {
		return false, err
	}
	defer writer.ExecContext(background, "PRAGMA busy_timeout = 1000")

	for began := time.Now(); time.Since(began) < turnWithin; time.Sleep(500 * time.Microsecond) {
		if _, err := writer.ExecContext(background, "BEGIN IMMEDIATE"); sqliteCode(err) != codes.SQLITE_BUSY {
			return err == nil, err
		}
	}

	return false, nil
}
