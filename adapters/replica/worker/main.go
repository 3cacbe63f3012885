// The replica worker: it packs and unpacks the database of one stay, whose folder is its argument.
// It reads a request from each line of its input, answers on a line of its output, and ends when
// its input does.
//
// Build: CGO_ENABLED=0 go build -trimpath -o <out> .
package main

import (
	"encoding/json"
	"os"
	"runtime/debug"
	"sync"
)

type request struct {
	ID uint64 `json:"id"`
	Do string `json:"do"`
	// Paths are absolute.
	Spool    string   `json:"spool"`
	Database string   `json:"database"`
	Files    []string `json:"files"`

	After          uint64 `json:"after"`
	Level          uint8  `json:"level"`
	NowMs          int64  `json:"now_ms"`
	VerifyFiles    bool   `json:"verify_files"`
	VerifyDatabase bool   `json:"verify_database"`

	Mark *string `json:"mark"`
}

type answer struct {
	ID      uint64   `json:"id"`
	Files   []packed `json:"files,omitempty"`
	Alarms  []alarm  `json:"alarms,omitempty"`
	Mark    string   `json:"mark,omitempty"`
	Resumed bool     `json:"resumed,omitempty"`
	Unfit   string   `json:"unfit,omitempty"`
	Away    string   `json:"away,omitempty"`
}

const (
	exitUnconfined = 3
	exitReplaced   = 4
)

func main() {
	if confine(os.Args[1:]) != nil {
		os.Exit(exitUnconfined)
	}

	// Packing leaves a little garbage with each page, and keeps almost nothing.
	debug.SetGCPercent(400)

	var (
		stay    follower
		writing sync.Mutex
	)

	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)

	for {
		var asked request
		if in.Decode(&asked) != nil {
			// The database is not closed: as its last user, SQLite would write to it.
			return
		}

		go func() {
			said := serve(&stay, asked)

			writing.Lock()
			defer writing.Unlock()

			if out.Encode(said) != nil {
				os.Exit(0)
			}
		}()
	}
}

func serve(stay *follower, asked request) answer {
	var (
		said = answer{ID: asked.ID}
		err  error
	)

	switch asked.Do {
	case "check":
	case "capture":
		said.Files, err = stay.capture(asked.Database, spool(asked.Spool), asked.After)
	case "resume":
		said.Resumed, err = stay.resume(asked.Database, spool(asked.Spool), asked.After, asked.Mark)
	case "mark":
		said.Mark = stay.mark()
	case "full":
		said.Files, err = stay.full(asked.Database, spool(asked.Spool))
	case "merge":
		said.Files, err = merge(spool(asked.Spool), asked.Level, asked.Files)
	case "alarms":
		said.Alarms, err = stay.alarms(asked.Database, asked.NowMs)
	case "unpack":
		err = unpack(asked)
	default:
		err = unfit("the replica worker is of another version than its agent")
	}

	if err != nil {
		return fault(asked.ID, err)
	}

	return said
}
