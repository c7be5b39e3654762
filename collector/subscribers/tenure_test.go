package subscribers

import (
	"fmt"
	"net/netip"
	"testing"
	"time"
)

const private, delegated = "100.64.0.1", "2001:db8:100::/56"

// sent returns a record with a timestamp, of a session whose id is its name and that began at a time.
func sent(kind Kind, name, began, when string, prefixes ...string) Update {
	return accounting(kind, name, name, when, prefixes...).lasting(at(when).Sub(at(began))).stamped(when)
}

// online returns the Start of a session, and its updates every ten minutes until a time.
func online(name, began, until string, prefixes ...string) []Update {
	updates := []Update{sent(Start, name, began, began, prefixes...)}
	for when := at(began).Add(10 * time.Minute); !when.After(at(until)); when = when.Add(10 * time.Minute) {
		updates = append(updates, sent(Interim, name, began, when.Sub(at("0s")).String(), prefixes...))
	}
	return updates
}

func tableOf(t *testing.T, first []Update, more ...Update) *Table {
	t.Helper()
	table := newTable(t)
	table.Apply(first...)
	table.Apply(more...)
	return table
}

func wantDue(t *testing.T, table *Table, address, when, want string) {
	t.Helper()
	if got := table.Holder(netip.MustParseAddr(address), 0, 0, at(when)).Due; !got.Equal(at(want)) {
		t.Errorf("%s at %s: proof is due at %s, want %s", address, when, got.Sub(at("0s")), want)
	}
}

func TestAddressGivenBack(t *testing.T) {
	table := tableOf(t, online("anna", "0s", "20m", home, delegated), sent(Interim, "anna", "0s", "30m", delegated))
	wantTenures(t, table, home, "20m", "anna", "25m", "anna?", "31m", nobody)
	wantTenures(t, table, "2001:db8:100::1", "29m", "anna")
	table.Apply(sent(Interim, "anna", "0s", "50m", home, delegated), sent(Stop, "anna", "0s", "1h", home, delegated))
	wantTenures(t, table, home, "40m", nobody, "55m", "anna")
}

func TestRecordsProveWhatTheyName(t *testing.T) {
	wantTenures(t, tableOf(t, online("anna", "0s", "20m", home), sent(Stop, "anna", "0s", "30m")), home, "25m", "anna?", "31m", nobody)

	absurd := accounting(Interim, "ben", "b1", "1h", home).lasting(1000 * time.Hour)
	wantTenures(t, tableOf(t, online("anna", "0s", "20m", home), absurd), home, "-1m", nobody, "15m", "anna", "30m", "ben?")
	wantTenures(t, tableOf(t, nil, absurd), home, "-200h", nobody)
}

func TestAssumedNames(t *testing.T) {
	t.Run("a NAS without updates", func(t *testing.T) {
		table := tableOf(t, online("anna", "0s", "0s", home))
		wantTenures(t, table, home, "1h", "anna~")
		wantDue(t, table, home, "1h", "2h")
	})
	t.Run("a session without updates", func(t *testing.T) {
		table := tableOf(t, online("ben", "-20m", "0s", elsewhere), sent(Start, "anna", "0s", "0s", home))
		wantTenures(t, table, home, "5h", "anna?")
		table.Apply(online("ben", "-20m", "20m", elsewhere)...)
		wantTenures(t, table, home, "5h", "anna~")
		wantDue(t, table, home, "5h", "30m")
		wantTenures(t, table, elsewhere, "25m", "ben?")
	})
	t.Run("a restart", func(t *testing.T) {
		d := newDisk(t)
		d.save(d.open(), sent(Start, "anna", "0s", "0s", home))
		d.set("3h")
		store := d.open()
		d.save(store, sent(Start, "ben", "181m", "181m", elsewhere))
		for _, table := range []*Table{store.Table, d.read(NewReader(d.path))} {
			wantTenures(t, table, home, "4h", "anna?")
			wantTenures(t, table, elsewhere, "4h", "ben~")
			wantDue(t, table, elsewhere, "4h", "5h") // nobody listened for updates meanwhile
		}
	})
	t.Run("accounting stops", func(t *testing.T) {
		table := tableOf(t, online("anna", "0s", "0s", home))
		for n := range 2 * missedRecords {
			table.Apply(accounting(Stop, "ben", fmt.Sprint(n), fmt.Sprint(n, "m")))
		}
		wantTenures(t, table, home, "1h", "anna~", "3h", "anna?")
		table.Apply(accounting(Stop, "ben", "last", "4h"))
		wantTenures(t, table, home, "4h", "anna?")
	})
}

