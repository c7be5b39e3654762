package subscribers

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func nthAddress(n int) string { return fmt.Sprint("100.64.1.", n+1) }

func minutes(n int) string { return fmt.Sprint(n, "m") }

// sessionOf returns the nth session of the name "x": its Start, and two updates.
func sessionOf(n int, prefixes ...string) []Update {
	updates := online("x", "0s", "20m", prefixes...)
	for i := range updates {
		updates[i].Session = fmt.Sprint(n)
	}
	return updates
}

func withBlocks(updates []Update, n int) []Update {
	for i := range updates {
		updates[i] = updates[i].withBlock(n)
	}
	return updates
}

// leaseOf returns a lease of the name "x" for the nth address.
func leaseOf(n, client int, when string) Update {
	u := dhcp(Interim, "x", when, nthAddress(n))
	u.Client = fmt.Sprint("device", client)
	return u
}

func TestLinesOfAName(t *testing.T) {
	const shared, oneLine = true, false
	f := func(what string, want bool, count int, nth func(n int) []Update) {
		t.Run(what, func(t *testing.T) {
			var updates []Update
			for n := range count {
				updates = append(updates, nth(n)...)
			}
			slices.SortStableFunc(updates, func(a, b Update) int { return a.Time.Compare(b.Time) })
			table := tableOf(t, updates)
			if got := table.IsSharedLogin(table.Subscriber("x")); got != want {
				t.Errorf("got shared %v, want %v", got, want)
			}
		})
	}
	f("first updates, the oldest session last", shared, maxLines+1, func(n int) []Update {
		return []Update{accounting(Interim, "x", fmt.Sprint(n), "1h", nthAddress(n)).lasting(time.Duration(n+1) * time.Minute)}
	})
	f("reconnects beside a long session", oneLine, 20, func(n int) []Update {
		return []Update{
			accounting(Interim, "x", "long", minutes(2*n+1), home),
			accounting(Start, "x", fmt.Sprint(n), minutes(n), nthAddress(n)),
			accounting(Stop, "x", fmt.Sprint(n), minutes(n+1), nthAddress(n)),
		}
	})
	f("dual stack in separate sessions", oneLine, maxLines, func(n int) []Update {
		return append(sessionOf(n, nthAddress(n)), sessionOf(100+n, fmt.Sprintf("2001:db8:%d::/56", n))...)
	})
	f("services of a line with many routes", oneLine, 8, func(n int) []Update {
		return sessionOf(n, nthAddress(0), nthAddress(1), nthAddress(2), nthAddress(3), nthAddress(4))
	})

	perBlock := func(n int) []Update { return withBlocks(sessionOf(n, private), n) }
	f("a session for each block", oneLine, maxBlockSessions, perBlock)
	f("more blocks than a line has", shared, maxBlockSessions+1, perBlock)
	f("only the BNG tells the address", oneLine, 8, func(n int) []Update {
		return append(sessionOf(100, private), withBlocks(sessionOf(n), n)...)
	})
	f("lines with a block each", shared, maxLines+1, func(n int) []Update { return withBlocks(sessionOf(n, nthAddress(n)), n) })
	f("lines that have only blocks", shared, maxLines+1, func(n int) []Update { return withBlocks(sessionOf(n), n) })
	f("all lines have one inside address", shared, maxLines+1, func(n int) []Update {
		return append(online(fmt.Sprint("neighbour", n), "0s", "20m", private), perBlock(n)...)
	})

	ownClient := func(n int) []Update { return []Update{leaseOf(n, n, minutes(n))} }
	f("the first leases of a switch", shared, maxLines+1, ownClient)
	f("a business with a few devices", oneLine, maxLines, ownClient)
	f("a client with many unexpired leases", oneLine, 20, func(n int) []Update { return []Update{leaseOf(n, 0, minutes(n))} })
	f("an unknown client with many", oneLine, 20, func(n int) []Update { return []Update{dhcp(Interim, "x", minutes(n), nthAddress(n))} })
	f("one device after another", oneLine, 20, func(n int) []Update {
		return append(ownClient(n), dhcp(Stop, "x", minutes(n+1), nthAddress(n)))
	})
	f("a cloned MAC address", shared, maxLines+1, func(n int) []Update { return []Update{leaseOf(n, 0, minutes(n)), leaseOf(n, 0, minutes(30+n))} })
}

func TestStaticLinesAreNoSharedLogin(t *testing.T) {
	var lines []Line
	for n := range 20 {
		lines = append(lines, Line{prefix(nthAddress(n)), "x"})
	}
	table := newTable(t)
	table.SetLines(lines, at("1h"))
	table.Apply(sessionOf(0, home)...)
	wantHolders(t, table, nthAddress(0), "2h", "x")
}

// The clients are not stored, but a restart reads the lease files again.
func TestSharedNameOfDHCPAfterARestart(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	for n := range maxLines {
		d.save(store, leaseOf(n, n, minutes(n)))
	}
	d.save(store, dhcp(Interim, "x", minutes(maxLines), nthAddress(maxLines)))
	wantHolders(t, store.Table, nthAddress(0), "1m", "x")
	store = d.open()
	for n := range maxLines + 1 {
		d.save(store, leaseOf(n, n, minutes(n)))
	}
	wantHolders(t, d.read(NewReader(d.path)), nthAddress(0), "1m", nobody)
}
