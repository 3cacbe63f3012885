package tree

import (
	"strings"

	"bronzeward/renderer-worker/internal/limits"
)

// Within answers true only for a text of which no tree can exceed a limit and that can
// hold no tag, anchor or alias: the machinery may load it without a parse of our own
// before, which would cost as much as most of the loading. It looks at bytes alone and
// counts what stands in strings and comments too, so false says nothing.
func Within(text string) bool {
	if len(text) > limits.InputBytes {
		return false
	}

	var s scan
	for line := range strings.Lines(text) {
		if !s.take(line) {
			return false
		}
	}

	// A block level needs a column, or shares its parent's as a sequence does; a flow
	// level needs a bracket.
	depth := 2*(s.widest+2) + s.brackets
	nodes := 2*s.lines + 2*s.commas + 2*s.colons + s.escapes

	return depth <= limits.Depth && s.colons <= limits.MappingKeys && s.markers < limits.Documents &&
		len(text)+nodes*(8+4*depth) <= limits.OutputBytes
}

type scan struct {
	lines, colons, commas, brackets, escapes, markers int
	// widest is the most indicators and blanks that begin a line.
	widest int
}

// counted holds the bytes that take looks at: nearly all are passed over.
var counted = func() (table [256]bool) {
	for _, c := range []byte(":,[{\\!&*%\r\xC2\xE2\xEF\xFE\xFF") {
		table[c] = true
	}

	return table
}()

// take counts one line, and refuses one that a count cannot judge.
func (s *scan) take(line string) bool {
	s.lines++
	s.widest = max(s.widest, len(line)-len(strings.TrimLeft(line, " \t-?:")))

	if strings.HasPrefix(line, "---") {
		s.markers++
	}

	for i := range len(line) {
		if !counted[line[i]] {
			continue
		}

		switch line[i] {
		case ':':
			s.colons++
		case ',':
			s.commas++
		case '[', '{':
			s.brackets++
		case '\\':
			s.escapes++
		case '!', '&', '*':
			// One of these begins a tag, an anchor or an alias only at a token's begin.
			if i == 0 || strings.IndexByte(" \t,[{:-?", line[i-1]) >= 0 {
				return false
			}
		case '%':
			// A directive at the begin of a line.
			if i == 0 {
				return false
			}
		default:
			// May begin a line break of another kind, or another encoding.
			return false
		}
	}

	return true
}
