package report

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

const (
	worldTime = 5 * time.Hour // of traffic
	worldTail = 7 * time.Hour // in which the last proof is awaited
	burstSize = 12            // contacts of a bot, ten seconds apart; half of them are a finding
)

// world is a small ISP whose accounting is unreliable. Its times count from poolBegin.
type world struct {
	*rand.Rand
	truth   []tenure
	records []arrival[subscribers.Update]
	bursts  []burst

	lost, late, doubled float64
	interval            time.Duration    // of the updates, 0 for none
	behind              [2]time.Duration // the clocks of the two routers
	outage, outageEnd   time.Duration    // of the collector's accounting
}

// burst is the traffic of a bot. Each has a kind of finding of its own.
type burst struct {
	tenure
	begin time.Duration
	kind  string
}

func (w *world) within(most time.Duration) time.Duration {
	return time.Duration(w.Int64N(int64(most/time.Second))) * time.Second
}

func newWorld(seed uint64) *world {
	w := &world{Rand: rand.New(rand.NewPCG(seed, 60))}
	w.lost, w.late, w.doubled = w.Float64()/3, w.Float64()/3, w.Float64()/3
	w.interval = []time.Duration{0, 5 * time.Minute, 15 * time.Minute}[w.IntN(3)]
	w.outage = w.within(worldTime)
	w.outageEnd = w.outage + w.within(time.Hour)
	for router := range w.behind {
		w.behind[router] = []time.Duration{0, 0, time.Hour, -time.Hour, 7 * time.Minute}[w.IntN(5)]
		// A clock that is ahead cannot be told from a late record until one record is on time.
		w.records = append(w.records, arrival[subscribers.Update]{0, w.stamp(subscribers.Update{Kind: subscribers.Restart}, router, 0, 0)})
	}
	var addressFree, lineFree [4]time.Duration
	for now := time.Minute; now < worldTime; now += w.within(10 * time.Minute) {
		a, line := w.IntN(len(addressFree)), w.IntN(len(lineFree))
		if now < addressFree[a] || now < lineFree[line] {
			continue
		}
		s := tenure{name: fmt.Sprint("line", line), session: fmt.Sprint(len(w.truth)), from: now}
		s.address = netip.AddrFrom4([4]byte{[]byte{100, 198}[a%2], 64, 0, byte(a + 1)}) // private and public
		lineFree[line] = now + 5*time.Minute + w.within(2*time.Hour)
		s.until = lineFree[line]
		if givesBack := w.IntN(4) == 0; givesBack {
			s.until = now + 4*time.Minute + w.within(s.until-now-4*time.Minute)
		}
		addressFree[a] = s.until
		w.truth = append(w.truth, s)
		w.account(s, line, lineFree[line])
	}
	for _, kind := range []string{"scan", "spam", "flood"} {
		s := w.truth[w.IntN(len(w.truth))]
		w.bursts = append(w.bursts, burst{s, s.from + 30*time.Second + w.within(s.until-s.from-3*time.Minute), kind})
	}
	slices.SortStableFunc(w.records, func(a, b arrival[subscribers.Update]) int { return cmp.Compare(a.at, b.at) })
	return w
}

// account sends the records of a dual-stack session. It may fail over to the other router without a Stop.
func (w *world) account(s tenure, line int, end time.Duration) {
	first, failover := w.IntN(2), s.from+w.within(4*(end-s.from))
	send := func(kind subscribers.Kind, at time.Duration) {
		u := subscribers.Update{Kind: kind, Name: s.name, Session: s.session, Elapsed: at - s.from}
		u.Prefixes = []netip.Prefix{netip.MustParsePrefix(fmt.Sprintf("2001:db8:%d::/56", line))}
		if at <= s.until {
			u.Prefixes = append(u.Prefixes, netip.PrefixFrom(s.address, 32))
		}
		router := first
		if at > failover {
			router = 1 - first
		}
		w.deliver(u, router, at)
		if w.Float64() < w.doubled {
			w.deliver(u, router, at)
		}
	}
	send(subscribers.Start, s.from)
	for at := s.from + w.interval; w.interval > 0 && at < end; at += w.interval {
		send(subscribers.Interim, at)
	}
	send(subscribers.Stop, end)
}

// deliver loses or delays a record. Its delay is not stated.
func (w *world) deliver(u subscribers.Update, router int, at time.Duration) {
	arrives := at
	if w.Float64() < w.late {
		arrives += w.within(poolLatest)
	}
	isLost := w.Float64() < w.lost || w.outage <= arrives && arrives < w.outageEnd
	if !isLost {
		w.records = append(w.records, arrival[subscribers.Update]{arrives, w.stamp(u, router, at, arrives)})
	}
}

func (w *world) stamp(u subscribers.Update, router int, at, arrives time.Duration) subscribers.Update {
	u.NAS = fmt.Sprint("bng", router)
	u.Time, u.Reported = poolBegin.Add(arrives), poolBegin.Add(at-w.behind[router])
	return u
}

// holder returns the name that has an address at a time.
func (w *world) holder(a netip.Addr, at time.Duration) string {
	for _, s := range w.truth {
		if s.address == a && s.from <= at && at <= s.until {
			return s.name
		}
	}
	return ""
}

// behaviour is a kind of finding of a host.
type behaviour struct{ address, kind string }

// trial is the collector, the detector and the report service of a world.
type trial struct {
	*world
	t      *testing.T
	seed   uint64
	keys   *keyring
	store  *subscribers.Store
	now    time.Duration
	counts map[behaviour]int
	listed map[string]notice.Host
	joiner joiner
	state  notice.State
	// notices has the attribution of the first notice of each kind, "" for one without a name.
	notices map[string]string
}

