package league

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/blind"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// recorder keeps all that leaves each member, before it is encrypted.
type recorder struct {
	mu   sync.Mutex
	sent map[string][]byte
	keys map[string]*blind.Key
}

func (r *recorder) add(from string, b []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sent[from] = append(r.sent[from], b...)
}

// watch records what others ask a member, and what it answers.
func (r *recorder) watch(self string, n node) node {
	return wrap(n, func(from identity.ID, q question, body []byte, answer reply) reply {
		r.add(from.Name, body)
		if o, ok := n.(*Operator); ok && q == askRaise && answer.state == here {
			r.mu.Lock()
			r.keys[self] = cmp.Or(r.keys[self], o.key())
			r.mu.Unlock()
		}
		tell := answer.tell
		if tell == nil {
			return answer
		}
		return reply{answer.state, func(w io.Writer) error {
			var b bytes.Buffer
			defer func() { r.add(self, b.Bytes()) }()
			return tell(io.MultiWriter(&b, w))
		}}
	})
}

// Three operators find a botnet that none of them sees, and each hears of its own customers only.
// Nothing that leaves any of them has an address or a pseudonym of a customer, a hash of these, or
// the joint names that they would have.
func TestRound(t *testing.T) {
	peer.Slow(t, "takes a round")
	l := newLeague(t, 3, time.Minute)
	r := &recorder{sent: map[string][]byte{}, keys: map[string]*blind.Key{}}
	outcomes := l.run(func(i int, n node) node { return r.watch(l.configs[i].Identity.Name, n) })
	for i, o := range outcomes {
		if o.err != nil {
			t.Fatalf("member %d: %v", i, o.err)
		}
	}
	var round [16]byte
	for i := range l.detectors {
		l.checkFound(i, 3)
		lines := l.audited(i)
		if want := "a round with " + strings.Join(outcomes[i].With, ", ") + ", coordinated by cert"; len(lines) != 1 || !strings.Contains(lines[0], want) {
			t.Errorf("%s: audit lines %q, want one with %q", name(i), lines, want)
		}
		copy(round[:], r.sent[name(i)][len(r.sent[name(i)])-16:]) // askDone comes last
	}
	all := slices.Concat(slices.Collect(maps.Values(r.sent))...)
	for i := range l.detectors {
		if sent := r.sent[name(i)]; len(sent) < 100_000 {
			t.Errorf("%s sent %d bytes only", name(i), len(sent))
		}
		if found := l.leaks(i, r.keys, round, all); found > 0 {
			t.Errorf("%d traces of the customers of %s in what was sent", found, name(i))
		}
	}
	// The search finds what is there: the joint names of outside hosts.
	names := jointNames(t, r.keys, round, func(i int) flow.Addr { return flow.AddrFrom(outside(i)) }, others/10)
	known := 0
	for _, n := range names {
		if bytes.Contains(r.sent[name(0)], n[4:]) { // the first bytes are packed
			known++
		}
	}
	if known < outcomes[0].Told.Names/10*8/10 {
		t.Errorf("among a tenth of the hosts the search knows %d of %d names that isp-a told", known, outcomes[0].Told.Names)
	}
}

// jointNames returns the names that all keys together give to hosts.
func jointNames(t *testing.T, keys map[string]*blind.Key, round [16]byte, address func(int) flow.Addr, n int) []blind.Name {
	t.Helper()
	names, _, err := keys[name(0)].Names(round, n, address, func(points []byte) ([]byte, error) {
		for who, key := range keys {
			if who != name(0) {
				if err := key.Raise(points); err != nil {
					return nil, err
				}
			}
		}
		return points, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// leaks counts traces of an operator's customers in some bytes.
func (l *league) leaks(operator int, keys map[string]*blind.Key, round [16]byte, sent []byte) (found int) {
	p, err := l.keys[operator].Permuter(1)
	if err != nil {
		l.Fatal(err)
	}
	address := func(i int) flow.Addr { return flow.AddrFrom(customer(operator, i)) }
	joint := jointNames(l.T, keys, round, address, customersEach)
	for i := range customersEach {
		a, s := address(i), p.Host(address(i)).Pseudonym
		text := customer(operator, i).String()
		traces := [][]byte{a[:], s[:], []byte(text + " "), []byte(text + "\""), []byte(s.Text(1)), joint[i][4:]}
		for _, of := range [][]byte{a[:], a[12:], s[:], []byte(text), []byte(s.Text(1))} {
			sum := sha256.Sum256(of)
			traces = append(traces, sum[:8])
		}
		found += len(slices.DeleteFunc(traces, func(b []byte) bool { return !bytes.Contains(sent, b) }))
	}
	return found
}

// An operator runs for months. Its rounds have the keys of their day.
func TestRotatedKeys(t *testing.T) {
	if testing.Short() {
		t.Skip("takes a round")
	}
	l := newLeague(t, 2, time.Minute)
	outcomes := l.run(func(i int, n node) node {
		if i == 0 {
			generation, err := l.keys[0].Rotate()
			if err != nil {
				t.Fatal(err)
			}
			p, err := l.keys[0].Permuter(generation)
			if err != nil {
				t.Fatal(err)
			}
			l.detectors[0].view = l.internet.edge(0, p)
		}
		return n
	})
	if o := outcomes[0]; o.err != nil || o.Told.Names < customersEach {
		t.Errorf("got %v, told %+v", o.err, o.Told)
	}
}