func TestChainIsAsSureAsItsWeakestLink(t *testing.T) {
	table := tableOf(t, online("anna", "0s", "1h", private), online("ben", "0s", "1h", "100.64.0.2")...)
	f := func(when, want string) {
		t.Helper()
		if got := describe(table.Holder(netip.MustParseAddr("203.0.113.7"), tcp, 1500, at(when))); got != want {
			t.Errorf("at %s: got %s, want %s", when, got, want)
		}
	}
	tell := func(inside, when string) {
		table.Tell(blockOf(inside, 1024, 2047, at(when).UnixMilli()), at(when).UnixMilli())
	}
	tell(private, "0s")
	f("15m", "anna~")
	tell(private, "10m")
	f("5m", "anna")
	tell("100.64.0.2", "30m") // the release is lost
	f("15m", "anna?")
	tell("100.64.0.2", "70m")
	f("55m", "ben")
	f("65m", "ben?")
}

func TestNewLineInheritsNothing(t *testing.T) {
	table, bakery := newTable(t), Line{prefix(elsewhere), "bakery"}
	table.SetLines([]Line{bakery}, at("0s"))
	table.SetLines([]Line{bakery, {prefix(home), "newcomer"}}, at("1h"))
	wantTenures(t, table, home, "59m", nobody, "1h", "newcomer")
}

func TestLeasesAreProvenAsFarAsRead(t *testing.T) {
	table := tableOf(t, nil, dhcp(Start, "anna", "0s", home))
	table.LeasesRead(at("10m"))
	wantTenures(t, table, home, "10m", "anna", "11m", "anna?")
}

func TestRecordsThatEndNoSession(t *testing.T) {
	start := sent(Start, "anna", "0s", "0s", home).via("192.0.2.101")
	t.Run("a service's Stop", func(t *testing.T) {
		table := tableOf(t, nil, start, accounting(Start, "anna", "turbo", "1h", home), accounting(Stop, "anna", "turbo", "2h", home))
		wantTenures(t, table, home, "90m", "anna", "3h", "anna~")
	})
	t.Run("Accounting-On of a router with the same name", func(t *testing.T) {
		table := tableOf(t, nil, start, accounting(Restart, "", "", "1h").via("192.0.2.102"))
		wantTenures(t, table, home, "2h", "anna~")
	})
	t.Run("but one through the other proxy does", func(t *testing.T) {
		update := sent(Interim, "anna", "0s", "10m", home).via("192.0.2.102")
		ben := sent(Start, "ben", "0s", "0s", elsewhere).via("192.0.2.101")
		table := tableOf(t, nil, start, ben, update, accounting(Restart, "", "", "1h").via("192.0.2.102"))
		wantTenures(t, table, home, "5m", "anna", "2h", nobody)
		wantTenures(t, table, elsewhere, "2h", nobody)
	})
	t.Run("the Stop of an earlier session with the same id", func(t *testing.T) {
		table := tableOf(t, []Update{start, sent(Stop, "anna", "0s", "2h", home)}, online("anna", "122m", "142m", home)...)
		wantTenures(t, table, home, "121m", nobody, "130m", "anna")
	})
	t.Run("also if that comes last", func(t *testing.T) {
		table := tableOf(t, online("anna", "122m", "142m", home), sent(Stop, "anna", "0s", "2h", home))
		wantTenures(t, table, home, "121m", nobody, "130m", "anna", "145m", "anna?")
	})
	t.Run("nor is the time between the two proven", func(t *testing.T) {
		table := tableOf(t, online("anna", "0s", "20m", home), online("anna", "40m", "1h", home)...)
		wantTenures(t, table, home, "30m", "anna?", "50m", "anna")
	})
}

