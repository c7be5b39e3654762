package league

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/flowhound/flowhound/collector/blind"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/graph"
	joint "github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// internet is a small one: customers of some operators, who talk with hosts outside, and bots
// among all of them that know each other.
type internet struct {
	operators int
	links     [][2]netip.Addr
	bots      map[netip.Addr]bool
}

// Its size: customers of each operator, hosts outside, links of a customer beside those of
// bots, and how many of all are bots.
const (
	customersEach = 300
	others        = 10_000
	usualLinks    = 14
	infected      = 300
)

// customer returns a public address: partners would name it, were it not for the cards.
func customer(operator, i int) netip.Addr {
	return netip.AddrFrom4([4]byte{198, 19, byte(4*operator + i>>8), byte(i)})
}

func network(operator int) netip.Prefix { return netip.PrefixFrom(customer(operator, 0), 22) }

func outside(i int) netip.Addr { return netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}) }

func newInternet(seed uint64, operators int) *internet {
	rng := rand.New(rand.NewPCG(seed, 1))
	n := &internet{operators: operators, bots: map[netip.Addr]bool{}}
	for o := range operators {
		for i := range customersEach {
			for range usualLinks {
				n.links = append(n.links, [2]netip.Addr{customer(o, i), outside(rng.IntN(others))})
			}
		}
	}
	var bots []netip.Addr
	for _, i := range rng.Perm(operators*customersEach + others)[:infected] {
		if i < operators*customersEach {
			bots = append(bots, customer(i%operators, i/operators))
		} else {
			bots = append(bots, outside(i-operators*customersEach))
		}
	}
	overlay, err := botnet.Build(botnet.Kademlia, len(bots), rng)
	if err != nil {
		panic(err)
	}
	for _, b := range bots {
		n.bots[b] = true
	}
	for _, l := range overlay.Links {
		n.links = append(n.links, [2]netip.Addr{bots[l.From], bots[l.To]})
	}
	return n
}

// edge is the graph of what passes an operator's edge, by its own pseudonyms.
func (n *internet) edge(operator int, p *pseudonym.Permuter) *graph.View {
	own := network(operator)
	var contacts []flow.Contact
	for i, l := range n.links {
		if own.Contains(l[0]) || own.Contains(l[1]) {
			c := flow.Contact{
				Local: p.Host(flow.AddrFrom(l[0])), Remote: p.Host(flow.AddrFrom(l[1])), Slice: 9, Bits: flow.BitOut | flow.BitIn,
				Port: uint16(20_000 + i%30_000), Proto: 17, Out: flow.Counters{Flows: 1, Bytes: 300}, In: flow.Counters{Flows: 1, Bytes: 300},
			}
			contacts = append(contacts, c, c.Flip())
		}
	}
	g := graph.New(graph.DefaultConfig())
	g.Apply(p.Generation(), contacts)
	return g.Freeze()
}

// detector is an operator's own one: a real graph, and a log that a test can read.
type detector struct {
	view  *graph.View
	found []wire.League
}

func (d *detector) Choose(_ context.Context, r joint.Rule) (io.ReadCloser, error) {
	var b bytes.Buffer
	return io.NopCloser(&b), joint.Choose(&b, d.view, r)
}

func (d *detector) Tell(_ context.Context, found wire.League) error {
	if c, err := wire.ReadControl(found.Message()); c == nil || err != nil {
		return fmt.Errorf("the log cannot have %+v: %w", found, err)
	}
	d.found = append(d.found, found)
	return nil
}

// league is some operators and a searcher on loopback, each with its own keys and directory.
type league struct {
	*testing.T
	internet  *internet
	configs   []Config // the searcher's is the last
	keys      []*pseudonym.KeyFile
	detectors []*detector
	listeners []net.Listener
	log       bytes.Buffer
	mu        sync.Mutex
}

func (l *league) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.log.Write(b)
}

func name(i int) string { return "isp-" + string(rune('a'+i)) }

// newLeague makes a league whose members wait for each other for so long.
func newLeague(t *testing.T, operators int, patience time.Duration) *league {
	l := &league{T: t, internet: newInternet(1, operators)}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(l.log.String())
		}
	})
	var cards []*identity.Card
	var dirs []string
	for i := range operators + 1 {
		id, own := identity.ID{Role: identity.Operator, Name: name(i)}, []netip.Prefix{network(i)}
		if i == operators {
			id, own = identity.ID{Role: identity.Searcher, Name: "cert"}, nil
		}
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		dirs = append(dirs, t.TempDir())
		card, err := identity.OwnCard(dirs[i], id, listener.Addr().String(), own)
		if err != nil {
			t.Fatal(err)
		}
		cards, l.listeners = append(cards, card), append(l.listeners, listener)
	}
	for i, dir := range dirs {
		if err := identity.SaveCards(dir, append([]*identity.Card{cards[i]}, slices.Concat(cards[:i], cards[i+1:])...)); err != nil {
			t.Fatal(err)
		}
		logger := slog.New(slog.NewTextHandler(l, nil)).With("at", cards[i].Name)
		own, _, err := identity.OpenLeague(dir, logger)
		if err != nil {
			t.Fatal(err)
		}
		c := Config{
			Identity: own, Cards: func() ([]*identity.Card, error) { return identity.Cards(dir) }, Rule: joint.Usual,
			Patience: patience, Wait: 2 * patience, Logger: logger, Journal: Journal{Dir: dir},
		}
		if i < operators {
			path := filepath.Join(dir, "keys")
			peer.WriteKeyFile(t, path, "default", 64, uint64(i))
			keys, err := pseudonym.ReadKeyFile(path)
			if err != nil {
				t.Fatal(err)
			}
			l.detectors, l.keys = append(l.detectors, new(detector)), append(l.keys, keys)
			l.sees(i, l.internet)
			c.Keys, c.Detector, c.Names = func() (*pseudonym.Keys, error) { return keys.Keys, nil }, l.detectors[i], 100_000
			c.Journal = Journal{Dir: dir, Audit: filepath.Join(dir, "audit.jsonl"), User: "test"}
		}
		l.configs = append(l.configs, c)
	}
	return l
}

