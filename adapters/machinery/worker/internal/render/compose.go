package render

import (
	"errors"

	coreconfig "github.com/siderolabs/talos/pkg/machinery/config"
	"github.com/siderolabs/talos/pkg/machinery/config/configloader"
	"github.com/siderolabs/talos/pkg/machinery/config/configpatcher"

	"bronzeward/renderer-worker/internal/limits"
	"bronzeward/renderer-worker/internal/refusal"
	"bronzeward/renderer-worker/internal/wire"
)

// noOp changes nothing and makes the machinery encode. With no patch at all it would give
// the base's own text back; an empty one it takes for a JSON patch, which fails on a base
// of several documents.
const noOp = "machine: {}\n"

// Compose applies patches to a base in order, one at a time, so that a refusal
// names its patch, and answers the machinery's own encoding of the result, which
// has been loaded again.
func Compose(base string, patches []string) (string, error) {
	text, _, err := ComposeAndValidate(base, patches, wire.Mode_MODE_UNSPECIFIED)

	return text, err
}

// ComposeAndValidate also answers what Validate would say of the result, which is loaded once for
// both. There is no verdict without a mode, or where Validate would refuse.
func ComposeAndValidate(base string, patches []string, in wire.Mode) (string, *wire.Verdict, error) {
	provider, err := merged(base, patches)
	if err != nil {
		return "", nil, err
	}

	text, loaded, err := encode(provider)
	if err != nil || in == wire.Mode_MODE_UNSPECIFIED {
		return text, nil, err
	}

	verdict, _ := validateLoaded(text, loaded, in)

	return text, verdict, nil
}

func validateLoaded(text string, loaded coreconfig.Provider, in wire.Mode) (verdict *wire.Verdict, err error) {
	defer Guard(&err)

	if _, err := complete(text); err != nil {
		return nil, err
	}

	return judge(loaded, in), nil
}

func merged(base string, patches []string) (coreconfig.Provider, error) {
	if err := composeLimits(base, patches); err != nil {
		return nil, err
	}

	s, err := complete(base)
	if err != nil {
		return nil, err
	}

	provider, err := loadBase(s)
	if err != nil {
		return nil, err
	}

	if len(patches) == 0 && provider.CompleteForBoot() {
		patches = []string{noOp}
	}

	for i, patch := range patches {
		provider, err = apply(provider, patch)
		if err != nil {
			var r *refusal.Refusal
			if errors.As(err, &r) {
				return nil, r.Fragment(i)
			}

			return nil, err
		}
	}

	return provider, nil
}

func composeLimits(base string, patches []string) error {
	if len(patches) > limits.Patches {
		return refusal.New(wire.Class_CLASS_REQUEST)
	}

	total := len(base)
	for _, patch := range patches {
		total += len(patch)
	}

	if total > limits.InputBytes {
		return refusal.New(wire.Class_CLASS_INPUT_TOO_LARGE)
	}

	return nil
}

// apply merges one patch. The machinery panics on some, such as one with a null in a list;
// that is the patch's refusal.
func apply(provider coreconfig.Provider, text string) (out coreconfig.Provider, err error) {
	defer Guard(&err)

	s, err := resolved(text)
	if err != nil {
		return nil, err
	}

	fragment, err := loadFragment(s)
	if err != nil {
		return nil, err
	}

	if absentTarget(provider, fragment) {
		return nil, refusal.New(wire.Class_CLASS_ABSENT_DELETE_TARGET)
	}

	patch := configpatcher.NewStrategicMergePatch(fragment)

	applied, err := configpatcher.Apply(configpatcher.WithConfig(provider), []configpatcher.Patch{patch})
	if err != nil {
		return nil, refusal.New(wire.Class_CLASS_MERGE).Saying(err)
	}

	out, err = applied.Config()
	if err != nil {
		return nil, refusal.New(wire.Class_CLASS_MERGE).Saying(err)
	}

	// A delete whose document is absent stays behind as a document, and the
	// encoder panics on it.
	for _, document := range out.Documents() {
		if _, ok := document.(configloader.Selector); ok {
			return nil, refusal.New(wire.Class_CLASS_ABSENT_DELETE_TARGET)
		}
	}

	return out, nil
}

// encode answers the text, and what the machinery loads from it.
func encode(provider coreconfig.Provider) (string, coreconfig.Provider, error) {
	encoded, err := configpatcher.WithConfig(provider).Bytes()
	if err != nil {
		return "", nil, refusal.New(wire.Class_CLASS_OUTPUT_DOES_NOT_LOAD).Saying(err)
	}

	if len(encoded) > limits.OutputBytes {
		return "", nil, refusal.New(wire.Class_CLASS_OUTPUT_TOO_LARGE)
	}

	loaded, err := configloader.NewFromBytes(encoded)
	if err != nil {
		r := loadRefusal(err)
		if r.Wire().GetClass() == wire.Class_CLASS_LOAD {
			r.Wire().Class = wire.Class_CLASS_OUTPUT_DOES_NOT_LOAD
		}

		return "", nil, r
	}

	return string(encoded), loaded, nil
}

// Guard turns a panic into a refusal without its text. Deferred around every call
// into the machinery.
func Guard(err *error) {
	if recover() != nil {
		*err = refusal.New(wire.Class_CLASS_PANICKED)
	}
}
