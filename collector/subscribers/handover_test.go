package subscribers

import (
	"net/netip"
	"testing"
)

// While a port fits the blocks of two inside addresses, neither of their subscribers holds it.
func TestPortOfTwoInsideAddresses(t *testing.T) {
	const annas, bens = "100.64.0.1", "100.64.0.2"
	table := newTable(t)
	table.Apply(accounting(Start, "anna", "a1", "0s", annas), accounting(Start, "ben", "b1", "0s", bens))
	change := at("10m").UnixMilli()
	table.Tell(blockOf(annas, 1024, 2047, start), start)
	table.Tell(blockOf(bens, 1024, 2047, change), change)

	shared := netip.MustParseAddr("203.0.113.7")
	for when, want := range map[string]string{"9m": "anna?", "10m": two, "11m": "ben~"} {
		if got := describe(table.Holder(shared, tcp, 1500, at(when))); got != want {
			t.Errorf("at %s: got %s, want %s", when, got, want)
		}
	}
}

// A release that arrives after a later renewal ends nothing.
func TestLateRelease(t *testing.T) {
	for name, releaser := range map[string]string{"with a name": "anna", "without a name": ""} {
		t.Run(name, func(t *testing.T) {
			table := newTable(t)
			table.Apply(dhcp(Start, "anna", "0s", home), dhcp(Start, "anna", "30m", home), dhcp(Stop, releaser, "20m", home))
			wantHolders(t, table, home, "89m", "anna", "91m", nobody)
		})
	}
}

// Two holders fit a flow only for as long as its time can be wrong.
func TestLengthOfAHandover(t *testing.T) {
	table := newTable(t)
	table.Apply(accounting(Start, "anna", "a1", "0s", home), accounting(Start, "ben", "b1", "10m", home), accounting(Stop, "ben", "b1", "20m", home))
	wantHolders(t, table, home, "10m2s", two, "10m3s", "ben")
}
