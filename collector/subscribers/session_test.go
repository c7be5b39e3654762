package subscribers

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

const home, elsewhere = "192.0.2.1", "192.0.2.2"

func TestSessions(t *testing.T) {
	f := func(name string, updates []Update, timesAndHolders ...string) {
		t.Run(name, func(t *testing.T) {
			table := newTable(t)
			table.Apply(updates...)
			wantTenures(t, table, home, timesAndHolders...)
		})
	}
	annaStarts := accounting(Start, "anna", "a1", "0s", home)
	annaStops := accounting(Stop, "anna", "a1", "1h", home).lasting(time.Hour)
	benStarts := accounting(Start, "ben", "b1", "1h", home)
	interim := func(when string) Update {
		return accounting(Interim, "anna", "a1", when, home).lasting(at(when).Sub(at("0s")))
	}

	f("start and stop", []Update{annaStarts, annaStops},
		"-1m", nobody, "0s", "anna", "59m", "anna", "61m", nobody)
	f("the next holder at once", []Update{annaStarts, annaStops, benStarts},
		"59m50s", "anna", "1h", two, "1h10s", "ben~")
	f("the Stop after the next Start", []Update{annaStarts, benStarts, annaStops},
		"59m50s", "anna", "1h10s", "ben~")
	f("the Stop before its Start", []Update{annaStops, annaStarts},
		"30m", "anna", "61m", nobody)
	f("a Stop without an address before its Start", []Update{accounting(Stop, "anna", "a1", "1h"), accounting(Start, "anna", "a1", "61m", home)},
		"2h", nobody)
	f("a retry of the Start after the Stop", []Update{annaStarts, annaStops, accounting(Start, "anna", "a1", "61m", home)},
		"30m", "anna", "2h", nobody)
	f("a retry of the Start after the next holder's", []Update{annaStarts, benStarts, accounting(Start, "anna", "a1", "61m", home)},
		"2h", "ben~")
	f("a lost Stop", []Update{annaStarts, benStarts},
		"30m", "anna?", "2h", "ben~")
	f("a lost Stop, and a new session", []Update{annaStarts, accounting(Start, "anna", "a2", "1h", elsewhere)},
		"30m", "anna?", "2h", nobody)
	f("two sessions of one account", []Update{annaStarts, accounting(Start, "anna", "a2", "1h", elsewhere), interim("90m")},
		"80m", "anna", "2h", "anna~")
	f("a lost Start", []Update{interim("30m")},
		"-1m", nobody, "1m", "anna?", "2h", "anna~")
	f("a session that is older than the table", []Update{accounting(Interim, "anna", "a1", "0s", home).lasting(100 * time.Hour)},
		"-99h", "anna?", "-101h", nobody)
	f("a lost Stop and a lost Start", []Update{annaStarts, accounting(Interim, "ben", "b1", "2h", home).lasting(time.Hour)},
		"30m", "anna?", "90m", "ben?")
	f("a session's id is used again", []Update{annaStarts, annaStops, accounting(Start, "anna", "a1", "5h", home)},
		"3h", nobody, "6h", "anna~")

	regular := []Update{annaStarts, interim("10m"), interim("20m")}
	f("interim updates confirm", regular,
		"20m", "anna", "21m", "anna?")
	f("a session without updates lapses", regular,
		"79m", "anna?", "81m", nobody)
	f("and goes on with the next one", append(slices.Clone(regular), interim("3h")),
		"2h", "anna")
	f("the time before the next holder stays unconfirmed", append(slices.Clone(regular), benStarts),
		"15m", "anna", "40m", "anna?")
	f("a Stop confirms", append(slices.Clone(regular), annaStops),
		"40m", "anna")

	f("two sessions claim one address", []Update{annaStarts, benStarts, interim("2h"), accounting(Interim, "ben", "b1", "2h", home).lasting(time.Hour)},
		"30m", "anna", "90m", conflict, "3h", conflict)
	f("a session without a name", []Update{annaStarts, accounting(Start, "", "b1", "1h", home)},
		"30m", "anna?", "2h", nobody)
	f("a late Start with a timestamp", []Update{annaStarts, annaStops, accounting(Start, "ben", "b1", "70m", home).stamped("61m")},
		"65m", "ben?", "71m", "ben~")
	f("a late Start without a timestamp", []Update{accounting(Start, "anna", "a1", "8m", home), interim("10m")},
		"1m", "anna?", "9m", "anna")
	f("a late update after a lost Start", []Update{accounting(Interim, "anna", "a1", "18m", home).lasting(10 * time.Minute), interim("20m")},
		"1m", "anna?", "19m", "anna")
	f("an address that a session gets later", []Update{accounting(Start, "anna", "a1", "0s", elsewhere), interim("10m"), interim("20m")},
		"5m", nobody, "15m", "anna")
	f("a late Stop without a timestamp", []Update{annaStarts, benStarts, accounting(Stop, "anna", "a1", "70m", home).lasting(time.Hour)},
		"65m", "ben~")
	f("a late Start and a late Stop without timestamps", []Update{accounting(Start, "anna", "a1", "8m", home), interim("10m"), accounting(Stop, "anna", "a1", "70m", home).lasting(time.Hour)},
		"59m", "anna", "65m", nobody)
	f("a NAS whose clock was never set", []Update{annaStarts.stamped("-10000h")},
		"-1m", nobody, "1m", "anna~")
	f("a NAS whose clock is ahead", []Update{annaStarts.stamped("2h")},
		"1m", "anna~")
	f("the address changes within a session", []Update{annaStarts, interim("10m"), accounting(Interim, "anna", "a1", "20m", elsewhere).lasting(20 * time.Minute)},
		"9m", "anna", "15m", "anna?", "21m", nobody)
	f("an update without addresses", append(slices.Clone(regular), accounting(Interim, "anna", "a1", "30m").lasting(30*time.Minute)),
		"29m", "anna?")

	f("Accounting-On", []Update{annaStarts, accounting(Restart, "", "", "1h")},
		"30m", "anna?", "61m", nobody)
	f("Accounting-On of another NAS", []Update{annaStarts, accounting(Restart, "", "", "1h").from("bng2")},
		"61m", "anna~")
	f("Accounting-On after a newer Start", []Update{benStarts, accounting(Restart, "", "", "59m")},
		"2h", "ben~")
}

