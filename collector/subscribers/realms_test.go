package subscribers

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

const outside = "198.51.100.9"

// onBNG2 moves records to the NAS "bng2".
func onBNG2(updates ...Update) []Update {
	for i := range updates {
		updates[i].NAS = "bng2"
	}
	return updates
}

// export returns the host that the collector takes the source of a flow for, which an exporter has sent.
func export(table *Table, exporter, src, dst, when string) flow.Addr {
	nowMS := at(when).UnixMilli()
	records := []flow.Record{{Src: addr(src), Dst: addr(dst), Proto: tcp, SrcPort: 1500, StartMS: nowMS, EndMS: nowMS}}
	table.Resolve(records)
	table.ResolveOf(table.RouterOf(Exporter{Name: exporter}, nowMS), records, nowMS)
	if subscriber, ok := table.Identify(&records[0].Src, nowMS, nowMS); ok {
		return subscriber
	}
	return records[0].Src
}

// wantExported wants a flow to count for a subscriber, or with nobody for its address.
func wantExported(t *testing.T, table *Table, exporter, src, dst, when, want string) {
	t.Helper()
	host := export(table, exporter, src, dst, when)
	got := table.Name(host)
	if host == addr(src) {
		got = nobody
	}
	if got != want {
		t.Errorf("a flow from %s at %s by %s: got %q, want %s", src, when, exporter, got, want)
	}
}

func wantHolderFor(t *testing.T, table *Table, accused flow.Addr, source, when, want string) {
	t.Helper()
	if got := describe(table.HolderFor(accused, netip.MustParseAddr(source), tcp, 1500, at(when))); got != want {
		t.Errorf("%s at %s for %q: got %s, want %s", source, when, table.Name(accused), got, want)
	}
}

func TestEachRouterHasItsPool(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	d.save(store, slices.Concat(online("anna", "0s", "1h", private), onBNG2(online("ben", "1m", "1h", private)...))...)
	wantExported(t, store.Table, "bng", private, outside, "20m", "anna")
	wantExported(t, store.Table, "bng2", private, outside, "20m", "ben")
	wantExported(t, store.Table, "core", private, outside, "21m", nobody)
	a := addr(private)
	if n := store.Conflicts(at("20m")); n != 0 || !store.Knows(&a, 0, 0, at("20m").UnixMilli()) {
		t.Errorf("got %d conflicts, want none and a known subscriber", n)
	}
	d.save(store)

	recent := d.read(NewReader(d.path))
	_, shelved := d.after("72h")
	for _, table := range []*Table{recent, shelved} {
		wantHolderFor(t, table, table.Subscriber("anna"), private, "20m", "anna")
		wantHolderFor(t, table, table.Subscriber("ben"), private, "20m", "ben")
		wantHolderFor(t, table, table.Subscriber("carl"), private, "20m", conflict)
		wantHolderFor(t, table, addr(private), private, "20m", conflict)
		wantHolderFor(t, table, table.Subscriber("anna"), private, "10m", conflict) // no router had exported it
	}
}

func TestMissingSessionIsNotAnotherRouters(t *testing.T) {
	const second = "100.64.0.2"
	tableWith := func(more ...Update) *Table {
		return tableOf(t, slices.Concat(online("anna", "0s", "2h", private), onBNG2(online("ben", "0s", "2h", second)...)), more...)
	}
	t.Run("both routers export", func(t *testing.T) {
		table := tableWith()
		wantExported(t, table, "bng", private, outside, "10m", "anna")
		wantExported(t, table, "bng2", private, outside, "20m", nobody)
		wantHolderFor(t, table, addr(private), private, "20m", conflict)
		wantExported(t, table, "bng", private, outside, "21m", "anna")
		wantHolderFor(t, table, table.Subscriber("anna"), private, "21m", "anna")
		wantExported(t, table, "bng2", private, outside, "60m", nobody)
		wantHolderFor(t, table, addr(private), private, "110m", conflict)
	})
	t.Run("they have had another address together", func(t *testing.T) {
		table := tableWith(online("carl", "0s", "2h", second)...)
		wantExported(t, table, "bng2", second, outside, "10m", "ben")
		wantExported(t, table, "bng2", private, outside, "20m", nobody)
	})
	t.Run("but a router may forward for one that exports nothing", func(t *testing.T) {
		wantExported(t, tableWith(), "bng2", private, outside, "20m", "anna")
	})
	t.Run("and both see a flow between their lines", func(t *testing.T) {
		table := tableWith()
		wantExported(t, table, "bng", private, second, "20m", "anna")
		wantExported(t, table, "bng2", private, second, "20m", "anna")
	})
	t.Run("a public address is one line's", func(t *testing.T) {
		table := tableWith(online("carl", "0s", "2h", home)...)
		wantExported(t, table, "bng", home, outside, "20m", "carl")
		wantExported(t, table, "bng2", home, outside, "20m", "carl")
	})
}

