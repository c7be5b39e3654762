package wire

import (
	"errors"
	"fmt"

	"github.com/flowhound/flowhound/internal/flow"
)

// CleanupKey is the key of all cleanups, as [DismissalKey] is that of all dismissals.
const CleanupKey = "cleanup"

// Cleanup says that a customer has cleaned its devices, so that earlier evidence no longer counts against it.
// It is the customer's word, and no evidence.
type Cleanup struct {
	Host Name   `json:"host"`
	Time uint32 `json:"time"`         // in Unix seconds
	By   string `json:"by,omitempty"` // who recorded it; passes [CheckRemark]
}

// Message implements Control.
func (c Cleanup) Message() Message { return encode(CleanupKey, c) }

// Validate returns why readers would skip c. The error quotes none of its texts.
func (c Cleanup) Validate() error {
	if c.Time == 0 {
		return errors.New("time: want one after 1970")
	}
	if err := CheckRemark(c.By); err != nil {
		return fmt.Errorf("by: %w", err)
	}
	return nil
}

// LoggedCleanup is a Cleanup with its place in the log.
type LoggedCleanup struct {
	At    uint64     // the sequence of its message
	Since flow.Slice // the newest slice that was closed before it
	Cleanup
}

// CleanupUndoKey is the key of all undos of cleanups. Under [CleanupKey], release 0.7.0 would read one as a cleanup.
const CleanupUndoKey = "cleanupundo"

// CleanupUndo takes back the cleanup with its Host and Time. By is who undid it.
type CleanupUndo Cleanup

// Message implements Control.
func (u CleanupUndo) Message() Message { return encode(CleanupUndoKey, u) }
