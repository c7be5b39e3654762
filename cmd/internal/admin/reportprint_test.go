package admin

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
)

func TestPreviewHasSubscriberText(t *testing.T) {
	const event = `{"type": "infected", "address": "198.51.100.7", "time": "2026-12-17T10:03:21Z", "proto": 6,
		"message": "This host scanned", "subscriber_text": "What to do\n\n1. Unplug it."}`
	preview := &report.Preview{Revealed: []report.RevealedEvent{{Event: []byte(event)}}}
	f := func(format cli.Format, wanted ...string) {
		t.Helper()
		var b strings.Builder
		if err := printPreview(&b, preview, report.DefaultConfig(), format); err != nil {
			t.Fatal(err)
		}
		for _, want := range wanted {
			if !strings.Contains(b.String(), want) {
				t.Errorf("%s: want %q in\n%s", format, want, b.String())
			}
		}
	}
	f(cli.Table, " 1. Unplug it.\n", "would be sent")
	f(cli.CSV, "host,subscriber_text", "1. Unplug it.")
	f(cli.JSON, `"subscriber_text"`)
}
