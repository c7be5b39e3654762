package report

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// worldsTogether is how many worlds one appliance watches, each with its own routers, lines and addresses.
const worldsTogether = 25

// addWorld adds the accounting of a seed's world to a pool. Two of its four lines scan when their sessions begin or end.
func (p *pool) addWorld(seed uint64) {
	w := newWorld(seed)
	ownName := func(name string) string { return fmt.Sprint(name, "-", seed) }
	ownAddress := func(a netip.Addr) netip.Addr {
		return netip.AddrFrom4([4]byte{100, 64, byte(seed % worldsTogether), a.As4()[3]})
	}
	for _, record := range w.records {
		u := &record.what
		u.NAS = ownName(u.NAS)
		if u.Kind != subscribers.Restart {
			u.Name = ownName(u.Name)
			u.Prefixes = slices.Clone(u.Prefixes)
			line := u.Prefixes[0].Addr().As16()
			line[6] = byte(seed % worldsTogether)
			u.Prefixes[0] = netip.PrefixFrom(netip.AddrFrom16(line), 56)
		}
		if len(u.Prefixes) > 1 {
			u.Prefixes[1] = netip.PrefixFrom(ownAddress(u.Prefixes[1].Addr()), 32)
		}
		p.accounting = append(p.accounting, record)
	}
	for _, s := range w.truth {
		s.isBot = s.name < "line2" && s.until-s.from > scanTime+time.Minute
		s.name, s.address = ownName(s.name), ownAddress(s.address)
		p.byAddress[s.address] = append(p.byAddress[s.address], s)
		for _, at := range [...]time.Duration{s.from + 10*time.Second, s.until - scanTime - 10*time.Second} {
			if s.isBot && w.IntN(2) == 0 {
				p.scan(&s, at)
			}
		}
	}
}

// views returns the subscribers that each view names. Addresses are left out.
func (c *chain) views(lines []string) map[string][]string {
	views := map[string][]string{}
	add := func(view, pseudonym string) {
		if name := c.store.Name(flow.AddrFrom(c.ring.address(pseudonym))); name != "" {
			views[view] = append(views[view], name)
		}
	}
	for _, e := range c.lists.Infected {
		add("list", e.Pseudonym())
	}
	for _, line := range lines {
		host := c.hosts().Host(c.store.Subscriber(line))
		if e := c.lists.Of(host.Pseudonym); e.List() == score.Infected {
			add("lookup", host.Pseudonym.Text(c.ring.Newest()))
		}
	}
	for _, x := range c.cases.All() {
		for _, m := range x.Members {
			add("cases", m.Host.Pseudonym.Text(m.Generation))
		}
	}
	for name, customer := range c.state.Customers {
		if customer.Current().IsOpen() {
			add("tickets", name)
		}
	}
	return views
}

// Records are lost, late, doubled or skewed. Once all have come or are overdue, the infected list, a look-up by name,
// the cases and the open tickets name the same subscribers, and no ticket confirms an innocent one.
func TestOneAnswer(t *testing.T) {
	seeds := 200
	if peer.IsRelease() {
		seeds = 1000
	}
	for first := uint64(0); first < uint64(peer.Size(seeds, worldsTogether)); first += worldsTogether {
		t.Run(fmt.Sprint("seeds from ", first), func(t *testing.T) {
			t.Parallel()
			p := &pool{random: rand.New(rand.NewPCG(first, 73)), byAddress: map[netip.Addr][]tenure{}}
			for seed := range uint64(worldsTogether) {
				p.addWorld(first + seed)
			}
			slices.SortStableFunc(p.accounting, func(a, b arrival[subscribers.Update]) int { return int(a.at - b.at) })
			isBot := map[string]bool{}
			for _, sessions := range p.byAddress {
				for _, s := range sessions {
					isBot[s.name] = isBot[s.name] || s.isBot
				}
			}
			c := newChain(t, 10*time.Minute, 0)
			for c.now < worldTime+4*time.Hour { // the last session ends, and its last record is due
				c.report(c.detect(c.collect(p)))
			}
			lines := slices.Sorted(maps.Keys(isBot))
			views := c.views(lines)
			for _, line := range lines {
				naming := slices.DeleteFunc(slices.Sorted(maps.Keys(views)), func(view string) bool { return !slices.Contains(views[view], line) })
				if len(naming) != 0 && len(naming) != 4 {
					t.Errorf("%s (a bot: %t) is named only by %v", line, isBot[line], naming)
				}
				in := c.state.Customers[c.ring.name(c.store.Subscriber(line))]
				isConfirmed := in != nil && slices.ContainsFunc(in.Evidence(), func(cl *notice.Claim) bool { return cl.Proof == flow.Proven })
				if isConfirmed && !isBot[line] {
					t.Errorf("a ticket confirms %s, who is innocent", line)
				}
			}
			if t.Logf("%d subscribers are named", len(views["list"])); len(views["list"]) < worldsTogether {
				t.Errorf("want at least %d", worldsTogether)
			}
		})
	}
}
