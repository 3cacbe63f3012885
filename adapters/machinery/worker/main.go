// The renderer worker: Talos's own configuration machinery, and the evaluator of normalisers,
// behind one inherited socket. The server starts it confined, without arguments, environment or
// files (adapters/machinery). What it reads in a request leaves it in the answer alone.
//
// Build: CGO_ENABLED=0 go build -trimpath -o <out> .
package main

import (
	"os"
	"runtime/debug"

	"bronzeward/renderer-worker/internal/serve"
)

// socketDescriptor is where the server leaves our end of the socket pair.
const socketDescriptor = 3

func main() {
	// Little outlives a request, so by default the collector runs several times in each. The
	// GOMEMLIMIT that the server sets still bounds the heap.
	debug.SetGCPercent(800)

	socket := os.NewFile(socketDescriptor, "socket")
	if socket == nil {
		os.Exit(serve.ExitNoSocket)
	}

	os.Exit(serve.Run(socket, serve.Machinery))
}