// A flow that got its subscriber while the other router's session was unknown may be that session's.
func TestGuessIsNeverConfirmed(t *testing.T) {
	for _, exporter := range []string{"core", "bng2"} {
		table := tableOf(t, online("anna", "0s", "1h", private), onBNG2(online("carl", "0s", "1h", "100.64.0.2")...)...)
		wantExported(t, table, exporter, private, outside, "20m", "anna")
		table.Apply(onBNG2(online("ben", "1m", "1h", private)...)...)
		nowMS := at("21m").UnixMilli()
		long := []flow.Record{{Src: addr(private), Dst: addr(outside), StartMS: at("19m").UnixMilli(), EndMS: nowMS}}
		table.ResolveOf(table.RouterOf(Exporter{Name: "bng"}, nowMS), long, nowMS)
		wantHolderFor(t, table, table.Subscriber("anna"), private, "20m", "anna?")
		wantHolderFor(t, table, table.Subscriber("anna"), private, "21m", "anna")
	}
}

func TestRealmBehindPortBlock(t *testing.T) {
	const public = "203.0.113.7"
	table := tableOf(t, online("anna", "0s", "1h", private), onBNG2(online("ben", "0s", "1h", private)...)...)
	for _, when := range []string{"0s", "30m"} {
		table.Tell(blockOf(private, 1024, 2047, at(when).UnixMilli()), at(when).UnixMilli())
	}
	wantExported(t, table, "bng2", public, outside, "20m", "ben")
	wantHolderFor(t, table, table.Subscriber("ben"), public, "20m", "ben")
	wantHolderFor(t, table, table.Subscriber("ben"), public, "35m", "ben~")
}

func TestRouterOf(t *testing.T) {
	const proxy = "192.0.2.20"
	table := newTable(t)
	for nas, source := range map[string]string{"192.0.2.1": proxy, "BNG2": proxy, "bng3": "192.0.2.3"} {
		table.Apply(sent(Start, nas, "0s", "0s", private).from(nas).via(source))
	}
	f := func(want, address, name string, from ...string) {
		t.Helper()
		e := Exporter{Address: netip.MustParseAddr(address), Name: name}
		for _, p := range from {
			e.From = append(e.From, prefix(p))
		}
		if got := table.nases[table.RouterOf(e, start).ref].name; got != want {
			t.Errorf("%+v: got %q, want %q", e, got, want)
		}
	}
	f("192.0.2.1", "192.0.2.1", "")
	f("bng3", "192.0.2.3", "")
	f("BNG2", "192.0.2.9", "bng2", "192.0.2.9")
	f("192.0.2.1", "192.0.2.9", "north", "192.0.2.9", "192.0.2.1")
	f("192.0.2.1", "192.0.2.1", "all", "192.0.2.0/24")
	f("bng3", "192.0.2.2", "south", "192.0.2.2/31")
	f("", "192.0.2.9", "all", "192.0.2.0/24")
	f("", "192.0.2.1", "one realm", "192.0.2.1", "192.0.2.3")
	f("", proxy, "")
	f("192.0.2.1", "192.0.2.1", "with the proxy", "192.0.2.1", proxy)
}

func TestSilentNASes(t *testing.T) {
	table := tableOf(t, online("anna", "0s", "2h", home), onBNG2(online("ben", "0s", "30m", elsewhere)...)...)
	table.Apply(sent(Start, "carl", "0s", "0s", private).from("without updates"))
	f := func(when string, want ...string) {
		t.Helper()
		if got := table.SilentNASes(at(when)); !slices.Equal(got, want) {
			t.Errorf("at %s: got %q, want %q", when, got, want)
		}
	}
	f("55m")
	f("2h", "bng2")
	table.Apply(onBNG2(sent(Stop, "ben", "0s", "35m", elsewhere))...)
	f("2h")
}
