package words

import (
	"fmt"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
)

// WhyDismissed says the author and the reason of a dismissal: "by anna: mail relay".
func WhyDismissed(d api.Dismissal) string {
	if d.By == "" {
		return d.Reason
	}
	return "by " + d.By + ": " + d.Reason
}

// sayCleanup says the time and the author of a cleanup: "cleaned at 2026-12-17 10:03 UTC, recorded by anna".
func sayCleanup(c *api.Cleanup) string {
	text := "cleaned at " + cli.Minute(c.Time)
	if c.By != "" {
		text += ", recorded by " + c.By
	}
	return text
}

// SayCleared writes which findings do not count against a host, and why, each after an indent.
func SayCleared(b *strings.Builder, indent string, h *api.Host) {
	say := func(format string, a ...any) {
		b.WriteString(cli.Wrap(indent+fmt.Sprintf(format, a...), len(indent)+2, len(indent)+2) + "\n")
	}
	if h.Cleanup != nil {
		say("%s: only newer evidence counts", sayCleanup(h.Cleanup))
	}
	for _, p := range h.BeforeCleanup {
		say("before the cleanup: %s", Finding(p))
	}
	for _, d := range h.Dismissals {
		say("%s is dismissed until %s, %s", d.Kind, cli.Minute(d.Until), WhyDismissed(d))
	}
	for _, f := range h.Withdrawn {
		switch f.By {
		case api.ByDismissal:
			say("dismissed: %s", Finding(f.Part))
		case api.ByVerdict:
			say("case %d is harmless: %s", f.Case, Finding(f.Part))
		case api.ByExemption:
			say("exempt from %s by collector.harmless.exempt", f.Kind)
		}
	}
}