func (x *trial) open(path string) {
	var err error
	if x.store != nil {
		err = x.store.Close()
	}
	if err == nil {
		x.store, err = subscribers.Open(path, x.keys.Keys, 1, func() time.Time { return poolBegin.Add(x.now) })
	}
	if err != nil {
		x.t.Fatal(err)
	}
}

// collect counts a contact of a burst for the host that the table has now.
func (x *trial) collect(b burst, at time.Duration) {
	host := flow.AddrFrom(b.address)
	sent := &flow.Evidence{Time: poolBegin.Add(at), Proto: 6, SrcPort: 2100, DstPort: 23}
	if subscriber, ok := x.store.Identify(&host, sent.Time.UnixMilli(), sent.Time.UnixMilli()); ok {
		sent.Public = x.keys.name(host)
		host = subscriber
	}
	found := behaviour{x.keys.name(host), b.kind}
	x.counts[found]++
	if host == flow.Ambiguous || x.counts[found] < burstSize/2 {
		return
	}
	parts := slices.DeleteFunc(x.listed[found.address].Findings, func(p score.Part) bool { return p.Kind == b.kind })
	parts = append(parts, score.Part{Kind: b.kind, Weight: 85, Time: sent.Time, Flow: sent})
	x.listed[found.address] = notice.Host{Score: 85, Findings: parts}
}

// poll wants every confirmed name of the last hour to be true, and notes the evidence that gets a notice.
func (x *trial) poll() {
	for _, s := range x.truth {
		for at := max(s.from-20*time.Minute, x.now-time.Hour); at < min(s.until+20*time.Minute, x.now); at += 3 * time.Minute {
			h := x.store.AttributeAddress(s.address, poolBegin.Add(at))
			truth := []string{x.holder(s.address, at-time.Second), x.holder(s.address, at+time.Second)} // times have whole seconds
			if h.Proof == flow.Proven && !slices.Contains(truth, h.Name) {
				x.t.Fatalf("seed %d at %s: %s is confirmed for %s at %s, want %q", x.seed, x.now, h.Name, s.address, at, truth)
			}
		}
	}
	h := holders{x.keys, x.store.Table, poolBegin.Add(x.now)}
	hosts, ended := x.joiner.attribute(x.keys, h.table, h.now, x.listed)
	v := notice.View{Now: h.now, Hosts: hosts, Ended: x.keys.endings(ended), Holders: h}
	x.state.Step(v, notice.Rules{RemindAfter: poolDay, QuietAfter: poolDay, ForgetAfter: poolDay, MaxPerHour: 100})
	for name, c := range x.state.Customers {
		for _, p := range notice.Findings(c.Evidence()) {
			if _, isKnown := x.notices[p.Kind]; !isKnown {
				x.notices[p.Kind] = x.attribution(h, name, p)
			}
		}
	}
}

func (x *trial) attribution(h holders, name string, p score.Part) string {
	a := x.keys.open(h.Seal(&notice.Event{Pseudonym: name, Findings: []score.Part{p}}, nil))
	i := slices.IndexFunc(x.bursts, func(b burst) bool { return b.kind == p.Kind })
	switch {
	case a.Name == "":
		return ""
	case a.Unconfirmed:
		return "unconfirmed"
	case a.Name != x.bursts[i].name:
		x.t.Errorf("seed %d at %s: a notice confirms %s, want %+v", x.seed, x.now, a.Name, x.bursts[i])
	}
	return "confirmed"
}

func (x *trial) run(path string) {
	const step = 10 * time.Second
	x.open(path)
	for records := x.records; x.now < worldTime+worldTail; x.now += step {
		if x.now-step < x.outageEnd && x.outageEnd <= x.now && path != "" {
			x.open(path)
		}
		for ; len(records) > 0 && records[0].at <= x.now; records = records[1:] {
			x.store.Apply(records[0].what)
		}
		for _, b := range x.bursts {
			if at := x.now - poolExport; b.begin <= at && at < b.begin+burstSize*step {
				x.collect(b, at)
			}
		}
		if x.now%(15*time.Minute) == 0 {
			x.poll()
		}
	}
	if err := x.store.Close(); err != nil {
		x.t.Fatal(err)
	}
}

// Records are lost, late, doubled or skewed, the collector restarts, sessions fail over and give their
// addresses back. No confirmed name is wrong, and each finding is evidence for a notice, as without accounting.
func TestProofAndNoLoss(t *testing.T) {
	keys, err := pseudonym.NewKeys(rand.NewChaCha8([32]byte{1}), "test", 64)
	if err != nil {
		t.Fatal(err)
	}
	ring, err := newKeyring(keys)
	if err != nil {
		t.Fatal(err)
	}
	dir, notices := t.TempDir(), map[string]int{}
	seeds := peer.Size(1000, 100)
	for seed := range uint64(seeds) {
		x := trial{
			world: newWorld(seed), t: t, seed: seed, keys: ring,
			counts: map[behaviour]int{}, listed: map[string]notice.Host{}, notices: map[string]string{},
		}
		var path string
		if restarts := seed%4 == 0; restarts { // the others only lose the records
			path = filepath.Join(dir, fmt.Sprint(seed))
		}
		x.run(path)
		for _, b := range x.bursts {
			attribution, sent := x.notices[b.kind]
			if !sent {
				t.Errorf("seed %d: no notice for %+v", seed, b)
			}
			notices[attribution]++
		}
	}
	t.Logf("notices by attribution: %v", notices)
	if notices["confirmed"] < seeds {
		t.Errorf("got %v, want a third or more confirmed", notices)
	}
}
