package seeds

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// monday is when the stories of these tests begin.
var monday = time.Date(2026, time.March, 2, 0, 0, 0, 0, time.UTC)

// isp is a collector's seeds with a table of subscribers, a log and a clock.
type isp struct {
	*Known
	t     *testing.T
	log   *memlog.Log
	p     *pseudonym.Permuter
	table *subscribers.Table
	now   time.Time
}

func newISP(t *testing.T) *isp {
	x := &isp{t: t, log: memlog.New(), p: permuter(t, 1), table: subscribers.New(pseudonym.Namer{}, 64), now: monday}
	x.restart()
	return x
}

func (x *isp) restart() {
	x.Known = NewKnown(x.log, "pop-1")
	x.UseSubscribers(Subscribers{Table: x.table, Window: day, Now: func() time.Time { return x.now }})
}

// at sets the clock to so many hours after monday.
func (x *isp) at(hours int) { x.now = monday.Add(time.Duration(hours) * time.Hour) }

// account applies an accounting record of now.
func (x *isp) account(kind subscribers.Kind, name, prefix string) {
	held := []netip.Prefix{prefixes(x.t, prefix)[0].Prefix}
	x.table.Apply(subscribers.Update{Kind: kind, Name: name, Session: name + prefix, NAS: "bng", Prefixes: held, Time: x.now})
}

// flush shows the traffic of a subscriber on an address.
func (x *isp) flush(name, address string) {
	w, done := x.Watch(x.p)
	defer done()
	subscriber, a := pseudonym.Namer{}.Subscriber(name), flow.AddrFrom(netip.MustParseAddr(address))
	w.Holds(&subscriber, &a)
	w.Name(new(flow.Host), &a) // as evidence
	w.Name(new(flow.Host), &subscriber)
}

func (x *isp) useRules(text string) {
	x.t.Helper()
	if err := x.UseRules(x.t.Context(), harmless(x.t, text), x.p); err != nil {
		x.t.Fatal(err)
	}
}

func (x *isp) useFeed(role wire.Role, text string) {
	x.t.Helper()
	path := filepath.Join(x.t.TempDir(), "feed")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		x.t.Fatal(err)
	}
	loaded := Loader{Now: x.now, Warn: func(err error) { x.t.Error(err) }}.Load(Feeds{"feed": {Path: path, Role: role}})
	if loaded.Err != nil {
		x.t.Fatal(loaded.Err)
	}
	if err := x.UseFeeds(x.t.Context(), loaded, x.p); err != nil {
		x.t.Fatal(err)
	}
}

// told ends a slice, and returns the newest message under a key.
func (x *isp) told(key string) wire.Control {
	x.t.Helper()
	if err := x.Tell(x.t.Context()); err != nil {
		x.t.Fatal(err)
	}
	last, err := x.log.Last(x.t.Context(), key)
	if err != nil {
		x.t.Fatal(err)
	}
	c, err := wire.ReadControl(last.Message)
	if err != nil {
		x.t.Fatal(err)
	}
	return c
}

// nameOf returns the name of a host that is one of the subscribers in these tests, else "".
func (x *isp) nameOf(h flow.Host) string {
	for _, name := range []string{"alice", "bob", "carol"} {
		if h == x.p.Host(pseudonym.Namer{}.Subscriber(name)) {
			return name
		}
	}
	return ""
}

// wantRules checks the subscribers in the rules, each as KIND:NAME.
func (x *isp) wantRules(when string, want ...string) {
	x.t.Helper()
	rules := x.told(wire.RulesKey("pop-1")).(wire.Rules)
	var got []string
	add := func(kind string, hosts []wire.Host) {
		for _, h := range hosts {
			if name := x.nameOf(h.Host); name != "" {
				got = append(got, kind+":"+name)
			}
		}
	}
	add("own", rules.Infrastructure)
	for kind, hosts := range rules.Exempt {
		add(kind, hosts)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		x.t.Errorf("%s: got %q, want %q", when, got, want)
	}
}

// wantListed checks the subscribers among the seeds.
func (x *isp) wantListed(when string, want ...string) {
	x.t.Helper()
	var got []string
	for _, s := range x.told(wire.SeedsKey("pop-1")).(wire.Seeds).Hosts {
		if name := x.nameOf(s.Host); name != "" {
			got = append(got, name)
		}
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		x.t.Errorf("%s: got %q listed, want %q", when, got, want)
	}
	w, done := x.Watch(x.p)
	defer done()
	if alice := (pseudonym.Namer{}).Subscriber("alice"); w.Lists(&alice) != slices.Contains(want, "alice") {
		x.t.Errorf("%s: a flush takes alice for listed: %t", when, w.Lists(&alice))
	}
}

