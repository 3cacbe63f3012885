package normalise

import (
	"errors"
	"slices"
	"strings"

	"github.com/google/go-jsonnet"
	"github.com/google/go-jsonnet/ast"
	"github.com/google/go-jsonnet/toolutils"
)

// Flaws are lines of a normaliser, counted from 1.
type Flaws struct {
	// Syntax is where it does not parse or names an unknown variable; 0 where it is sound.
	Syntax uint32
	// Imports hold an import, importstr or importbin, reached or not.
	Imports []uint32
}

// Check reads a normaliser and evaluates nothing of it.
func Check(normaliser string) Flaws {
	root, err := parse(normaliser)
	if err != nil {
		line := 1

		var placed interface{ Loc() ast.LocationRange }
		if errors.As(err, &placed) {
			line = max(line, placed.Loc().Begin.Line)
		}

		return Flaws{Syntax: uint32(line)}
	}

	lines := imports(root, nil)
	slices.Sort(lines)

	return Flaws{Imports: slices.Compact(lines)}
}

func parse(normaliser string) (ast.Node, error) {
	return jsonnet.SnippetToAST("normaliser.jsonnet", strings.TrimPrefix(normaliser, "\ufeff"))
}

func imports(node ast.Node, lines []uint32) []uint32 {
	children := toolutils.Children(node)

	switch node := node.(type) {
	case *ast.Import, *ast.ImportStr, *ast.ImportBin:
		lines = append(lines, uint32(node.Loc().Begin.Line))
	case *ast.DesugaredObject:
		// The library does not count these among an object's children.
		children = append(children, node.Asserts...)
	}

	for _, child := range children {
		lines = imports(child, lines)
	}

	return lines
}
