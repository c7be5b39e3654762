package state

import (
	"runtime/debug"
	"testing"
)

// The tests' graphs are tiny beside the buffers of their snapshots: by default most of the
// CPU time would go into garbage collections.
func TestMain(m *testing.M) {
	debug.SetGCPercent(800)
	m.Run()
}
