package wire

import "github.com/flowhound/flowhound/internal/flow"

// Logged is a message with its place in the log.
type Logged[T Control] struct {
	At    uint64     // the sequence of the message
	Since flow.Slice // the newest slice that was closed before it; 0 for a verdict
	What  T
}

// Decision is a [Verdict], a [Dismissal], a [Cleanup], a [CleanupUndo] or a [Garden] with its place in the log.
type Decision = Logged[Control]
