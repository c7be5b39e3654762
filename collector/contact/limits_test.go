package contact

import (
	"net/netip"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

func ip(a, b, c, d byte) netip.Addr { return netip.AddrFrom4([4]byte{a, b, c, d}) }

// Addresses without end share one account, in bounded space.
func TestLimitsOfManyAddresses(t *testing.T) {
	nobody := func(netip.Addr) (int, bool) { return 0, false }
	a := accounts{limits: Limits{General: 50, Every: time.Second, Configured: nobody}}
	begin := func(from netip.Addr) int {
		runs := a.runs(nil, []flow.Span{{Exporter: from, End: 1}}, 1)
		left := a.room(runs[0].account)
		a.charge(runs, 0, []int32{0})
		return left
	}
	for i := range 10_000 {
		begin(ip(10, 0, byte(i>>8), byte(i)))
	}
	if left := begin(ip(10, 9, 9, 9)); len(a.exporters) > maxAccounts+1 || left > 0 {
		t.Errorf("%d accounts, %d left to a newcomer, want %d at most and nothing", len(a.exporters), left, maxAccounts+1)
	}
}

// An exporter that the configuration names is no stranger, and may have a limit
// of its own.
func TestLimitsOfNamedExporters(t *testing.T) {
	named, limited, stranger := ip(192, 0, 2, 1), ip(192, 0, 2, 2), ip(192, 0, 2, 3)
	a := accounts{limits: Limits{General: 50, Strangers: 20, Every: time.Second, Configured: func(from netip.Addr) (int, bool) {
		return map[netip.Addr]int{limited: 7}[from], from != stranger
	}}}
	for from, want := range map[netip.Addr]int{named: 50, limited: 7, stranger: 10} {
		e := a.runs(nil, []flow.Span{{Exporter: from, End: 1}}, 1)[0].account
		if got := a.room(e); got != want || e.stranger != (from == stranger) {
			t.Errorf("%v may begin %d contacts, stranger %v, want %d", from, got, e.stranger, want)
		}
	}
}

// Trust is said, and does not follow from a missing address.
func TestLimitsOfTrustedSpans(t *testing.T) {
	nobody := func(netip.Addr) (int, bool) { return 0, false }
	a := accounts{limits: Limits{General: 50, Strangers: 20, Every: time.Second, Configured: nobody}}
	runs := a.runs(nil, []flow.Span{{End: 1}, {End: 2, Trusted: true}}, 1)
	if without, trusted := a.room(runs[0].account), a.room(runs[1].account); without != 10 || trusted != 50 {
		t.Errorf("without an address %d contacts, trusted %d, want 10 and 50", without, trusted)
	}
}

// AddKnown never begins a contact.
func TestAddKnown(t *testing.T) {
	table := New(Config{})
	x := []flow.Record{{Src: flow.AddrFrom(ip(10, 0, 0, 1)), Dst: flow.AddrFrom(ip(10, 0, 0, 2))}}
	six := []flow.Record{{Src: flow.AddrFrom(netip.MustParseAddr("2001:db8::1")), Dst: flow.AddrFrom(netip.MustParseAddr("2001:db8::2"))}}
	one, two := []flow.Slice{1}, []flow.Slice{2}
	if table.AddKnown(x, one) || table.AddKnown(six, one) || table.Len() != 0 {
		t.Error("an unknown contact was added")
	}
	table.Add(x, one)
	table.Add(six, one)
	if !table.AddKnown(x, one) || !table.AddKnown(six, one) || table.AddKnown(x, two) || table.Len() != 2 || table.Records() != 4 {
		t.Errorf("%d contacts of %d records, want 2 of 4", table.Len(), table.Records())
	}
}
