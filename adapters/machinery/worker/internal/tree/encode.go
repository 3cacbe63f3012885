package tree

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	yaml "go.yaml.in/yaml/v4"

	"bronzeward/renderer-worker/internal/limits"
	"bronzeward/renderer-worker/internal/refusal"
	"bronzeward/renderer-worker/internal/wire"
)

// rewrites bounds how often a text is written again from its own parse until it no
// longer changes. Two are enough for every text seen.
const rewrites = 8

// Write encodes document nodes, indented by two, so that the text is a fixed
// point and reads back as the same tree. A tree that cannot be written so is
// refused: a value must never change on its way through a text.
func Write(documents []*yaml.Node) (string, error) {
	text, read, err := writeAndRead(documents)
	if err != nil && restyle(documents) {
		text, read, err = writeAndRead(documents)
	}

	if err != nil {
		return "", err
	}

	for range rewrites {
		// What was read as it was written is written the same again.
		if slices.EqualFunc(documents, read, identical) {
			return text, nil
		}

		again, next, err := writeAndRead(read)
		if err != nil {
			return "", err
		}

		if again == text {
			return text, nil
		}

		text, documents, read = again, read, next
	}

	return "", refusal.New(wire.Class_CLASS_UNWRITABLE)
}

func writeAndRead(documents []*yaml.Node) (string, []*yaml.Node, error) {
	text, err := writeOnce(documents)
	if err != nil {
		return "", nil, err
	}

	read, err := Parse(text)
	if err != nil {
		return "", nil, unwritable(err)
	}

	if place, ok := same(documents, read); !ok {
		return "", nil, refusal.New(wire.Class_CLASS_UNWRITABLE).In(place)
	}

	return text, read, nil
}

// restyle gives another style to block scalars into whose value the encoder would write an empty
// line: those that end in empty lines, before a comment, and folded ones with an indented line.
func restyle(documents []*yaml.Node) bool {
	found := false

	for _, n := range documents {
		if n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 && strings.HasSuffix(n.Value, "\n\n") {
			n.Style = n.Style&yaml.TaggedStyle | yaml.DoubleQuotedStyle
			found = true
		} else if n.Style&yaml.FoldedStyle != 0 && (strings.Contains(n.Value, "\n ") || strings.Contains(n.Value, "\n\t")) {
			n.Style = n.Style&yaml.TaggedStyle | yaml.LiteralStyle
			found = true
		}

		found = restyle(n.Content) || found
	}

	return found
}

// unwritable keeps a refusal by a limit as it is; any other says that the encoder
// wrote what its own parser does not read.
func unwritable(err error) error {
	var r *refusal.Refusal
	if errors.As(err, &r) && r.Wire().GetClass() < wire.Class_CLASS_SYNTAX {
		return err
	}

	return refusal.New(wire.Class_CLASS_UNWRITABLE)
}

var errFull = errors.New("output limit")

// bounded takes OutputBytes and not one more.
type bounded struct{ bytes.Buffer }

func (b *bounded) Write(p []byte) (int, error) {
	if b.Len()+len(p) > limits.OutputBytes {
		return 0, errFull
	}

	return b.Buffer.Write(p)
}

func writeOnce(documents []*yaml.Node) (string, error) {
	var out bounded

	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)

	for i, document := range documents {
		plainMerges(document)

		if err := encoder.Encode(encodable(document)); err != nil {
			return "", writeRefusal(err).In(i)
		}
	}

	if err := encoder.Close(); err != nil {
		return "", writeRefusal(err)
	}

	return out.String(), nil
}

// plainMerges drops the tag the library gives an untagged `<<`: it would write it
// out as `!!merge <<`, and read the plain key the same way.
func plainMerges(n *yaml.Node) {
	if n.Tag == mergeTag && n.Style&yaml.TaggedStyle == 0 {
		n.Tag = ""
	}

	for _, child := range n.Content {
		plainMerges(child)
	}
}

const (
	mergeTag = "!!merge"
	nullTag  = "!!null"
	strTag   = "!!str"
)

// tagOf is a node's tag as the parser would give it.
func tagOf(n *yaml.Node) string {
	if n.Kind == yaml.ScalarNode && n.Tag == "" && n.Style == 0 && n.Value == "<<" {
		return mergeTag
	}

	return n.ShortTag()
}

func writeRefusal(err error) *refusal.Refusal {
	if errors.Is(err, errFull) || strings.Contains(err.Error(), errFull.Error()) {
		return refusal.New(wire.Class_CLASS_OUTPUT_TOO_LARGE)
	}

	return refusal.New(wire.Class_CLASS_UNWRITABLE)
}

// identical compares all that the encoder looks at.
func identical(a, b *yaml.Node) bool {
	return a.Kind == b.Kind && a.Style == b.Style && a.Tag == b.Tag && a.Value == b.Value && a.Anchor == b.Anchor &&
		a.HeadComment == b.HeadComment && a.LineComment == b.LineComment && a.FootComment == b.FootComment &&
		slices.EqualFunc(a.Content, b.Content, identical)
}

// same compares what trees mean: kinds, tags, values, anchors and aliases, not
// styles, comments or positions. It names the first document that differs.
func same(a, b []*yaml.Node) (int, bool) {
	if len(a) != len(b) {
		return min(len(a), len(b)), false
	}

	for i := range a {
		if !sameNode(a[i], b[i]) {
			return i, false
		}
	}

	return 0, true
}

func sameNode(a, b *yaml.Node) bool {
	if a.Kind != b.Kind || a.Anchor != b.Anchor || len(a.Content) != len(b.Content) {
		return false
	}

	switch a.Kind {
	case yaml.ScalarNode:
		// A null is a null however it was written.
		if tagOf(a) != tagOf(b) || a.Value != b.Value && tagOf(a) != nullTag {
			return false
		}
	case yaml.AliasNode:
		if a.Value != b.Value {
			return false
		}
	case yaml.MappingNode, yaml.SequenceNode:
		if a.ShortTag() != b.ShortTag() {
			return false
		}
	case yaml.DocumentNode, yaml.StreamNode:
	}

	for i := range a.Content {
		if !sameNode(a.Content[i], b.Content[i]) {
			return false
		}
	}

	return true
}
