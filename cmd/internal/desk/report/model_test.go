package report

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

const (
	modelTime = 4 * time.Hour // of sessions and traffic
	modelLate = time.Hour     // the greatest delay of a record
	modelPoll = 5 * time.Minute
)

// offence is a bot's finding, with a kind, a case and a C2 server of its own.
type offence struct {
	tenure
	score.Part
	flows []time.Duration
	// What people and feeds say now.
	isHarmless, isDelisted, isDismissed bool
}

// sighting is a flow of an offence, as the collector has attributed it.
type sighting struct {
	*offence
	host string
	sent flow.Evidence
}

// model is an ISP whose accounting is late, and whose desk and feeds change their minds. It has the real
// table and state machine. Its times count from poolBegin.
type model struct {
	*rand.Rand
	t     *testing.T
	seed  uint64
	keys  *keyring
	namer pseudonym.Namer
	now   time.Duration

	records  []arrival[subscribers.Update]
	offences []*offence
	table    *subscribers.Store
	seen     []sighting
	joiner   joiner
	accused  map[notice.Subject]bool // whom the list has had
	state    notice.State
	open     map[string]string // the receiver's tickets: a name or an address, by incident
	ids      map[string]bool
	reasons  map[notice.Reason]int
}

func (m *model) within(most time.Duration) time.Duration {
	return time.Duration(m.Int64N(int64(most/time.Second))) * time.Second
}

// plan lets four lines take turns on three addresses.
func (m *model) plan() {
	hasUpdates := m.IntN(2) == 0
	if !hasUpdates { // and it has shown that for hours, so that names are assumed
		m.account(tenure{name: "old", session: "old", address: netip.MustParseAddr("198.51.100.99"), from: -9 * time.Hour}, subscribers.Start, -9*time.Hour)
	}
	var sessions []tenure
	var addressFree, lineFree [4]time.Duration
	for now := time.Minute; now < modelTime; now += m.within(10 * time.Minute) {
		a, line := m.IntN(3), m.IntN(4)
		if now < addressFree[a] || now < lineFree[line] {
			continue
		}
		s := tenure{name: fmt.Sprint("line", line), session: fmt.Sprint(len(sessions)), from: now}
		s.address = netip.AddrFrom4([4]byte{198, 51, 100, byte(a + 1)})
		s.until = min(now+10*time.Minute+m.within(time.Hour), modelTime+10*time.Minute)
		addressFree[a] = s.until + time.Minute
		lineFree[line] = s.until + time.Minute
		sessions = append(sessions, s)
		m.account(s, subscribers.Start, s.from)
		for at := s.from + 10*time.Minute; hasUpdates && at < s.until; at += 10 * time.Minute {
			m.account(s, subscribers.Interim, at)
		}
		m.account(s, subscribers.Stop, s.until)
	}
	slices.SortStableFunc(m.records, func(a, b arrival[subscribers.Update]) int { return cmp.Compare(a.at, b.at) })
	for i := range 6 {
		o := &offence{tenure: sessions[m.IntN(len(sessions))]}
		o.Part = score.Part{Kind: fmt.Sprint("kind", i), Weight: 85, Case: uint32(i + 1)}
		o.Server = m.keys.name(flow.AddrFrom(netip.AddrFrom4([4]byte{203, 0, 113, byte(i)})))
		for range 1 + m.IntN(3) {
			o.flows = append(o.flows, o.from+time.Minute+m.within(o.until-o.from-2*time.Minute))
		}
		slices.Sort(o.flows)
		m.offences = append(m.offences, o)
	}
}

// account sends a record, half of them late. Its Acct-Delay-Time says so.
func (m *model) account(s tenure, kind subscribers.Kind, at time.Duration) {
	u := subscribers.Update{Kind: kind, Name: s.name, Session: s.session, NAS: "bng", Time: poolBegin.Add(at), Elapsed: at - s.from}
	u.Prefixes = []netip.Prefix{netip.PrefixFrom(s.address, 32)}
	if m.IntN(2) == 0 {
		at += m.within(modelLate)
	}
	m.records = append(m.records, arrival[subscribers.Update]{at, u})
}