// A name needs no table and no traffic, and is exempt by both pseudonyms after a key rotation.
func TestExemptByName(t *testing.T) {
	x := newISP(t)
	x.UseSubscribers(Subscribers{})
	x.useRules("exempt: {spam: [subscriber:alice, 192.0.2.25], scan: [subscriber:bob, '::/0']}")
	x.flush("carol", "192.0.2.1")
	x.wantRules("at first", "scan:bob", "spam:alice")

	if err := x.UseRules(t.Context(), harmless(t, "exempt: {spam: [subscriber:alice], scan: ['::/0']}"), permuter(t, 2), x.p); err != nil {
		t.Fatal(err)
	}
	x.wantRules("by the former key", "spam:alice")
	x.p = permuter(t, 2)
	x.wantRules("by the new key", "spam:alice")
}

func TestRulesFollowSubscribers(t *testing.T) {
	const rules = "{infrastructure: [192.0.2.53], exempt: {spam: [192.0.2.25, 2001:db8:5:7::25], scan: [192.0.2.16/28, 10.0.0.0/8]}}"
	x := newISP(t)
	x.useRules(rules)
	x.account(subscribers.Start, "alice", "192.0.2.25")
	x.account(subscribers.Start, "bob", "192.0.2.53")
	x.account(subscribers.Start, "carol", "192.0.2.99")
	x.wantRules("without traffic")
	x.flush("alice", "192.0.2.25")
	x.flush("bob", "192.0.2.53")
	x.flush("carol", "192.0.2.99")
	x.wantRules("with traffic", "own:bob", "scan:alice", "spam:alice")

	x.at(2)
	x.account(subscribers.Stop, "alice", "192.0.2.25")
	x.account(subscribers.Start, "alice", "192.0.2.100")
	x.at(20)
	x.flush("alice", "192.0.2.100")
	x.wantRules("while the window has the relay's traffic", "own:bob", "scan:alice", "spam:alice")
	x.restart()
	x.useRules(rules)
	x.wantRules("after a restart", "own:bob", "scan:alice", "spam:alice")
	x.useRules("exempt: {scan: [192.0.2.16/28], flood: [192.0.2.99]}")
	x.wantRules("after a reload with other rules", "flood:carol", "scan:alice")

	x.useRules(rules)
	x.at(28)
	x.wantRules("a window later", "own:bob")
	x.restart()
	x.useRules(rules)
	x.wantRules("and after a restart", "own:bob")

	x.account(subscribers.Start, "carol", "2001:db8:5::/56")
	x.flush("carol", "2001:db8:5:8::1")
	x.wantRules("beside an exempt IPv6 host", "own:bob")
	x.flush("carol", "2001:db8:5:7::")
	x.flush("alice", "10.1.2.3")
	x.wantRules("on it, and in a large prefix", "own:bob", "scan:alice", "spam:carol")
}

// Too many subscribers make no message that the log refuses, and those seen last are exempt.
func TestTooManyTenants(t *testing.T) {
	if testing.Short() {
		t.Skip("exempts more subscribers than the log holds")
	}
	x := newISP(t)
	if err := x.UseRules(t.Context(), harmless(t, "exempt: {scan: [10.0.0.0/8]}"), x.p, permuter(t, 2)); err != nil {
		t.Fatal(err)
	}
	for i := range maxExempt {
		x.flush(fmt.Sprint(i), fmt.Sprintf("10.1.%d.%d", i>>8, i&255))
	}
	x.at(1)
	x.flush("alice", "10.0.0.2")
	x.wantRules("in a crowd", "scan:alice")
	if !x.TooManyExempt() {
		t.Error("no warning")
	}
}

func TestEntriesListTheHolderOfTheirTime(t *testing.T) {
	cowrie := func(at string) string {
		return `{"eventid":"cowrie.login.failed","src_ip":"192.0.2.7","session":"a1","timestamp":"` + at + `"}` + "\n"
	}
	role := wire.Role("") // with the role infected, events are the rows of a report
	f := func(name, feed string, want ...string) {
		t.Run(name, func(t *testing.T) {
			x := newISP(t)
			x.at(1)
			x.account(subscribers.Start, "alice", "192.0.2.7")
			x.account(subscribers.Start, "carol", "192.0.2.8")
			x.account(subscribers.Start, "carol", "2001:db8:5::/56")
			x.at(30)
			x.account(subscribers.Stop, "alice", "192.0.2.7")
			x.account(subscribers.Start, "bob", "192.0.2.7")
			x.at(40)
			x.useFeed(role, feed)
			x.flush("bob", "192.0.2.7")
			x.wantListed("at first", want...)
			x.restart()
			x.useFeed(role, feed)
			x.wantListed("after a restart", want...)
			x.useFeed(wire.Infected, "198.51.100.1\n")
			x.wantListed("without the entry")
		})
	}
	f("earlier holder", cowrie("2026-03-02T12:00:00Z"), "alice")
	f("present holder", cowrie("2026-03-03T12:00:00Z"), "bob")
	f("at the change", cowrie("2026-03-03T06:00:30Z"))
	f("before any lease", cowrie("2026-03-01T12:00:00Z"))
	role = wire.Infected
	f("a day with two holders", "ip,first_seen\n192.0.2.7,2026-03-03\n")
	f("a day with one holder", "ip,first_seen\n192.0.2.8,2026-03-03\n", "carol")
	f("no time, two holders", "192.0.2.7\n")
	f("no time, one holder", "192.0.2.8\n", "carol")
	f("network", "192.0.2.0/24\n", "carol")
	f("within a delegated prefix", "2001:db8:5:7::1\n", "carol")
}

