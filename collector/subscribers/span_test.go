package subscribers

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// wantSpan checks the span around a time: "anna 1h0m0s 2h0m0s", or nobody.
func wantSpan(t *testing.T, table *Table, address string, port uint16, when, want string) Span {
	t.Helper()
	got := nobody
	span, ok := table.SpanAround(netip.MustParseAddr(address), tcp, port, at(when))
	if ok {
		got = fmt.Sprint(table.Name(span.Subscriber), " ", span.From.Sub(at("0s")), " ", span.Until.Sub(at("0s")))
	}
	if got != want {
		t.Errorf("%s port %d at %s: got %s, want %s", address, port, when, got, want)
	}
	return span
}

func TestSpans(t *testing.T) {
	const line = "198.51.100.7"
	f := func(what, when, want string, updates ...Update) {
		t.Run(what, func(t *testing.T) {
			table := newTable(t)
			table.Apply(updates...)
			wantSpan(t, table, line, 4711, when, want)
		})
	}
	lostStart := accounting(Interim, "anna", "a", "3h", line).lasting(2 * time.Hour)
	f("a lost Start", "90m", "anna 1h0m0s 1h30m0s", lostStart)
	f("a lost Start, shortly before the update", "170m", "anna 1h0m0s 3h50m0s", lostStart)
	f("before the session", "50m", nobody, lostStart)

	start := accounting(Start, "anna", "a", "1h", line)
	stop := accounting(Stop, "anna", "a", "2h", line)
	next := accounting(Start, "ben", "b", "2h", line)
	f("a late Start", "61m", "anna 1h0m0s 2h1m0s", start)
	f("after the session", "130m", nobody, start, stop)
	f("before a handover", "90m", "anna 1h0m0s 1h59m56s", start, stop, next)
	f("at a handover", "2h", nobody, start, stop, next)
	f("after a handover", "130m", "ben 2h0m4s 3h10m0s", start, stop, next)

	update := accounting(Interim, "anna", "a", "80m", line)
	f("before a lost Stop", "70m", "anna 1h0m0s 1h10m0s", start, update, next)
	f("after a lost Stop", "90m", nobody, start, update, next)
}

func TestNoSpanWithoutOneLine(t *testing.T) {
	const private = "100.64.0.7"
	table := newTable(t)
	for _, when := range []string{"0m", "10m", "20m", "30m"} {
		table.Apply(accounting(Interim, "anna", "a", when, private))
		if when != "0m" {
			table.Apply(accounting(Interim, "ben", "b", when, private).from("other"))
		}
		for n := range 20 {
			table.Apply(accounting(Interim, "default", fmt.Sprint(n), when, fmt.Sprint("198.51.100.", n)))
		}
	}
	if span := wantSpan(t, table, private, 0, "5m", "anna 0s 9m56s"); !span.Private {
		t.Errorf("got %+v, want a private address", span)
	}
	wantSpan(t, table, private, 0, "15m", nobody)
	wantSpan(t, table, "198.51.100.7", 0, "15m", nobody)
}

func TestSpansOfPrefixesAndPorts(t *testing.T) {
	const inside, public = "100.64.0.7", "203.0.113.1"
	table := newTable(t)
	table.Apply(accounting(Start, "anna", "a", "0m", inside, "2001:db8:7::/48"), accounting(Interim, "anna", "a", "30m", inside, "2001:db8:7::/48"))
	block := flow.PortBlock{Inside: addr(inside), Outside: addr(public), First: 2000, Last: 2999, Step: 1, AtMS: at("5m").UnixMilli()}
	table.Tell(block, block.AtMS)
	wantSpan(t, table, "2001:db8:7:1::", 4711, "10m", "anna 0s 1h10m0s")
	wantSpan(t, table, inside, 0, "10m", "anna 0s 1h10m0s")
	wantSpan(t, table, public, 3000, "10m", nobody)
	if span := wantSpan(t, table, public, 2500, "10m", "anna 10m0s 10m0s"); !span.Shared || span.Private {
		t.Errorf("got %+v, want a shared public address", span)
	}

	// The release of the block is lost.
	block.Inside, block.AtMS = addr("100.64.0.8"), at("20m").UnixMilli()
	table.Tell(block, block.AtMS)
	wantSpan(t, table, public, 2500, "10m", nobody)
}
