package wire

import (
	"errors"
	"fmt"
	"strings"

	"github.com/flowhound/flowhound/internal/flow"
)

// DismissalKey is the key of all dismissals. A key for each host would leave the number of the log's
// subjects without a bound.
const DismissalKey = "dismissal"

// MaxDismissalDays is how long a dismissal lasts at most.
const MaxDismissalDays = 365

// Dismissal is a person's decision that one kind of finding does not count against one host. It
// replaces an earlier one of that host and kind.
type Dismissal struct {
	Host   Name   `json:"host"`
	Kind   string `json:"kind"`             // of finding, such as "spam"
	Undo   bool   `json:"undo,omitempty"`   // it only ends the earlier one, and has neither Days nor Reason
	Days   int    `json:"days,omitempty"`   // until it expires, 1 to [MaxDismissalDays]
	Reason string `json:"reason,omitempty"` // passes [CheckRemark]
	By     string `json:"by,omitempty"`     // who decided it; passes CheckRemark
}

// Message implements Control.
func (d Dismissal) Message() Message { return encode(DismissalKey, d) }

// Validate returns why readers would skip d. The error quotes none of its texts. A later release
// may dismiss other kinds.
func (d Dismissal) Validate() error {
	if CheckName(d.Kind) != nil || CheckRemark(d.Kind) != nil {
		return errors.New("kind: want the kind of a finding, such as spam")
	}
	if err := CheckRemark(d.By); err != nil {
		return fmt.Errorf("by: %w", err)
	}
	if err := CheckRemark(d.Reason); err != nil {
		return fmt.Errorf("reason: %w", err)
	}
	switch {
	case d.Undo:
		return nil
	case strings.TrimSpace(d.Reason) == "":
		return errors.New("reason: say why the finding is wrong")
	case d.Days < 1 || d.Days > MaxDismissalDays:
		return fmt.Errorf("days: want 1 to %d, got %d", MaxDismissalDays, d.Days)
	}
	return nil
}

// LoggedDismissal is a Dismissal with its place in the log.
type LoggedDismissal struct {
	At    uint64     // the sequence of its message
	Since flow.Slice // the newest slice that was closed before it
	Dismissal
}
