// Bare is the peer of the benchmark `compose`, and never shipped: the machinery called directly,
// with no limits, no socket and no server. It reads a task from its input, and prints how many
// nanoseconds each repetition took.
package main

import (
	"encoding/json"
	"log"
	"os"
	"runtime/debug"
	"time"

	"github.com/siderolabs/talos/pkg/machinery/config/configloader"
	"github.com/siderolabs/talos/pkg/machinery/config/configpatcher"
)

type task struct {
	Base    string   `json:"base"`
	Patches []string `json:"patches"`
	Times   int      `json:"times"`
}

type cloud struct{}

func (cloud) String() string        { return "cloud" }
func (cloud) RequiresInstall() bool { return false }
func (cloud) InContainer() bool     { return false }

func main() {
	// As in the worker.
	debug.SetGCPercent(800)

	var asked task
	if err := json.NewDecoder(os.Stdin).Decode(&asked); err != nil {
		log.Fatal(err)
	}

	took := make([]time.Duration, 0, asked.Times)

	for range asked.Times {
		began := time.Now()

		if err := composeAndValidate(asked); err != nil {
			log.Fatal(err)
		}

		took = append(took, time.Since(began))
	}

	if err := json.NewEncoder(os.Stdout).Encode(took); err != nil {
		log.Fatal(err)
	}
}

// composeAndValidate does what `talosctl machineconfig patch` and `talosctl validate` do.
func composeAndValidate(asked task) error {
	patches := make([]configpatcher.Patch, 0, len(asked.Patches))

	for _, text := range asked.Patches {
		patch, err := configpatcher.LoadPatch([]byte(text))
		if err != nil {
			return err
		}

		patches = append(patches, patch)
	}

	out, err := configpatcher.Apply(configpatcher.WithBytes([]byte(asked.Base)), patches)
	if err != nil {
		return err
	}

	text, err := out.Bytes()
	if err != nil {
		return err
	}

	provider, err := configloader.NewFromBytes(text)
	if err != nil {
		return err
	}

	_, err = provider.Validate(cloud{})

	return err
}
