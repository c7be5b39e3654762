package epoch

import (
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// A detector alone and each member of a ring of 3 find the same customers in the group of
// hosts 970 to 999, also if some members own no customer.
func TestCustomers(t *testing.T) {
	host := func(x graph.Vertex) flow.Host {
		return flow.Host{Pseudonym: flow.Pseudonym{byte(x), byte(x >> 8), 7: byte(x * 31)}, Shard: flow.Shard(x * 13)}
	}
	f := func(want string, is func(graph.Vertex) bool) {
		t.Helper()
		var contacts []flow.Contact
		v, customers := network(), map[flow.Host]bool{}
		for x := range graph.Vertex(v.Len()) {
			customers[host(x)] = is(x)
			for y := range v.Out(x) {
				c := flow.Contact{Local: host(x), Remote: host(y), Slice: 9, Bits: flow.BitOut, Port: 7871, Proto: 17, Out: flow.Counters{Flows: 2, Packets: 10, Bytes: 900}}
				if is(x) {
					c.Bits |= flow.BitCustomer
				}
				if is(y) {
					c.Bits |= flow.BitRemoteCustomer
				}
				contacts = append(contacts, c, c.Flip())
			}
		}
		compute := func(owned flow.ShardSet, r Ring) *Epoch {
			g := storeOf(owned)
			g.Apply(1, contacts)
			return mustCompute(Window{View: g.Freeze(), Ring: r}, DefaultConfig())
		}
		for _, nodes := range []int{1, 3} {
			for _, e := range inRing(inTurn(nodes), compute) {
				groups := e.Groups
				if len(groups) == 0 || groups[0].Hosts != 30 {
					t.Fatalf("member %d of %d: got %v, want a group of 30 hosts", e.Ring.Self, nodes, groups)
				}
				if got := groups[0].Breakdown(); got != want {
					t.Errorf("member %d of %d: got %q, want %q", e.Ring.Self, nodes, got, want)
				}
				for _, m := range groups[0].Members {
					if m.Customer != customers[m.Host] {
						t.Errorf("member %d of %d, %q: host %v: customer is %v", e.Ring.Self, nodes, want, m.Host, m.Customer)
					}
				}
			}
		}
	}
	f("12 customers, 18 outside hosts", func(x graph.Vertex) bool { return x >= 50 && x < 982 })
	f("1 customer, 29 outside hosts", func(x graph.Vertex) bool { return x == 999 })
	f("0 customers, 30 outside hosts", func(x graph.Vertex) bool { return x == 100 })
	f("", func(graph.Vertex) bool { return false })
}
