package exporters

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/decode"
)

func TestLossEndsWithItsCause(t *testing.T) {
	var e decode.Exporter
	e.Arrived, e.Lost = 1000, 1000
	l := loss{}.next(e, 60_000)
	if got := l.advice(); !strings.HasPrefix(got, "50 % of the export is lost") {
		t.Errorf("half is lost: got %q", got)
	}
	for range 5 {
		e.Arrived += 2000
		l = l.next(e, 60_000)
	}
	if got := l.advice(); got != "" {
		t.Errorf("five minutes later: got %q", got)
	}
}
