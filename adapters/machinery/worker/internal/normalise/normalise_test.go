package normalise

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var given = Values{Payload: `{"n": 1}`, Params: `{"n": 2}`, Lookups: `{"n": 3}`, Context: `{"n": 4}`}

// told is a result in one line: `name=JSON` for each member.
func told(normaliser string, values Values) string {
	collections, usable := Evaluate(normaliser, values)
	if !usable {
		return "unusable"
	}

	var members []string
	for _, one := range collections {
		members = append(members, one.Name+"="+one.JSON)
	}

	return strings.Join(members, " ")
}

func gives(t *testing.T, cases map[string]string) {
	t.Helper()

	for normaliser, want := range cases {
		if got := told(normaliser, given); got != want {
			t.Errorf("%s\ngives %.200q, not %q", normaliser, got, want)
		}
	}
}

func TestAFunctionGetsTheValuesThatItNames(t *testing.T) {
	gives(t, map[string]string{
		`function(context, lookups, params, payload) {a: [payload.n, params.n, lookups.n, context.n]}`: "a=[1,2,3,4]",

		`function(payload) {a: payload.n}`:                       "a=1",
		`function() {a: std.extVar('params').n}`:                 "a=2",
		`function(lookups={n: 0}, own=7) {a: [lookups.n, own]}`:  "a=[3,7]",
		`local f(context) = {a: context.n}; {chosen:: f}.chosen`: "a=4",
		`function(payload) {a: payload.n, b: error 'no'}`:        "a=1 b=",
		`function(other) {a: 1}`:                                 "unusable",
		// The normaliser's own mistake is not taken for a refusal of the caller's argument.
		`local f() = {a: 1}; function(payload=null) if payload == null then f() else f(payload=1)`: "unusable",
	})
}

func TestOneFailingMemberLeavesTheOthers(t *testing.T) {
	gives(t, map[string]string{
		`{a: [1], b: error 'no', c: self.a}`:           "a=[1] b= c=[1]",
		`{a: 1, b: function() 1, hidden:: error 'no'}`: "a=1 b=",
		`{'a "b"': 1, '': 2, c: 1 / 0}`:                `=2 a "b"=1 c=`,
		`{assert false, a: 1}`:                         "a=",
		`{}`:                                           "",
	})
}

func TestWhatIsNoObjectIsUnusable(t *testing.T) {
	for _, normaliser := range []string{`[]`, `null`, `'text'`, `error 'no'`, `{`, `function() function() {}`} {
		gives(t, map[string]string{normaliser: "unusable"})
	}
}

