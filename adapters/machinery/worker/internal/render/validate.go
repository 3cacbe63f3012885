package render

import (
	"errors"
	"regexp"
	"strings"

	"github.com/hashicorp/go-multierror"
	coreconfig "github.com/siderolabs/talos/pkg/machinery/config"
	"github.com/siderolabs/talos/pkg/machinery/config/machine"

	"bronzeward/renderer-worker/internal/refusal"
	"bronzeward/renderer-worker/internal/wire"
)

// mode is the machinery's RuntimeMode, whose own implementation is not importable. Its
// three values answer as Talos's own do: metal requires an install section. A node that is
// installed no longer does, so the answer for one is stricter than its own.
type mode wire.Mode

func (m mode) String() string {
	switch wire.Mode(m) {
	case wire.Mode_MODE_METAL:
		return "metal"
	case wire.Mode_MODE_CONTAINER:
		return "container"
	default:
		return "cloud"
	}
}

func (m mode) RequiresInstall() bool { return wire.Mode(m) == wire.Mode_MODE_METAL }
func (m mode) InContainer() bool     { return wire.Mode(m) == wire.Mode_MODE_CONTAINER }

// Validate answers what the machinery says of a complete configuration.
func Validate(config string, in wire.Mode) (*wire.Verdict, error) {
	if in == wire.Mode_MODE_UNSPECIFIED {
		return nil, refusal.New(wire.Class_CLASS_REQUEST)
	}

	s, err := complete(config)
	if err != nil {
		return nil, err
	}

	provider, err := loadBase(s)
	if err != nil {
		return nil, err
	}

	return judge(provider, in), nil
}

func judge(provider coreconfig.Provider, in wire.Mode) *wire.Verdict {
	warnings, err := provider.Validate(mode(in))

	out := &wire.Verdict{Complete: provider.CompleteForBoot()}

	for _, warning := range warnings {
		out.Warnings = append(out.Warnings, strings.ToValidUTF8(warning, "\uFFFD"))
	}

	if err != nil {
		flattenError(err, "", &out.Errors)
	}

	describeMachine(provider, out)

	return out
}

// flattenError lists nested errors one by one, each with the words the machinery
// put before its list.
func flattenError(err error, before string, out *[]string) {
	for inner := err; inner != nil; inner = errors.Unwrap(inner) {
		var list []error

		switch nested := inner.(type) {
		case *multierror.Error:
			list = nested.Errors
		case interface{ Unwrap() []error }:
			list = nested.Unwrap()
		}

		if len(list) == 0 {
			continue
		}

		if words, ok := strings.CutSuffix(err.Error(), inner.Error()); ok {
			before += words
		}

		for _, nested := range list {
			flattenError(nested, before, out)
		}

		return
	}

	*out = append(*out, strings.ToValidUTF8(before+err.Error(), "\uFFFD"))
}

func describeMachine(provider coreconfig.Provider, out *wire.Verdict) {
	raw := provider.RawV1Alpha1()
	if raw == nil || raw.MachineConfig == nil {
		return
	}

	switch raw.MachineConfig.Type() {
	case machine.TypeInit, machine.TypeControlPlane:
		out.MachineType = wire.MachineType_MACHINE_TYPE_CONTROL_PLANE
	case machine.TypeWorker:
		out.MachineType = wire.MachineType_MACHINE_TYPE_WORKER
	case machine.TypeUnknown:
	}

	out.KubeletImage, out.KubeletImageSet = kubeletImage(provider, raw)
	out.KubernetesVersion = plainRelease(out.KubeletImage)
	out.Kubernetes = checkKubernetes(out.KubeletImage)
}

// checkKubernetes is what an installed node checks at apply: the
// machinery's own window for its own Talos minor.
func checkKubernetes(image string) wire.KubernetesCheck {
	if _, err := kubernetesVersionOf(image); err != nil {
		return wire.KubernetesCheck_KUBERNETES_CHECK_UNREADABLE
	}

	if err := validateKubernetesImage(image); err != nil {
		return wire.KubernetesCheck_KUBERNETES_CHECK_OUTSIDE
	}

	return wire.KubernetesCheck_KUBERNETES_CHECK_SUPPORTED
}

var release = regexp.MustCompile(`^v(?:0|[1-9][0-9]{0,4})\.(?:0|[1-9][0-9]{0,4})\.(?:0|[1-9][0-9]{0,4})$`)

// plainRelease reads a tag as the machinery does, after the last ":v" and up to a digest, and
// without the variant that Talos publishes kubelets in. Any other tag than a plain release gives
// none: a release records the version.
func plainRelease(image string) string {
	at := strings.LastIndex(image, ":v")
	if at < 0 {
		return ""
	}

	tag, _, _ := strings.Cut(image[at+1:], "@")

	for _, variant := range []string{"-slim", "-fat"} {
		if plain, found := strings.CutSuffix(tag, variant); found {
			tag = plain

			break
		}
	}

	if !release.MatchString(tag) {
		return ""
	}

	return tag
}
