package field

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/rita"
)

// network is what is judged at one time: captures, taken for one network.
type network struct {
	name  string
	files []string
	truth *truth.Truth
	// watched are the hosts in the captures of whom the truth is known, in the order of their addresses.
	watched []netip.Addr
	planted bool         // its bots are generated
	ids     []netip.Addr // by the number that an edge list has in place of the address
	seen    *traffic     // all of it
	live    bool         // is sent to a flowhound that runs, in place of files to detect
}

// network returns a capture as it is.
func (c *capture) network() (network, error) {
	return network{name: c.name, files: []string{c.path}, truth: c.truth}.read()
}

// cleaned ends the name of a capture without its bots.
const cleaned = " without its bots"

// clean returns a capture without its bots, in a file of its own.
func (c *capture) clean(dir string) (network, error) {
	n := network{name: c.name + cleaned, files: []string{filepath.Join(dir, c.name+"-clean")}, truth: c.truth.Clone()}
	for _, bot := range c.truth.Bots() {
		n.truth.Set(bot, truth.Named(truth.Harmless))
	}
	if err := write(n.files[0], func(w io.Writer) error { return without(c.path, c.truth, w) }); err != nil {
		return n, err
	}
	return n.read()
}

// inside returns the hosts of a capture as some more of another network.
func (c *capture) inside(n network) (network, error) {
	n.name = c.name + " inside " + n.name
	n.files = append(slices.Clone(n.files), c.path)
	both := c.truth.Clone()
	for hosts, label := range n.truth.All() {
		both.Add(hosts, label)
	}
	n.truth = both
	return n.read()
}

// edges returns a network as an edge list, which has no ports and no times.
func (n network) edges(dir string) (network, error) {
	number := make(map[netip.Addr]int)
	of := func(a netip.Addr) int {
		if _, known := number[a]; !known {
			number[a] = len(n.ids)
			n.ids = append(n.ids, a)
		}
		return number[a]
	}
	n.name += ", as an edge list"
	n.files = []string{filepath.Join(dir, "edges")}
	return n, write(n.files[0], func(w io.Writer) error {
		for from, peers := range n.seen.sent {
			for to := range peers {
				if _, err := fmt.Fprintln(w, of(from), of(to)); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// asExports returns a network whose routers send NetFlow.
func (n network) asExports() network {
	n.name += ", as NetFlow v5 to a running appliance"
	n.live = true
	return n
}

func write(path string, content func(io.Writer) error) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	return errors.Join(content(w), w.Flush(), f.Close())
}

// traffic is what simpler ways to judge hosts need to know.
type traffic struct {
	begin, end int64 // Unix seconds
	flows      map[netip.Addr]int
	sent       map[netip.Addr]map[netip.Addr]bool // to whom
	calls      map[[2]netip.Addr][]rita.Call      // by caller and server
}

// read returns the network with its traffic.
func (n network) read() (network, error) {
	n.seen = &traffic{
		flows: make(map[netip.Addr]int), sent: make(map[netip.Addr]map[netip.Addr]bool),
		calls: make(map[[2]netip.Addr][]rita.Call),
	}
	for _, file := range n.files {
		if _, err := truth.ReadFlows(file, n.seen.add); err != nil {
			return n, err
		}
	}
	for _, calls := range n.seen.calls {
		slices.SortFunc(calls, func(a, b rita.Call) int { return int(a.At - b.At) })
	}
	n.watched = n.findWatched()
	return n, nil
}

func (n *network) findWatched() (own []netip.Addr) {
	seen := make(hosts)
	for from, peers := range n.seen.sent {
		seen[from] = true
		for to := range peers {
			seen[to] = true
		}
	}
	for h := range seen {
		if n.truth.Of(h).Class != truth.Unknown {
			own = append(own, h)
		}
	}
	slices.SortFunc(own, netip.Addr.Compare)
	return own
}

func (t *traffic) add(r *flow.Record) {
	from, to, at := hostOf(r.Src), hostOf(r.Dst), r.StartMS/1000
	t.flows[from]++
	if t.sent[from] == nil {
		t.sent[from] = make(map[netip.Addr]bool)
	}
	t.sent[from][to] = true
	if t.begin == 0 || at < t.begin {
		t.begin = at
	}
	t.end = max(t.end, at)
	if _, answer := r.Service(); !answer {
		pair := [2]netip.Addr{from, to}
		t.calls[pair] = append(t.calls[pair], rita.Call{At: at, Bytes: r.Bytes})
	}
}
