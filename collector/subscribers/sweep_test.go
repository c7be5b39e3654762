package subscribers

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"
)

// A table that forgets in place is the one that is loaded from the records that stay.
func TestForgettingInPlace(t *testing.T) {
	const seed = 1
	rng := rand.New(rand.NewPCG(seed, 0))
	sessions, shared := busyPool(rng), netip.MustParseAddr("203.0.113.7")
	portOf := func(a netip.Addr) uint16 { return 1000 * uint16(a.As4()[3]) }
	got, want := newTable(t), newTable(t)
	got.Apply(visit("gone", -48*time.Hour, home)...)
	got.Apply(visit("named", -2*time.Hour, home)...)
	for _, u := range (network{lost: 0.1}).deliver(rng, sessions) {
		first := portOf(u.Prefixes[0].Addr())
		u.Ports = []Ports{{Addr: shared, First: first, Last: first + 999}}
		if strings.HasSuffix(u.Session, "7") {
			u.Name = strings.ToUpper(u.Name)
		}
		got.Apply(u)
	}
	from := secondOf(at("12h"))
	staying := func(table *Table) (records []byte) {
		for i := range table.all {
			if l := &table.all[i]; l.until >= from {
				records = table.appendRecord(records, l)
			}
		}
		return records
	}
	before, text := staying(got), len(got.text)
	if err := want.load(before); err != nil {
		t.Fatal(err)
	}
	got.dropPast(horizon{journalFrom: from}, secondOf(at("-24h")))

	if !bytes.Equal(staying(got), before) || got.Len() != want.Len() || len(got.text) >= text {
		t.Errorf("seed %d: the records differ, or %d blocks from %d, or the text is as long", seed, got.Len(), want.Len())
	}
	names := []string{got.Name(got.Subscriber("gone")), got.Name(got.Subscriber("named"))}
	if !slices.Equal(names, []string{"", "named"}) {
		t.Errorf("got the names %q, want only the second", names)
	}
	for _, s := range sessions {
		when := s.from.Add(30 * time.Second)
		answer := func(table *Table) string {
			return fmt.Sprint(table.Holder(s.address, 0, 0, when), table.Holder(shared, tcp, portOf(s.address), when), table.Addresses(table.Subscriber(s.name), when))
		}
		if answer(got) != answer(want) {
			t.Fatalf("seed %d: %+v: got %s, want %s", seed, s, answer(got), answer(want))
		}
	}
}

// A compaction hides no lease from a caller who is reading them.
func TestLeasesDuringCompaction(t *testing.T) {
	table := tableOf(t, slices.Concat(visit("old", 0, home), visit("anna", 5*time.Hour, home), visit("ben", 7*time.Hour, home)))
	seen := map[string]bool{}
	for l := range table.Leases() {
		seen[table.Name(l.Subscriber)] = true
		table.dropPast(horizon{journalFrom: secondOf(at("3h"))}, forever)
	}
	if !seen["anna"] || !seen["ben"] {
		t.Errorf("got the leases of %v, want those of anna and ben", seen)
	}
}
