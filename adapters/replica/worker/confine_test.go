package main

import (
	"errors"
	"os"
	"os/exec"
	"syscall"
	"testing"
)

// Confinement is for good, so it is tried in another process.
func TestAConfinedWorkerMakesNoSocket(t *testing.T) {
	if os.Getenv("CONFINED") == "" {
		again := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
		again.Env = []string{"CONFINED=1"}

		if said, err := again.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, said)
		}

		return
	}

	if _, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0); err != nil {
		t.Fatalf("before: %v", err)
	}

	if err := confine(nil); err != nil {
		t.Fatal(err)
	}

	for _, family := range []int{syscall.AF_INET, syscall.AF_INET6, syscall.AF_UNIX} {
		if _, err := syscall.Socket(family, syscall.SOCK_DGRAM, 0); !errors.Is(err, syscall.EPERM) {
			t.Errorf("family %d: %v", family, err)
		}
	}
}
