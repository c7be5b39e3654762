package all

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

const syn, ack, psh, fin = flow.TCPSyn, flow.TCPAck, flow.TCPPsh, flow.TCPFin

// network collects the contacts of customers, which are the hosts below 100,000, with outside hosts.
type network struct {
	contacts []flow.Contact
	slice    flow.Slice
	oldest   flow.Slice // of the window
	rate     uint32
	next     int // the newest outside host
	feeds    map[flow.Pseudonym][]wire.Seed
	exempt   map[string]wire.Rules
	verdicts finding.Verdicts
}

// subject is the customer that most tests look at.
const subject = 1

func newNetwork() *network {
	return &network{slice: 1000, rate: 1, next: 100_000, feeds: map[flow.Pseudonym][]wire.Seed{}}
}

func host(n int) flow.Host {
	h := flow.Host{Shard: flow.Shard(n)}
	binary.BigEndian.PutUint32(h.Pseudonym[:], uint32(n))
	return h
}

// outside returns a new outside host.
func (n *network) outside() int { n.next++; return n.next }

// An option changes a contact.
type option func(*flow.Contact)

// send adds one packet from a customer: a SYN if it is TCP. It is not answered.
func (n *network) send(from, to int, proto uint8, port uint16, options ...option) {
	c := flow.Contact{
		Local: host(from), Remote: host(to), Slice: n.slice, Proto: proto, Port: port, Rate: flow.RateOf(n.rate), Opened: true,
		Bits: flow.BitOut | flow.BitCustomer, Out: flow.Counters{Flows: 1, Packets: uint64(n.rate), Bytes: 44 * uint64(n.rate)},
		FirstMS: int64(n.slice) * 300_000, LastMS: int64(n.slice) * 300_000,
	}
	if proto == finding.TCP {
		c.Flags = syn
	}
	for _, o := range options {
		o(&c)
	}
	if c.Remote.Less(&c.Local) {
		c = c.Flip()
	}
	n.contacts = append(n.contacts, c)
}

// spread sends from the subject to so many new outside hosts.
func (n *network) spread(hosts int, proto uint8, port uint16, options ...option) {
	for range hosts {
		n.send(subject, n.outside(), proto, port, options...)
	}
}

// connected makes a contact so many connections of a size, of which only the customer's side is seen.
func connected(connections, bytes int) option {
	return func(c *flow.Contact) {
		c.Flags, c.Out = syn|ack|psh|fin, flow.Counters{Flows: uint32(connections), Packets: 8 * uint64(connections), Bytes: uint64(connections * bytes)}
	}
}

// replied adds the other direction.
func replied(c *flow.Contact) {
	c.Bits, c.In = c.Bits|flow.BitIn|flow.BitAnswered, flow.Counters{Flows: c.Out.Flows, Packets: c.Out.Packets}
}

// inbound makes the outside host the caller.
func inbound(c *flow.Contact) { c.Bits |= flow.BitServes }

// seeReplies shows that both directions are exported.
func (n *network) seeReplies() {
	n.send(99, n.outside(), finding.TCP, 443, connected(6, 5000), replied)
}

func (n *network) list(x int, entry wire.Seed) {
	entry.Host, entry.Feed = host(x), cmp.Or(entry.Feed, "feodo")
	n.feeds[entry.Host.Pseudonym] = append(n.feeds[entry.Host.Pseudonym], entry)
}

func (n *network) apply(t *testing.T) finding.Applied {
	t.Helper()
	g := graph.New(graph.DefaultConfig())
	bySlice := map[flow.Slice][]flow.Contact{}
	for _, c := range n.contacts {
		bySlice[c.Slice] = append(bySlice[c.Slice], c)
	}
	for _, s := range slices.Sorted(maps.Keys(bySlice)) { // access chains grow at the end of a slice
		g.Apply(1, bySlice[s])
		g.Expire(0)
	}
	g.Expire(n.oldest)
	w := finding.Window{Ring: &round.Ring{}, Slice: n.slice, Feeds: n.feeds, Exempt: n.exempt, Verdicts: n.verdicts, End: func(s flow.Slice) time.Time { return time.Unix(300*int64(s+1), 0) }}
	w.View, _, w.Activity = g.FreezeActivity(func(v *graph.View) []graph.Vertex {
		for _, entries := range n.feeds {
			if x, ok := v.Find(entries[0].Host); ok {
				w.Seeds = append(w.Seeds, x)
			}
		}
		slices.Sort(w.Seeds)
		w.ListedHosts = w.Seeds
		return w.Seeds
	})
	applied, err := finding.Apply(Rules, &w)
	if err != nil {
		t.Fatal(err)
	}
	return applied
}