// shrink leaves the operators few hosts to name, for tests that do not look at what is found.
func (l *league) shrink() *league {
	few := *l.internet
	few.links = slices.DeleteFunc(slices.Clone(few.links), func(link [2]netip.Addr) bool {
		return link[0].As4()[1] != 19 || link[0].As4()[3] > 3
	})
	for i := range l.detectors {
		l.sees(i, &few)
	}
	return l
}

// sees gives an operator the graph of its edge in an internet.
func (l *league) sees(operator int, n *internet) {
	p, err := l.keys[operator].Permuter(1)
	if err != nil {
		l.Fatal(err)
	}
	l.detectors[operator].view = n.edge(operator, p)
}

// key returns an operator's key of the round, nil if it has none.
func (o *Operator) key() *blind.Key {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.session == nil {
		return nil
	}
	return o.session.key
}

// node is an operator or a searcher.
type node interface {
	Serve(net.Listener) error
	Stop()
	Round(context.Context) (Report, error)
}

// outcome is what a member says of a round.
type outcome struct {
	Report
	err error
}

// run lets members take part in a round. A test changes some of them before.
func (l *league) run(change func(i int, n node) node) []outcome {
	ctx, cancel := context.WithTimeout(l.Context(), 5*time.Minute)
	defer cancel()
	outcomes, all := make([]outcome, len(l.configs)), sync.WaitGroup{}
	for i, c := range l.configs {
		var n node
		if i < len(l.detectors) {
			n = NewOperator(c)
		} else {
			n = NewSearcher(c)
		}
		if change != nil {
			n = change(i, n)
		}
		if n == nil {
			_ = l.listeners[i].Close()
			continue
		}
		served := make(chan error)
		go func() { served <- n.Serve(l.listeners[i]) }()
		all.Go(func() {
			outcomes[i].Report, outcomes[i].err = n.Round(ctx)
			n.Stop()
			if err := <-served; err != nil && !errors.Is(err, net.ErrClosed) {
				l.Errorf("%s: %v", c.Identity.Name, err)
			}
		})
	}
	all.Wait()
	return outcomes
}

// wrap lets a test change or see what a member answers.
func wrap(n node, change func(from identity.ID, q question, body []byte, r reply) reply) node {
	answer := func(o interface {
		answer(identity.ID, question, []byte) reply
	}) func(identity.ID, question, []byte) reply {
		return func(from identity.ID, q question, body []byte) reply {
			body = bytes.Clone(body) // which may be changed in place
			return change(from, q, body, o.answer(from, q, bytes.Clone(body)))
		}
	}
	switch n := n.(type) {
	case *Operator:
		n.line = newLine(n.cfg.Identity, n.cfg.Patience, answer(n))
	case *Searcher:
		n.line = newLine(n.cfg.Identity, n.cfg.Patience, answer(n))
	}
	return n
}

// checkFound checks what an operator found with some others.
func (l *league) checkFound(i, operators int) {
	l.Helper()
	if len(l.detectors[i].found) != 1 || len(l.detectors[i].found[0].Groups) == 0 {
		l.Fatalf("%s found %+v", name(i), l.detectors[i].found)
	}
	g, own := l.detectors[i].found[0].Groups[0], network(i)
	bots := 0
	for at, h := range g.Hosts {
		a, err := l.keys[i].Reveal(h.Host.Pseudonym, h.Generation)
		if err != nil || own.Contains(a) != (at < g.Customers) || !own.Contains(a) && a.As4()[1] != 18 {
			l.Errorf("%s: host %d of a group with %d customers is %v, %v", name(i), at, g.Customers, a, err)
		}
		if l.internet.bots[a] {
			bots++
		}
	}
	if g.Operators != operators || g.Customers < 5 || 10*bots < 9*len(g.Hosts) {
		l.Errorf("%s: %d operators see %d customers, %d of %d hosts are bots", name(i), g.Operators, g.Customers, bots, len(g.Hosts))
	}
}

// audited returns the audit lines of an operator, whose chain is whole.
func (l *league) audited(i int) (lines []string) {
	l.Helper()
	path := l.configs[i].Journal.Audit
	text, err := os.ReadFile(path)
	if err == nil {
		_, err = pseudonym.VerifyAudit(path)
	}
	if err != nil {
		l.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")
}
