package epoch

import (
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// Hosts of webEdge: the customers, of which the first are a club, then the outside hosts of the club, then
// the web servers.
const webCustomers, clubCustomers, clubOutside, webServers = 1000, 30, 60, 3000

// webEdge returns the contacts of customers who browse, and of a club that uses port 443 much. If the club
// is a P2P botnet, its outside hosts connect to its customers too. Only one in so many visits is seen.
func webEdge(isBotnet bool, oneIn int) (contacts []flow.Contact) {
	rng := rand.New(rand.NewPCG(7, 7))
	connect := func(client, server int) {
		sent := flow.Counters{Flows: 1, Bytes: 900}
		c := flow.Contact{
			Local: edgeHost(client), Remote: edgeHost(server), Slice: 9, Proto: 6, Port: 443, Flags: flow.TCPSyn | flow.TCPAck,
			Bits: flow.BitOut | flow.BitIn | flow.BitAnswered, Out: sent, In: sent,
		}
		contacts = append(contacts, c, c.Flip())
	}
	for x := range clubCustomers {
		for i, peer := range rng.Perm(clubOutside)[:20] {
			if isBotnet && i%2 == 0 {
				connect(webCustomers+peer, x)
			} else {
				connect(x, webCustomers+peer)
			}
		}
	}
	for x := range webCustomers {
		for range 40 {
			server := rng.IntN(webServers)
			if (x+server)%oneIn == 0 {
				connect(x, webCustomers+clubOutside+server)
			}
		}
	}
	return contacts
}

// Visitors of the same web servers are no P2P group, and neither is a sample of the visits that keeps to
// some pairs. Hosts that both serve and connect on a web port are one, whichever visits are seen.
func TestVisitsJoinNoGroup(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	f := func(name string, isBotnet bool, oneIn, wantHosts int) {
		t.Run(name, func(t *testing.T) {
			contacts := webEdge(isBotnet, oneIn)
			compute := func(owned flow.ShardSet, r Ring) *Epoch {
				g := storeOf(owned)
				g.Apply(1, contacts)
				return mustCompute(Window{View: g.Freeze(), Ring: r}, DefaultConfig())
			}
			alone := compute(flow.AllShards(), Ring{})
			hosts := 0
			for _, g := range alone.Groups {
				hosts += len(g.Members)
			}
			if hosts != wantHosts {
				t.Fatalf("got %d hosts in %d groups, want %d", hosts, len(alone.Groups), wantHosts)
			}
			for _, e := range inRing(inTurn(3), compute) {
				if len(e.Groups) != len(alone.Groups) || isBotnet && e.Groups[0].Gain != alone.Groups[0].Gain {
					t.Errorf("node %d of 3 finds other groups than a single node", e.Ring.Self)
				}
			}
		})
	}
	f("readers", false, 1, 0)
	f("readers, some visits", false, 8, 0)
	f("botnet", true, 1, clubCustomers+clubOutside)
	f("botnet, some visits", true, 8, clubCustomers+clubOutside)
}