// expect builds a network and compares the subject's findings, as "kind: text" and with "hint" before those
// that convict nobody.
func expect(t *testing.T, name string, build func(*network), want ...string) {
	t.Helper()
	n := newNetwork()
	build(n)
	var got []string
	for _, s := range n.apply(t).Subjects {
		for _, f := range s.Findings {
			text := f.Kind + ": " + f.Text
			if f.Weight < finding.Convicts {
				text = "hint " + text
			}
			if s.Host == host(subject) {
				got = append(got, text)
			}
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: got\n\t%s\nwant\n\t%s", name, strings.Join(got, "\n\t"), strings.Join(want, "\n\t"))
	}
}

// convicts reports whether the subject has a finding of a kind that convicts.
func (n *network) convicts(t *testing.T, kind string) bool {
	t.Helper()
	isConviction := func(f finding.Finding) bool { return f.Kind == kind && f.Weight >= finding.Convicts }
	return slices.ContainsFunc(n.apply(t).Subjects, func(s finding.Subject) bool {
		return s.Host == host(subject) && slices.ContainsFunc(s.Findings, isConviction)
	})
}

// However many ports are scanned, a person gets a dozen cases. The largest keep their own.
func TestFolding(t *testing.T) {
	n := newNetwork()
	for customer := range 60 {
		port := uint16(100 + max(customer, 30)) // 31 scan the first one
		for range 40 {
			n.send(customer, n.outside(), finding.TCP, port)
		}
	}
	applied, folded := n.apply(t), 0
	var got []string
	for _, g := range applied.Groups {
		got = append(got, fmt.Sprint(len(g.Members), " ", g.Key))
	}
	for _, s := range applied.Subjects {
		if f := s.Findings[0]; f.Folded && f.Key != finding.Others {
			folded++
		}
	}
	if len(got) != 12 || got[0] != "31 TCP 130" || got[1] != "19 "+finding.Others || folded != 19 || len(applied.Subjects) != 60 {
		t.Errorf("got cases %q, and %d of %d hosts folded", got, folded, len(applied.Subjects))
	}
}

func TestExempt(t *testing.T) {
	expect(t, "a relay that scans", func(n *network) {
		n.exempt = map[string]wire.Rules{"pop-1": {Exempt: map[string][]wire.Host{"spam": {{Host: host(subject)}}, "scan": {{Host: host(2)}}}}}
		n.spread(100, finding.TCP, 25)
		n.spread(100, finding.TCP, 23)
	}, "scan: tried 100 addresses on TCP 23 that did not answer")
}

// An outside host is judged only where nobody knows who is a customer.
func TestOutsideHosts(t *testing.T) {
	outside := func(c *flow.Contact) { c.Bits &^= flow.BitCustomer }
	expect(t, "with prefixes", func(n *network) { n.seeReplies(); n.spread(100, finding.TCP, 23, outside) })
	expect(t, "without", func(n *network) { n.spread(100, finding.TCP, 23, outside) }, "scan: tried 100 addresses on TCP 23 that did not answer")
}

func TestTimeOfFinding(t *testing.T) {
	n := newNetwork()
	n.spread(100, finding.TCP, 23)
	n.slice += 10
	n.spread(1, finding.TCP, 443, connected(1, 5000))
	if f := n.apply(t).Subjects[0].Findings[0]; f.Count != 100 || f.Last != time.Unix(300*1001, 0) {
		t.Errorf("got %+v, want 100 at the end of slice 1000", f)
	}
}
