package field

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"slices"

	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// Planting is a generated botnet in a real network.
type Planting struct {
	Overlay botnet.Family `json:"overlay"`
	Bots    int           `json:"bots"` // inside the network
	// Edge means that the botnet has 2,000 more bots outside, and that only links with a
	// bot inside are seen, as at a network's edge. Else all of it is inside.
	Edge bool `json:"edge"`
	// Operators is the number of those who see it together, each the links of its own hosts.
	Operators int    `json:"operators,omitempty"`
	Draw      uint64 `json:"draw"`
}

// String names the botnet and where it is.
func (p Planting) String() string {
	if p.Operators > 0 {
		return fmt.Sprintf("%d %s bots seen by %d operators of", p.Bots, p.Overlay, p.Operators)
	}
	if p.Edge {
		return fmt.Sprintf("%d %s bots at the edge of", p.Bots, p.Overlay)
	}
	return fmt.Sprintf("%d %s bots in", p.Bots, p.Overlay)
}

// outside is how many bots there are outside of a network.
const outside = 2000

// plant returns a network with some of its hosts infected: the watched ones, if that is
// not most of them. Bots call each peer one to three times, each bot at a port of its own.
func (n network) plant(p Planting, dir string) (network, error) {
	rng := rand.New(rand.NewPCG(p.Draw, 0x706c616e74))
	size := p.Bots
	if p.Edge {
		size += outside
	}
	overlay, err := botnet.Build(p.Overlay, size, rng)
	if err != nil {
		return n, err
	}
	bots := n.infect(p.Bots, rng)
	for len(bots) < size { // 198.18.0.0/15 is for benchmarks (RFC 2544): nobody real is there
		i := len(bots)
		bots = append(bots, netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}))
	}
	n.planted = true
	n.truth = n.truth.Clone()
	for i, b := range bots {
		isOutside := i >= p.Bots
		n.truth.Set(b, truth.Label{Class: truth.Bot, Name: string(p.Overlay), Uncounted: isOutside})
	}
	place := rng.Perm(size)
	file := filepath.Join(dir, "planted")
	n.files = append(slices.Clone(n.files), file)
	return n, write(file, func(out io.Writer) error {
		if _, err := fmt.Fprintln(out, "#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tduration\torig_ip_bytes\tresp_ip_bytes"); err != nil {
			return err
		}
		for _, l := range overlay.Links {
			from, to := place[l.From], place[l.To]
			if min(from, to) >= p.Bots {
				continue // nobody sees it
			}
			answer := 100 + rng.IntN(1000)
			if rng.IntN(10) == 0 {
				answer = 0 // a peer that is gone
			}
			for range 1 + rng.IntN(3) {
				at := n.seen.begin + rng.Int64N(n.seen.end-n.seen.begin+1)
				if _, err := fmt.Fprintf(out, "%d\t%v\t%d\t%v\t%d\tudp\t1\t%d\t%d\n", at, bots[from], portOf(from), bots[to], portOf(to), 100+rng.IntN(400), answer); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

func portOf(bot int) int { return 10_000 + bot*7919%50_000 }

// infect draws hosts.
func (n *network) infect(count int, rng *rand.Rand) []netip.Addr {
	pool := slices.Clone(n.watched)
	if len(pool) < 2*count {
		pool = pool[:0]
		for h := range n.seen.sent {
			pool = append(pool, h)
		}
	}
	slices.SortFunc(pool, netip.Addr.Compare)
	rng.Shuffle(len(pool), func(i, j int) { pool[i], pool[j] = pool[j], pool[i] })
	return pool[:min(count, len(pool))]
}

// plantedBots are how many bots are planted at a time. As many as the last are more than
// a campus has inside, so that they are planted anywhere.
var plantedBots = []int{32, 42, 215, 1000}

// plantings returns the botnets that are planted in the network, from so many draws each.
func (n *network) plantings(overlays []botnet.Family, draws uint) (all []Planting) {
	for _, overlay := range overlays {
		for _, edge := range []bool{false, true} {
			for _, bots := range plantedBots {
				for draw := range uint64(draws) {
					if 2*bots < len(n.seen.sent) && (!edge || bots < 1000) {
						all = append(all, Planting{Overlay: overlay, Bots: bots, Edge: edge, Draw: draw + 1})
					}
				}
			}
		}
	}
	return all
}
