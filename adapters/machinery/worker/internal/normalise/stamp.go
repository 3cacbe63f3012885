package normalise

import (
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"runtime/debug"
	"slices"
	"strings"
)

// source is this package without its tests.
//
//go:embed check.go evaluate.go stamp.go
var source embed.FS

// modules are those whose code this package runs.
var modules = []string{
	"github.com/google/go-jsonnet",
	"golang.org/x/crypto",
	"golang.org/x/sys",
	"sigs.k8s.io/yaml",
}

// Stamp names this evaluator: two builds with one stamp give the same results.
func Stamp() (string, error) {
	build, ok := debug.ReadBuildInfo()
	if !ok {
		return "", errors.New("no build record")
	}

	return stampOf(source, build)
}

func stampOf(source fs.FS, build *debug.BuildInfo) (string, error) {
	files, err := fs.Glob(source, "*.go")
	if err != nil {
		return "", err
	}

	hash := sha256.New()

	for _, name := range files {
		text, err := fs.ReadFile(source, name)
		if err != nil {
			return "", err
		}

		fmt.Fprintf(hash, "file %q %x\n", name, sha256.Sum256(text))
	}

	for _, module := range build.Deps {
		if !slices.Contains(modules, module.Path) {
			continue
		}

		if module.Replace != nil {
			module = module.Replace
		}

		fmt.Fprintf(hash, "module %q %q %q\n", module.Path, module.Version, module.Sum)
	}

	fmt.Fprintf(hash, "compiler %q\n", build.GoVersion)

	// The target is among them. The commit that was built says nothing of this package.
	for _, setting := range build.Settings {
		if !strings.HasPrefix(setting.Key, "vcs") {
			fmt.Fprintf(hash, "setting %q %q\n", setting.Key, setting.Value)
		}
	}

	return fmt.Sprintf("sha256:%x", hash.Sum(nil)), nil
}
