package abuse

import (
	"errors"
	"strings"
	"testing"
)

// changed returns a text with some parts replaced.
func changed(text string, changes ...string) string {
	return strings.NewReplacer(changes...).Replace(text)
}

func TestTableMayBorrowTheTypesOfAFormat(t *testing.T) {
	wantRows(t, "ip,type\n192.0.2.10,dga-domain\n192.0.2.11,Harassment\n192.0.2.12,Anomaly.Traffic\n192.0.2.13,malwareurl\n",
		"dga-domain 192.0.2.10, harassment 192.0.2.11, anomaly-traffic 192.0.2.12, malwareurl 192.0.2.13")
	wantRows(t, "ip,malware\n192.0.2.10,backdoor\n", "!list 192.0.2.10=backdoor")
	wantUnread(t, "ip,type\n192.0.2.10,grumbot-infection\n", errUnknownType)
}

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