func TestClockOfNAS(t *testing.T) {
	for _, behind := range []time.Duration{30 * time.Minute, -time.Hour, 20 * 365 * 24 * time.Hour} {
		updates := append(online("ben", "0s", "20m", elsewhere), online("anna", "30m", "50m", home)...)
		late := sent(Stop, "anna", "30m", "55m", home)
		late.Time = at("70m")
		table := newTable(t)
		for _, u := range append(updates, late) {
			u.Reported = u.Reported.Add(-behind)
			table.Apply(u)
		}
		wantTenures(t, table, home, "29m", nobody, "54m", "anna", "56m", nobody)
	}

	// Records that are all late by different times are no measure of the clock.
	table := newTable(t)
	for i, u := range online("anna", "0s", "1h", home) {
		u.Time = u.Time.Add(time.Duration(20-i) * time.Minute)
		table.Apply(u)
	}
	wantTenures(t, table, home, "59m", "anna", "61m", "anna?")
}

// wantAddress wants the flows of an address to count for it.
func wantAddress(t *testing.T, table *Table, address, when string) {
	t.Helper()
	a := addr(address)
	if _, ok := table.Identify(&a, at(when).UnixMilli(), at(when).UnixMilli()); ok {
		t.Errorf("the flows of %s at %s do not count for the address", address, when)
	}
}

func TestLastingConflicts(t *testing.T) {
	t.Run("two routers with one private pool", func(t *testing.T) {
		table := tableOf(t, online("anna", "0s", "20m", private),
			sent(Start, "ben", "21m", "21m", private).from("bng2"), sent(Interim, "ben", "21m", "25m", private).from("bng2"))
		wantTenures(t, table, private, "15m", "anna", "23m", conflict)
		wantAddress(t, table, private, "23m")
		if now, later := table.Conflicts(at("23m")), table.Conflicts(at("3h")); now != 2 || later != 0 {
			t.Errorf("got %d leases in conflict and later %d, want 2 and 0", now, later)
		}
	})
	t.Run("a public address moves to another router", func(t *testing.T) {
		table := tableOf(t, online("anna", "0s", "20m", home), sent(Start, "ben", "21m", "21m", home).from("bng2"))
		wantTenures(t, table, home, "23m", "ben~")
	})
	t.Run("all lines have one inside address", func(t *testing.T) {
		table := tableOf(t, online("anna", "0s", "20m", private), online("ben", "1m", "21m", private)...)
		table.Apply(sent(Interim, "anna", "0s", "30m", private), sent(Start, "carl", "32m", "32m", private), sent(Stop, "carl", "32m", "35m", private))
		wantTenures(t, table, private, "33m", conflict)
	})
	t.Run("two sessions have one port block", func(t *testing.T) {
		table := newTable(t)
		for _, u := range append(online("anna", "0s", "30m"), online("ben", "1m", "31m")...) {
			u.Ports = []Ports{{Addr: netip.MustParseAddr("203.0.113.7"), First: 1024, Last: 2047}}
			table.Apply(u)
		}
		if got := whose(t, table, tcp, 1500, at("15m").UnixMilli(), at("15m").UnixMilli()); got != "203.0.113.7" {
			t.Errorf("a flow counts for %s, want the shared address", got)
		}
	})
}

func TestOrderOfSources(t *testing.T) {
	table := newTable(t)
	table.SetLines([]Line{{prefix(home), "Bakery Ltd"}}, at("0s"))
	table.Apply(sent(Start, "bakery", "20m", "20m", home), dhcp(Start, "02:00:5e:00:53:0a", "21m", home))
	wantTenures(t, table, home, "10m", "Bakery Ltd", "25m", "bakery~")
	table.Apply(sent(Stop, "bakery", "20m", "30m", home))
	wantTenures(t, table, home, "25m", "bakery", "40m", "02:00:5e:00:53:0a", "2h", "Bakery Ltd")
}