// pass lets the time between two polls go by.
func (m *model) pass() {
	m.now += modelPoll
	m.table.Apply(takeArrived(&m.records, m.now)...)
	for _, o := range m.offences {
		for ; len(o.flows) > 0 && o.flows[0] <= m.now; o.flows = o.flows[1:] {
			m.collect(o, poolBegin.Add(o.flows[0]))
		}
	}
	o := m.offences[m.IntN(len(m.offences))]
	switch m.IntN(12) {
	case 0:
		o.isHarmless = !o.isHarmless
	case 1:
		o.isDelisted = !o.isDelisted
	case 2:
		o.isDismissed = !o.isDismissed
	}
}

func (m *model) collect(o *offence, at time.Time) {
	host := flow.AddrFrom(o.address)
	sent := flow.Evidence{Time: at, Proto: 6, SrcPort: 2100, DstPort: 23}
	if subscriber, ok := m.table.Identify(&host, at.UnixMilli(), at.UnixMilli()); ok && subscriber != flow.Ambiguous {
		sent.Public = m.keys.name(host)
		host = subscriber
	}
	m.seen = append(m.seen, sighting{o, m.keys.name(host), sent})
}

func (m *model) pseudonym(line string) string { return m.keys.name(m.namer.Subscriber(line)) }

// counts reports whether an offence counts against a line.
func (o *offence) counts(line string) bool {
	isExcused := o.isDismissed && line == o.name
	return !o.isHarmless && !o.isDelisted && !isExcused
}

// view returns what the detector says, and the flows on its list.
func (m *model) view() (v notice.View, listed []sighting) {
	now := poolBegin.Add(m.now)
	v = notice.View{
		Now: now, Slice: modelPoll, Holders: holders{m.keys, m.table.Table, now}, Hosts: map[string]notice.Host{},
		Harmless: map[uint32]bool{},
	}
	for _, s := range slices.Backward(m.seen) {
		isNewer := func(other sighting) bool { return other.offence == s.offence && other.host == s.host }
		if s.isHarmless || s.isDelisted || slices.ContainsFunc(listed, isNewer) {
			continue
		}
		listed = append(listed, s)
		p := s.Part
		p.Time, p.Flow = s.sent.Time, &s.sent
		v.Hosts[s.host] = notice.Host{Score: 85, Findings: append(v.Hosts[s.host].Findings, p)}
	}
	var ended []api.Ending
	v.Hosts, ended = m.joiner.attribute(m.keys, m.table.Table, now, v.Hosts)
	v.Ended = m.keys.endings(ended)
	for name, h := range v.Hosts {
		for _, p := range h.Findings {
			m.accused[notice.Subject{Pseudonym: name, Kind: p.Kind}] = true
		}
	}
	for _, o := range m.offences {
		v.Harmless[o.Case] = o.isHarmless
		for subject := range m.accused {
			if o.isDelisted && subject.Kind == o.Kind {
				v.Ended[subject] = notice.Ending{By: notice.ByFeed}
			}
		}
		if o.isDismissed {
			v.Ended[notice.Subject{Pseudonym: m.pseudonym(o.name), Kind: o.Kind}] = notice.Ending{By: notice.ByDismissal}
		}
	}
	return v, listed
}

// poll steps the state. Now and then the service crashes before it has saved the step, and starts again.
func (m *model) poll(v notice.View) []notice.Event {
	rules := notice.Rules{RemindAfter: 20 * time.Minute, QuietAfter: poolDay, ForgetAfter: poolDay, MaxPerHour: 1000}
	if crashes := m.IntN(8) == 0; !crashes {
		return m.state.Step(v, rules).Events
	}
	saved, err := json.Marshal(m.state)
	lost := m.state.Step(v, rules).Events
	m.state = notice.State{}
	if err := cmp.Or(err, json.Unmarshal(saved, &m.state)); err != nil {
		m.t.Fatalf("seed %d: %v", m.seed, err)
	}
	events := m.state.Step(v, rules).Events
	if !slices.EqualFunc(lost, events, func(a, b notice.Event) bool { return a.ID == b.ID }) {
		m.t.Fatalf("seed %d at %s: got %+v, and after a crash %+v", m.seed, m.now, lost, events)
	}
	return events
}

