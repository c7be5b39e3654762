package api

import (
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
)

// Verdicts and abuse reports convict hidden bots without any C2 feed.
func TestFeedWarningNamesOtherWays(t *testing.T) {
	const want = "found through other bots of that server, or abuse reports"
	if got := feedWarning(nil, time.Time{}); !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}

func TestOrdinaryMailIsNoRow(t *testing.T) {
	got := SayRows(wire.Rows{Files: 1, Skipped: map[string]int{wire.OrdinaryMail: 5, wire.OwnNotice: 2}})
	const want = "2 rows in 1 file: 2 skipped (FlowHound wrote it); 5 ordinary mails"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSkippedRowsHaveAReason(t *testing.T) {
	got := SayRows(wire.Rows{Files: 1, Skipped: map[string]int{"exempt": 1, "scan": 2}})
	const want = "3 rows in 1 file: 1 skipped (the address is exempt), 2 skipped (the report type scan shows no infection)"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
