package abuse

import (
	"errors"
	"strings"
	"testing"
)

func TestUnknownTypeIsUnreadBesideKnownRows(t *testing.T) {
	r := read(t, "report", "ip,type\n192.0.2.10,Alice Example\n192.0.2.11,bot\n")
	if got, want := show(r), "!bot 192.0.2.11, 1 bad"; got != want || !errors.Is(r.Problem, errUnknownType) || r.Warnings != nil {
		t.Fatalf("got %s, %v, %v, want %s and one message", got, r.Problem, r.Warnings, want)
	}
	if text := r.Problem.Error(); strings.Contains(text, "Alice") || !strings.Contains(text, "line 2") {
		t.Errorf("got %q, want the line and not its text", text)
	}
	wantUnread(t, "ip,type\n192.0.2.10,botnet panel\n", errUnknownType)
}