func TestDHCP(t *testing.T) {
	f := func(name string, updates []Update, timesAndHolders ...string) {
		t.Run(name, func(t *testing.T) {
			table := newTable(t)
			table.Apply(updates...)
			wantTenures(t, table, home, timesAndHolders...)
			size := table.Size()
			table.Apply(updates...) // as after a restart
			wantTenures(t, table, home, timesAndHolders...)
			if table.Size() != size {
				t.Errorf("the same file again: got %d leases, want %d", table.Size(), size)
			}
		})
	}
	leased := dhcp(Start, "anna", "0s", home)
	f("expiry", []Update{leased}, "-1m", nobody, "59m", "anna", "61m", nobody)
	f("renewal", []Update{leased, dhcp(Start, "anna", "30m", home)}, "1m", "anna", "89m", "anna", "91m", nobody)
	f("release", []Update{leased, dhcp(Stop, "anna", "30m", home)}, "29m", "anna", "31m", nobody)
	f("release without a name", []Update{leased, dhcp(Stop, "", "30m", home)}, "29m", "anna", "31m", nobody)
	f("again after a pause", []Update{leased, dhcp(Start, "anna", "2h", home)}, "90m", nobody, "121m", "anna")
	f("the next holder", []Update{leased, dhcp(Start, "ben", "30m", home)}, "29m", "anna", "31m", "ben")
	f("back to the first", []Update{leased, dhcp(Start, "ben", "20m", home), dhcp(Start, "anna", "40m", home)},
		"19m", "anna", "30m", "ben", "41m", "anna")
}

func TestLines(t *testing.T) {
	table := newTable(t)
	table.SetLines([]Line{{prefix("192.0.2.0/29"), "anna"}, {prefix("2001:db8:1::/48"), "anna"}}, at("0s"))
	wantTenures(t, table, home, "-1000h", "anna?", "1000h", "anna")
	wantTenures(t, table, "2001:db8:1:ffff::1", "0s", "anna")
	wantTenures(t, table, "192.0.2.8", "0s", nobody)

	table.SetLines([]Line{{prefix("192.0.2.0/29"), "ben"}}, at("1h"))
	wantTenures(t, table, home, "59m", "anna", "61m", "ben")
	wantTenures(t, table, "2001:db8:1:ffff::1", "59m", "anna", "61m", nobody)

	table.Apply(accounting(Start, "carl", "c1", "2h", home), accounting(Start, "ben", "b1", "2h", elsewhere))
	wantTenures(t, table, home, "119m", "ben", "3h", "carl~")
	wantTenures(t, table, elsewhere, "3h", "ben")
	table.Apply(accounting(Stop, "carl", "c1", "4h", home))
	wantTenures(t, table, home, "3h", "carl", "5h", "ben")
}

