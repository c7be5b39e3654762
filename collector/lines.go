package collector

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/subscribers/lines"
)

// keepsLines says why a file is not applied: an export that has failed looks the same.
const keepsLines = "the table of holders is empty, so its earlier rows stay in force: to end them, remove collector.subscribers.lines"

// staticLines are what the file of static lines has.
type staticLines struct {
	path    string // empty if none is configured
	written time.Time
	rows    []subscribers.Row
	faults  *subscribers.Faults // nil if all rows are good
}

func (s Subscribers) readLines(now time.Time) (staticLines, error) {
	static := staticLines{path: s.Lines, written: now}
	if s.Lines == "" {
		return static, nil
	}
	f, err := os.Open(s.Lines)
	if err != nil {
		return static, fmt.Errorf("subscribers.lines: %w", err)
	}
	defer f.Close()
	static.written = lines.Written(f, now)
	static.rows, err = lines.ReadTable(f, static.written)
	if err != nil && !errors.As(err, &static.faults) {
		return static, fmt.Errorf("subscribers.lines: %s: %w", s.Lines, err)
	}
	return static, nil
}

// isEmpty reports whether the file says nothing. One whose limits cannot be used is not empty: an earlier release
// has read its rows without them, and these must end.
func (s staticLines) isEmpty() bool { return len(s.rows) == 0 && !s.hasUnusedLimits() }

func (s staticLines) hasUnusedLimits() bool {
	return s.faults != nil && errors.Is(s.faults, lines.ErrLimits)
}

// lastProof returns until when the file proves its sessions, zero if it has none.
func (s staticLines) lastProof() (last time.Time) {
	for i := range s.rows {
		if s.rows[i].Seen.After(last) {
			last = s.rows[i].Seen
		}
	}
	return last
}

// LineWarnings returns what is wrong with the file of static lines, but does not keep the collector from
// starting. [Subscribers.CheckFiles] returns the rest.
func (s Subscribers) LineWarnings() (warnings []string) {
	static, err := s.readLines(time.Now())
	if err != nil || s.Lines == "" {
		return nil
	}
	if static.faults != nil {
		warnings = append(warnings, fmt.Sprintf("subscribers.lines: %s: %v", s.Lines, static.faults))
	}
	if static.isEmpty() {
		warnings = append(warnings, fmt.Sprintf("subscribers.lines: %s has no line, so any earlier ones stay in force", s.Lines))
	}
	return warnings
}

// useLines puts static lines in force, unless an empty file would replace a full one.
func (h *holders) useLines(static staticLines) {
	keeps := static.path != "" && static.isEmpty() && h.HasLines()
	if keeps {
		h.logger.Warn(keepsLines, "path", static.path)
	} else {
		h.SetRows(static.rows, static.written, h.now())
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	h.counts.linesFlaw = ""
	switch {
	case keeps:
		h.counts.linesFlaw = keepsLines
	case static.hasUnusedLimits():
		h.counts.linesFlaw = "not all rows of collector.subscribers.lines can be used: " + static.faults.Error()
	}
	h.counts.linesProven = static.lastProof()
	if static.faults != nil {
		h.logger.Warn("cannot use all rows of the table of holders", "path", static.path, "err", static.faults)
		h.counts.lineFaults += uint64(static.faults.Len())
	}
}

// staleLines says that the table of holders has sessions, and has not been exported again. A daily export is in time.
func staleLines(proven, now time.Time) string {
	const mostAge = 26 * time.Hour
	if proven.IsZero() || now.Sub(proven) <= mostAge {
		return ""
	}
	return "the sessions in collector.subscribers.lines end at " + proven.UTC().Format(time.DateTime) +
		" UTC, so later flows and reports have no subscriber: export them again, and reload"
}