// The list follows accounting that comes after the entry.
func TestEntriesFollowTheAccounting(t *testing.T) {
	x := newISP(t)
	x.useFeed(wire.C2, "192.0.2.7\n")
	x.wantListed("without accounting")
	x.account(subscribers.Start, "alice", "192.0.2.7")
	x.wantListed("with one holder", "alice")
	if recalled, err := x.Recall(t.Context(), x.p); err != nil || len(recalled.Lists["feed"]) != 1 {
		t.Errorf("recalled %+v, %v, want only the address", recalled.Lists, err)
	}
	x.at(5)
	x.account(subscribers.Start, "bob", "192.0.2.7")
	x.wantListed("with a second holder")
}

// The table forgets leases after a day, and a feed may keep an entry for longer.
func TestForgottenHolderAccusesNobody(t *testing.T) {
	x := newISP(t)
	store, err := subscribers.Open("", testKeys(t), 1, func() time.Time { return x.now })
	if err != nil {
		t.Fatal(err)
	}
	x.table = store.Table
	x.UseSubscribers(Subscribers{Table: x.table, Now: time.Now})
	x.useFeed(wire.Infected, "192.0.2.7\n")
	listed := func(want int) {
		t.Helper()
		if seeds := x.told(wire.SeedsKey("pop-1")).(wire.Seeds).Hosts; len(seeds) != want {
			t.Errorf("at %v: got %d seeds, want %d with that of the address", x.now, len(seeds), want)
		}
	}
	x.account(subscribers.Start, "alice", "192.0.2.7")
	listed(2)
	x.at(1)
	x.account(subscribers.Stop, "alice", "192.0.2.7")
	x.at(48)
	if err := store.Sync(); err != nil {
		t.Fatal(err)
	}
	listed(1)
	x.account(subscribers.Start, "bob", "192.0.2.7")
	x.useFeed(wire.Infected, "192.0.2.7\n")
	listed(1)

	x.useFeed(wire.Infected, "192.0.2.8\n")
	x.useFeed(wire.Infected, "192.0.2.7\n") // a new entry
	listed(2)
}

func testKeys(t *testing.T) *pseudonym.Keys {
	t.Helper()
	f, err := pseudonym.CreateKeyFile(filepath.Join(t.TempDir(), "keys"), "default", 64)
	if err != nil {
		t.Fatal(err)
	}
	return f.Keys
}

// After a lost Stop and a lost Start, the table has the former holder for the time of an entry.
func TestEntriesAwaitAnInterimUpdate(t *testing.T) {
	x := newISP(t)
	x.account(subscribers.Start, "alice", "192.0.2.7")
	for hour := 1; hour <= 3; hour++ {
		x.at(hour)
		x.account(subscribers.Interim, "alice", "192.0.2.7")
	}
	x.useFeed("", "ip,timestamp\n192.0.2.7,2026-03-02T03:30:00Z\n")
	x.wantListed("before the next update")
	x.at(4)
	x.account(subscribers.Interim, "alice", "192.0.2.7")
	x.wantListed("after it", "alice")
}

// A subscriber's bytes are those of a multicast address, which lists of bogons have.
func TestNoNetworkHasSubscribers(t *testing.T) {
	x := newISP(t)
	lists := Lists{"bogons": {{Prefix: netip.MustParsePrefix("8000::/1")}}}
	if err := x.UseFeeds(t.Context(), Loaded{Lists: lists}, x.p); err != nil {
		t.Fatal(err)
	}
	x.flush("alice", "192.0.2.7")
	x.wantListed("with traffic")
	alice := pseudonym.Namer{}.Subscriber("alice")
	if index := NewIndex(lists, 64); index.Lists(&alice) || len(index.Seeds(flow.Host{}, alice)) > 0 {
		t.Error("the index lists a subscriber")
	}
}

// BenchmarkHolds notes subscribers on addresses that no rule has.
func BenchmarkHolds(b *testing.B) {
	p, err := pseudonym.NewPermuter([16]byte{1}, [16]byte{2}, 3, 64)
	if err != nil {
		b.Fatal(err)
	}
	relays := Exempt{}
	relays.add("spam", netip.MustParsePrefix("10.200.0.0/28"))
	for name, exempt := range map[string]Exempt{"none": nil, "relays": relays} {
		b.Run(name, func(b *testing.B) {
			k := NewKnown(memlog.New(), "pop-1")
			k.UseSubscribers(Subscribers{Table: subscribers.New(pseudonym.Namer{}, 64), Now: time.Now})
			if err := k.UseRules(b.Context(), Harmless{Exempt: exempt}, p); err != nil {
				b.Fatal(err)
			}
			w, done := k.Watch(p)
			defer done()
			subscriber, a := pseudonym.Namer{}.Subscriber("alice"), flow.AddrFrom(netip.MustParseAddr("10.0.0.0"))
			for b.Loop() {
				a[14]++
				w.Holds(&subscriber, &a)
			}
		})
	}
}