// receive keeps tickets as the manual tells a receiver to.
func (m *model) receive(e notice.Event) {
	revealed, err := m.keys.reveal([]queued{{Event: e}})
	if err != nil {
		m.t.Fatal(err)
	}
	customer := cmp.Or(revealed[0].Subscriber, xarf.Name(revealed[0].Host))
	before, isOpen := m.open[e.Incident]
	opens := e.ID == e.Incident
	changesCustomer := isOpen && before != customer && e.Reason != notice.Named
	if m.ids[e.ID] || isOpen == opens || changesCustomer {
		m.t.Fatalf("seed %d at %s: got %+v for %s, with the tickets %v", m.seed, m.now, e, customer, m.open)
	}
	m.ids[e.ID] = true
	m.reasons[e.Reason]++
	m.open[e.Incident] = customer
	if !e.Type.Accuses() {
		delete(m.open, e.Incident)
	}
}

// check wants one ticket for each line that a listed flow is proven of, and none for a line that the table
// has for no flow.
func (m *model) check(listed []sighting) {
	tickets := map[string]int{}
	for _, customer := range m.open {
		tickets[customer]++
	}
	holderOf := func(s sighting) subscribers.Attribution { return m.table.AttributeAddress(s.address, s.sent.Time) }
	for i := range 4 {
		line := fmt.Sprint("line", i)
		mayHave := slices.ContainsFunc(m.seen, func(s sighting) bool { return s.counts(line) && holderOf(s).Name == line })
		mustHave := slices.ContainsFunc(listed, func(s sighting) bool {
			h := holderOf(s)
			isAnothersFinding := s.sent.Public != "" && s.host != m.pseudonym(line)
			return s.counts(line) && h.Name == line && h.Proof == flow.Proven && !isAnothersFinding
		})
		if got := tickets[line]; got > 1 || got == 1 && !mayHave || got == 0 && mustHave {
			m.t.Fatalf("seed %d at %s: %s has %d tickets; it may have one: %t, and must: %t", m.seed, m.now, line, got, mayHave, mustHave)
		}
	}
}

func (m *model) run() {
	var err error
	if m.table, err = subscribers.Open("", m.keys.Keys, 1, func() time.Time { return poolBegin.Add(m.now) }); err != nil {
		m.t.Fatal(err)
	}
	defer m.table.Close()
	for m.plan(); m.now < modelTime+modelLate+3*modelPoll; {
		m.pass()
		v, listed := m.view()
		for _, e := range m.poll(v) {
			m.receive(e)
		}
		m.check(listed)
	}
	// All records have arrived, so the table knows the truth.
	guilty := map[string]bool{}
	for _, o := range m.offences {
		if o.counts(o.name) {
			guilty[o.name] = true
		}
	}
	if got, want := slices.Sorted(maps.Values(m.open)), slices.Sorted(maps.Keys(guilty)); !slices.Equal(got, want) {
		m.t.Fatalf("seed %d: got the open tickets %q, want %q", m.seed, got, want)
	}
}

// Holders, feeds, verdicts and dismissals change, and the service restarts. The receiver's open tickets
// are those that the evidence and the table justify.
func TestTicketsAreJustified(t *testing.T) {
	keys, err := pseudonym.NewKeys(rand.NewChaCha8([32]byte{1}), "test", 64)
	if err != nil {
		t.Fatal(err)
	}
	ring, err := newKeyring(keys)
	if err != nil {
		t.Fatal(err)
	}
	reasons := map[notice.Reason]int{}
	for seed := range uint64(peer.Size(1000, 50)) {
		m := model{
			Rand: rand.New(rand.NewPCG(seed, 61)), t: t, seed: seed, keys: ring,
			namer: ring.Namer(), open: map[string]string{}, ids: map[string]bool{}, accused: map[notice.Subject]bool{}, reasons: reasons,
		}
		m.run()
	}
	t.Logf("events by reason: %v", reasons)
	for _, why := range []notice.Reason{notice.ByAttribution, notice.Merged, notice.Named, notice.ByFeed, notice.ByVerdict, notice.ByDismissal} {
		if reasons[why] == 0 {
			t.Errorf("no event has the reason %s", why)
		}
	}
}