func TestANormaliserReadsNothingButItsFourValues(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file.jsonnet")
	if err := os.WriteFile(file, []byte("1"), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, kind := range []string{"import", "importstr", "importbin"} {
		gives(t, map[string]string{fmt.Sprintf("{a: %s %q}", kind, file): "a="})
	}

	gives(t, map[string]string{
		`{a: std.extVar('PATH'), b: std.extVar('file'), c: std.native('now')}`: "a= b= c=null",
		`{a: name}`: "unusable",
	})
}

func TestAPayloadIsDataAndNeverCode(t *testing.T) {
	for payload, want := range map[string]string{
		`["\ud83d\ude00\/", "\\n", 9007199254740991, 0.5, 1E2]`: `a=["😀/","\\n",9007199254740991,0.5,100]`,
		`1 + 1`: "a=",
	} {
		if got := told(`{a: std.extVar('payload')}`, Values{Payload: payload}); got != want {
			t.Errorf("%s gives %s", payload, got)
		}
	}
}

func TestTheStackHolds128Frames(t *testing.T) {
	const deep = `local f(n) = if n == 0 then 0 else 1 + f(n - 1); {a: f(%d), b: 1}`

	gives(t, map[string]string{fmt.Sprintf(deep, 120): "a=120 b=1", fmt.Sprintf(deep, 128): "a= b=1"})
}

func TestAResultMayHaveFourMiBWithoutItsIndentation(t *testing.T) {
	// Beside the texts: two names, two brackets and four quotes.
	const half = 2<<20 - 4

	for normaliser, want := range map[string]bool{
		`{a: [p], b: p}`:                       true,
		`{a: [p], bb: p}`:                      false,
		`{a: [p], bb: p, c: error 'no whole'}`: false,
	} {
		values := Values{Payload: `"` + strings.Repeat("x", half) + `"`}
		if _, usable := Evaluate("local p = std.extVar('payload'); "+normaliser, values); usable != want {
			t.Errorf("%s: usable is %t", normaliser, usable)
		}
	}
}

func TestFlawsAreFoundWithTheirLines(t *testing.T) {
	for normaliser, want := range map[string]Flaws{
		"// import 'a'\n{'import': \"importstr 'b'\"}": {},
		"\ufeff{\r\n a: 1,\r\n}\r\n":                   {},
		"{a: error 'is not evaluated'}":                {},
		"":                                             {Syntax: 1},
		"{\r\n a: 1,\r\n b: ,\r\n}":                    {Syntax: 3},
		"{\n a: unknown }":                             {Syntax: 2},
		"{\n\n a: 'never closed }":                     {Syntax: 3},

		"local unused = import 'a';\n{\n b:: importstr 'b',\n c: [importbin 'c', import 'd'] }": {Imports: []uint32{1, 3, 4}},
		"{\n assert import 'a' :\n import 'b',\n local c = import 'c',\n [import 'd']: 1 }":     {Imports: []uint32{2, 3, 4, 5}},
		"function(a=\nimport 'a') [1 for b in\nimport 'b' if\nimport 'c'][::\nimport 'd']":      {Imports: []uint32{2, 3, 4, 5}},
		"{\n local a = import 'a',\n [k]: (import 'b').c for k in [] }":                         {Imports: []uint32{2, 3}},
	} {
		if got := Check(normaliser); !reflect.DeepEqual(got, want) {
			t.Errorf("%q has %+v, not %+v", normaliser, got, want)
		}
	}
}

func TestTheStampFollowsAllThatMakesAnEvaluatorAndNothingElse(t *testing.T) {
	stamp := func(change func(fstest.MapFS, *debug.BuildInfo)) string {
		source := fstest.MapFS{"a.go": {Data: []byte("a")}}
		build := &debug.BuildInfo{
			GoVersion: "go1",
			Deps:      []*debug.Module{{Path: modules[0], Sum: "a"}, {Path: "another", Sum: "a"}},
			Settings:  []debug.BuildSetting{{Key: "GOARCH", Value: "a"}, {Key: "vcs.revision", Value: "a"}},
		}
		change(source, build)

		stamp, err := stampOf(source, build)
		if err != nil {
			t.Fatal(err)
		}

		return stamp
	}
	first := stamp(func(fstest.MapFS, *debug.BuildInfo) {})

	for name, change := range map[string]func(fstest.MapFS, *debug.BuildInfo){
		"source":      func(source fstest.MapFS, _ *debug.BuildInfo) { source["a.go"].Data = []byte("b") },
		"module":      func(_ fstest.MapFS, build *debug.BuildInfo) { build.Deps[0].Sum = "b" },
		"replacement": func(_ fstest.MapFS, build *debug.BuildInfo) { build.Deps[0].Replace = build.Deps[1] },
		"compiler":    func(_ fstest.MapFS, build *debug.BuildInfo) { build.GoVersion = "go2" },
		"target":      func(_ fstest.MapFS, build *debug.BuildInfo) { build.Settings[0].Value = "b" },
	} {
		if stamp(change) == first {
			t.Errorf("another %s has the same stamp", name)
		}
	}

	if first != stamp(func(_ fstest.MapFS, build *debug.BuildInfo) {
		build.Deps[1].Sum, build.Settings[1].Value = "b", "b"
	}) {
		t.Error("another commit, or a module of the renderer, changes the stamp")
	}
}

func TestTheStampKnowsEveryFileAndModuleOfThePackage(t *testing.T) {
	listed := func(arguments ...string) []string {
		out, err := exec.Command("go", append([]string{"list"}, arguments...)...).Output()
		if err != nil {
			t.Fatal(err)
		}

		return slices.Compact(slices.Sorted(strings.FieldsSeq(string(out))))
	}

	embedded, _ := fs.Glob(source, "*.go")
	if files := listed("-f", `{{join .GoFiles " "}}`); !slices.Equal(embedded, files) {
		t.Errorf("%v are embedded of %v", embedded, files)
	}

	if used := listed("-deps", "-f", `{{if .DepOnly}}{{with .Module}}{{.Path}}{{end}}{{end}}`); !slices.Equal(modules, used) {
		t.Errorf("%v are named of %v", modules, used)
	}
}
