package main

import (
	"regexp"
	"unicode/utf8"

	codes "modernc.org/sqlite/lib"
)

type alarm struct {
	Name   string `json:"name"`
	DueMs  int64  `json:"due_ms"`
	Path   string `json:"path"`
	EveryS int64  `json:"every_s,omitempty"`
}

// The earliest are given, and the rest when the app has moved those.
const alarmsMost = 1000

// What may stand in the first line of a request.
var requestPath = regexp.MustCompile(`^/[!-~]*$`)

// A column of text keeps a number as its digits. SQLite would also read "now" and "12:00" as times.
const dueAlarms = `
SELECT +name, CAST(round(seconds * 1000) AS INTEGER), +path, coalesce(CAST(every AS INTEGER), 0)
FROM (
	SELECT name, path, every, CASE
		WHEN typeof(due) IN ('integer', 'real') THEN due
		WHEN typeof(due) != 'text' THEN NULL
		WHEN due GLOB '[0-9][0-9][0-9][0-9]-*' THEN unixepoch(upper(due), 'subsec')
		WHEN due != '' AND due NOT GLOB '*[^0-9]*' THEN CAST(due AS INTEGER)
	END AS seconds
	FROM bw_alarm
)
WHERE round(seconds * 1000) BETWEEN 0 AND ?
	AND typeof(name) = 'text' AND length(name) BETWEEN 1 AND 256
	AND typeof(path) = 'text' AND length(path) <= 2048
	AND (every IS NULL OR CAST(every AS TEXT) GLOB '[0-9]*' AND CAST(every AS INTEGER) = every)
ORDER BY seconds, name`

func (f *follower) alarms(path string, nowMs int64) ([]alarm, error) {
	f.Lock()
	err := f.open(path)
	database := f.database
	f.Unlock()

	if err != nil || database == nil {
		return nil, err
	}

	var tables int

	err = database.sql.QueryRow(`SELECT count(*) FROM sqlite_schema WHERE type = 'table' AND lower(name) = 'bw_alarm'`).Scan(&tables)
	if err != nil || tables == 0 {
		return nil, err
	}

	rows, err := database.sql.Query(dueAlarms, nowMs)
	if sqliteCode(err) == codes.SQLITE_ERROR {
		return nil, unfit("the table bw_alarm needs the columns name, due, path and every")
	} else if err != nil {
		return nil, err
	}
	defer rows.Close()

	var due []alarm

	for len(due) < alarmsMost && rows.Next() {
		var row alarm
		if rows.Scan(&row.Name, &row.DueMs, &row.Path, &row.EveryS) == nil && utf8.ValidString(row.Name) && requestPath.MatchString(row.Path) {
			due = append(due, row)
		}
	}

	return due, rows.Err()
}