// All addresses of a line are one host, in any table with the same keys.
func TestDualStack(t *testing.T) {
	keys, _ := newKeys(t)
	anna := keys.Namer().Subscriber("anna")
	prefixes := []string{home, "2001:db8:0:1::/64", "2001:db8:100::/56"}
	table := newTable(t)
	table.Apply(accounting(Start, "anna", "a1", "0s", prefixes...))
	for _, address := range []string{home, "2001:db8:0:1::5", "2001:db8:100:ff::1"} {
		a := addr(address)
		if got, ok := table.Identify(&a, start, start+60_000); !ok || got != anna {
			t.Errorf("%s is not anna's", address)
		}
	}
	if h := table.Holder(netip.MustParseAddr(home), 0, 0, at("1m")); h != (Holding{Certainty: Unconfirmed, Subscriber: anna, Name: "anna", Session: "a1", From: at("0s").UTC(), LastRecord: at("0s").UTC(), Due: at("2h").UTC(), Awaited: true, Assumed: true}) {
		t.Errorf("got %+v, want anna's session a1", h)
	}
	if got := table.Addresses(anna, at("1m")); len(got) != len(prefixes) {
		t.Errorf("anna holds %v, want %v", got, prefixes)
	}
	table.Apply(accounting(Start, "ben", "b1", "1h", home))
	if got := table.Addresses(anna, at("61m")); len(got) != 2 || slices.Contains(got, prefix(home)) {
		t.Errorf("after ben got her IPv4 address, anna holds %v", got)
	}
	table.Apply(accounting(Stop, "anna", "a1", "2h"))
	if got := table.Addresses(anna, at("2h")); got != nil {
		t.Errorf("after the Stop, anna holds %v", got)
	}
}

// RFC 8045 §3.1.2, and a NAT's block whose inside address has a session.
func TestSharedAddresses(t *testing.T) {
	shared := netip.MustParseAddr("203.0.113.7")
	withPorts := func(u Update, first uint16, released bool) Update {
		u.Ports = []Ports{{Addr: shared, First: first, Last: first + 999, Released: released}}
		return u
	}
	table := newTable(t)
	table.Apply(
		withPorts(accounting(Start, "anna", "a1", "0s"), 1000, false),
		withPorts(accounting(Interim, "anna", "a1", "10m"), 2000, false),
		withPorts(accounting(Interim, "anna", "a1", "10m30s"), 1000, true),
		accounting(Stop, "anna", "a1", "1h"),
		accounting(Start, "ben", "b1", "0s", "100.64.0.2"),
	)
	table.Tell(blockOf("100.64.0.2", 3000, 3999, start), start)
	f := func(port uint16, when, want string) {
		t.Helper()
		if got := describe(table.Holder(shared, tcp, port, at(when))); got != want {
			t.Errorf("port %d at %s: got %s, want %s", port, when, got, want)
		}
	}
	f(1500, "5m", "anna")
	f(2500, "5m", nobody)
	f(1500, "20m", nobody)
	f(2500, "20m", "anna~")
	f(2500, "61m", nobody)
	f(3500, "5m", "ben~")
	f(0, "5m", nobody)
}

func TestIgnoredUpdates(t *testing.T) {
	table := newTable(t)
	table.Apply(
		accounting(Start, "anna", "a1", "0s", "0.0.0.0", "0.0.0.0/0", "::/0", "2001:db8::1/128"),
		accounting(Start, strings.Repeat("n", MaxText+1), "b1", "0s", home),
	)
	if table.Size() != 0 || table.Refused() != 1 || table.InUse() {
		t.Errorf("got %d leases and %d refused, want 0 and 1", table.Size(), table.Refused())
	}
	a := addr(home)
	if got, ok := table.Identify(&a, start, start); ok || got != (flow.Addr{}) {
		t.Errorf("%s has the holder %v", home, got)
	}
}
