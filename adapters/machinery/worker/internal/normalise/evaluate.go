// Package normalise evaluates normalisers with go-jsonnet. No error of the library leaves it,
// since they quote values. The server limits time and memory, by ending the process.
package normalise

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/google/go-jsonnet"
	"github.com/google/go-jsonnet/ast"
)

const (
	// Frames bounds the evaluator's stack.
	Frames = 128
	// ResultBytes bounds all collections together with their names, as JSON without spaces.
	ResultBytes = 4 << 20

	// callerFile names the program that stands around a normaliser.
	callerFile = "caller.jsonnet"
)

// Values are all that a normaliser reads, each as JSON.
type Values struct {
	Payload, Params, Lookups, Context string
}

// Collection is one member of a result.
type Collection struct {
	Name string
	// JSON is empty where its evaluation failed.
	JSON string
}

// Evaluate gives the members of a normaliser's result, ordered by name. It is not usable where
// no object comes of it, or too large a one.
func Evaluate(normaliser string, values Values) (collections []Collection, usable bool) {
	run, err := prepare(normaliser, values)
	if err != nil {
		return nil, false
	}

	whole, err := run.members("result")
	names := slices.Sorted(maps.Keys(whole))

	if err != nil {
		if names, err = run.names(); err != nil {
			return nil, false
		}
	}

	size := 0

	for _, name := range names {
		text, found := whole[name]
		if !found {
			text = run.alone(name)
		}

		text = compact(text)
		if size += len(name) + len(text); size > ResultBytes {
			return nil, false
		}

		collections = append(collections, Collection{Name: name, JSON: text})
	}

	return collections, true
}

type evaluation struct {
	vm *jsonnet.VM
	// arguments are the values that are passed where the normaliser is a function.
	arguments []string
}

func prepare(normaliser string, values Values) (*evaluation, error) {
	file, err := parse(normaliser)
	if err != nil {
		return nil, err
	}

	vm := jsonnet.MakeVM()
	vm.MaxStack = Frames
	vm.SetTraceOut(io.Discard)
	vm.Importer(&jsonnet.MemoryImporter{})
	// The caller's arguments, which the normaliser cannot see.
	vm.TLANode("file", file)
	vm.TLAVar("name", "")

	named := map[string]string{
		"payload": values.Payload,
		"params":  values.Params,
		"lookups": values.Lookups,
		"context": values.Context,
	}

	for name, text := range named {
		node, err := data(text)
		if err != nil {
			return nil, err
		}

		vm.ExtNode(name, node)
	}

	return &evaluation{vm: vm, arguments: slices.Sorted(maps.Keys(named))}, nil
}

// data is an expression whose value is that of a JSON text. What was posted is never read as code.
func data(text string) (ast.Node, error) {
	node, err := jsonnet.SnippetToAST("data.jsonnet", `std.parseJson("")`)
	if err != nil {
		return nil, err
	}

	node.(*ast.Apply).Arguments.Positional[0].Expr.(*ast.LiteralString).Value = text

	return node, nil
}

// members evaluates an expression over the normaliser's `result` that gives an object.
//
// Jsonnet cannot ask a function for the names of its parameters, and any expression may give
// the function. So it is called with all values, and again without each one that it refuses.
func (run *evaluation) members(expression string) (map[string]string, error) {
	for {
		arguments := make([]string, len(run.arguments))
		for i, name := range run.arguments {
			arguments[i] = fmt.Sprintf("%s=std.extVar(%q)", name, name)
		}

		caller, err := jsonnet.SnippetToAST(callerFile, fmt.Sprintf(
			"function(file, name) local result = if std.isFunction(file) then file(%s) else file; %s",
			strings.Join(arguments, ", "), expression))
		if err != nil {
			return nil, err
		}

		members, err := run.vm.EvaluateMulti(caller)

		refused := slices.Index(run.arguments, refusedArgument(err))
		if refused < 0 {
			return members, err
		}

		run.arguments = slices.Delete(run.arguments, refused, refused+1)
	}
}

// refusedArgument is the name that the caller passed in vain, if that is what failed.
func refusedArgument(err error) string {
	var failure jsonnet.RuntimeError
	if !errors.As(err, &failure) || len(failure.StackTrace) == 0 {
		return ""
	}

	if failure.StackTrace[len(failure.StackTrace)-1].Loc.FileName != callerFile {
		return ""
	}

	if name, found := strings.CutPrefix(failure.Msg, "function has no parameter "); found {
		return name
	}

	return ""
}

// names are those of the result's members, none of which is evaluated for it.
func (run *evaluation) names() ([]string, error) {
	members, err := run.members("{ [each]: null for each in std.objectFields(result) }")

	return slices.Sorted(maps.Keys(members)), err
}

// alone is one member's JSON, or empty where it fails.
func (run *evaluation) alone(name string) string {
	run.vm.TLAVar("name", name)

	members, err := run.members("{ member: result[name] }")
	if err != nil {
		return ""
	}

	return members["member"]
}

// compact takes out the library's indentation, which is no part of a result's size.
func compact(text string) string {
	var out bytes.Buffer
	if json.Compact(&out, []byte(text)) != nil {
		return ""
	}

	return out.String()
}