func TestSharedLogin(t *testing.T) {
	addressOf := func(n int) string { return fmt.Sprint("192.0.2.", n+1) }
	f := func(lines int, addressOf func(int) string, want string) *disk {
		t.Helper()
		d := newDisk(t)
		store := d.open()
		for minute, kind := range []Kind{Start, Interim} {
			for n := range lines {
				store.Apply(accounting(kind, "default", fmt.Sprint(n), fmt.Sprintf("%dm%ds", 10*minute, 5*n), addressOf(n)))
			}
		}
		d.save(store)
		wantTenures(t, d.read(NewReader(d.path)), home, "5m", want)
		return d
	}
	f(maxLines, addressOf, "default")
	f(40, func(int) string { return home }, "default") // the services of one session
	store := f(40, addressOf, nobody).open()
	store.Apply(accounting(Start, "Default", "new", "1h", private))
	wantAddress(t, store.Table, home, "5m")
	wantAddress(t, store.Table, private, "61m")

	// A line that reconnects again and again, and whose Stops are lost.
	table := newTable(t)
	for n := range 40 {
		table.Apply(accounting(Start, "anna", fmt.Sprint(n), fmt.Sprint(n, "m"), addressOf(n)))
	}
	wantTenures(t, table, addressOf(39), "1h", "anna~")
}

func TestSpellings(t *testing.T) {
	const mac = "02:00:5e:00:53:0a"
	for name, want := range map[string]string{
		"Abcd@Example.NET": "abcd@example.net", "02:00:5E:00:53:0A": mac, "02-00-5E-00-53-0A": mac, "0200.5e00.530a": mac,
		"0200-5e00-530a": mac, "02005E-00530A": mac, "02005e00530a": mac, "02-00-00-00-53-01": "02:00:00:00:53:01",
		"123456789012": "123456789012", "1234-5678-9012": "1234-5678-9012", "100.100.100.100": "100.100.100.100", "\xe4B": "\xe4B",
	} {
		if got := Canonical(name); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
	table := tableOf(t, online("abcd", "0s", "20m", home), online("Abcd", "0s", "20m", elsewhere)...)
	first, second := table.Holder(netip.MustParseAddr(home), 0, 0, at("5m")), table.Holder(netip.MustParseAddr(elsewhere), 0, 0, at("5m"))
	if first.Subscriber != second.Subscriber || first.Name != "abcd" || second.Name != "Abcd" {
		t.Errorf("got %+v and %+v, want one subscriber, spelt as in each session", first, second)
	}
}

// Acct-Session-Time does not prove an address for a time in which records give it to another line.
func TestYoungSessionYieldsToProof(t *testing.T) {
	table := tableOf(t, online("ben", "0s", "20m", home), sent(Stop, "ben", "0s", "22m", home), sent(Interim, "anna", "5m", "30m", home))
	wantTenures(t, table, home, "15m", "ben", "25m", "anna?")
}

// A lease that is dated back ends for a reader too.
func TestBackdatedLeaseIsSaved(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	d.save(store, visit("anna", -2*time.Hour, elsewhere)...)
	d.save(store, accounting(Start, "Anna", "a1", "5m", home), accounting(Interim, "Anna", "a1", "10m", home).lasting(10*time.Minute))
	d.save(store, accounting(Stop, "Anna", "a1", "20m", home).lasting(20*time.Minute))
	d.save(store, online("ben", "30m", "50m", home)...)
	for _, table := range []*Table{store.Table, d.read(NewReader(d.path)), d.open().Table} {
		wantHolders(t, table, home, "1m", "Anna", "15m", "Anna", "25m", nobody, "40m", "ben")
	}
}
