package lists

import (
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// p2pProgram is a benign program whose users only connect. A feed lists some of them for other reasons.
type p2pProgram struct {
	pool, each int    // outside peers of all users, and of one
	port       uint16 // 0: each peer has its own
}

const programUsers, listedUsers = 40, 8

// network returns the program's users among households that only browse.
func (p p2pProgram) network(seed uint64) (*Perfect, error) {
	n := newPerfect("generated", subscriber.Network)
	idle := subscriber.Idle
	idle.Together = households
	n.addSituation(idle, Small(nil, seed))
	rng := rand.New(rand.NewPCG(seed, 0))
	for i, user := range n.casts[0].subscribers[:programUsers] {
		if i < listedUsers {
			n.c2 = append(n.c2, seeds.Entry{Prefix: netip.PrefixFrom(user, user.BitLen()), Role: wire.Infected})
			n.truth.Set(user, truth.Named(otherLabel))
		}
		for _, peer := range rng.Perm(p.pool)[:p.each] {
			n.records = append(n.records, p.exchange(user, peer, rng)...)
		}
	}
	return n, n.judgePerfect()
}

// exchange returns the two records of a short exchange with a peer.
func (p p2pProgram) exchange(user netip.Addr, peer int, rng *rand.Rand) []flow.Record {
	const udp = 17
	port := p.port
	if port == 0 {
		port = uint16(10_000 + peer)
	}
	address := netip.AddrFrom4([4]byte{60, byte(peer), byte(peer >> 8), 1})
	startMS := begin.UnixMilli() + rng.Int64N((subscriber.Span - time.Second).Milliseconds())
	request := flow.Record{
		Src: flow.AddrFrom(user), Dst: flow.AddrFrom(address), SrcPort: uint16(40_000 + rng.IntN(20_000)), DstPort: port, Proto: udp,
		StartMS: startMS, EndMS: startMS + 300, Packets: 6, Bytes: 900, Sampling: 1, Direction: flow.FromCaller,
	}
	reply := request
	reply.Src, reply.Dst = request.Dst, request.Src
	reply.SrcPort, reply.DstPort = request.DstPort, request.SrcPort
	reply.StartMS += 20
	reply.Direction = flow.ToCaller
	return []flow.Record{request, reply}
}

// Less information never accuses more, as in [TestLosses]: listed users of a P2P program convict the others in
// no export.
func TestLossesWithListedUsers(t *testing.T) {
	const seed = 2
	exports := []degrade.Export{{Paths: degrade.Outbound}}
	if !testing.Short() {
		exports = append(degrade.Losses(), degrade.Export{Paths: degrade.HalfReturn})
	}
	f := func(name string, p p2pProgram) {
		t.Run(name, func(t *testing.T) {
			n, err := p.network(seed)
			if err != nil {
				t.Fatal(err)
			}
			if got := len(n.Lists().Infected); got != listedUsers {
				t.Fatalf("seed %d, a perfect export: got %d infected customers, want the %d listed ones", seed, got, listedUsers)
			}
			for _, e := range exports {
				wantNobodyAccused(t, n, e, seed)
			}
		})
	}
	f("own ports", p2pProgram{pool: 300, each: 40})
	f("many peers on one port", p2pProgram{pool: 3000, each: 150, port: 17777})
}
