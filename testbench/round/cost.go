package round

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	"github.com/flowhound/flowhound/collector/blind"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// CostConfig says which round's cost is wanted, and on which network its parts are measured.
type CostConfig struct {
	Operators int
	Customers int // of each operator
	Hosts     int // of the network that is drawn; one of twenty is a customer
	Seed      uint64
	Named     int // names that are made to measure one
}

// DefaultCostConfig returns three operators with a million customers each.
func DefaultCostConfig() CostConfig {
	return CostConfig{Operators: 3, Customers: 1_000_000, Hosts: 323_000, Seed: 1, Named: 20_000}
}

// Cost is what a round takes. What was measured grows with the customers; names are the same for
// each operator.
type Cost struct {
	Machine   report.Machine `json:"machine"`
	Operators int            `json:"operators"`
	Customers int            `json:"customers"` // of each operator
	Measured  int            `json:"measured"`  // customers of all in the network that was measured

	Names    float64       `json:"names"`    // outside hosts for each customer
	NameCPU  time.Duration `json:"name_cpu"` // of an operator, for each host that it names
	RaiseCPU time.Duration `json:"raise_cpu"`

	OperatorCPU   time.Duration `json:"operator_cpu"`
	Sent          int           `json:"sent"` // bytes of an operator
	OperatorBytes uint64        `json:"operator_bytes"`

	SearcherCPU   time.Duration `json:"searcher_cpu"` // without the search
	SearchCPU     time.Duration `json:"search_cpu"`
	SearcherBytes uint64        `json:"searcher_bytes"`
}

// Measure measures the parts of a round.
func Measure(cfg CostConfig) (c Cost, err error) {
	if cfg.Operators < 2 || cfg.Customers < 1 || cfg.Named < 1 {
		return c, errors.New("want at least 2 operators with customers, and names to measure")
	}
	c = Cost{Machine: report.ThisMachine(), Operators: cfg.Operators, Customers: cfg.Customers}
	if err := c.measureNames(cfg.Named); err != nil {
		return c, err
	}
	background, err := traffic.Background("isp", cfg.Hosts)
	if err != nil {
		return c, err
	}
	n, err := traffic.Generate(background.Infect(botnet.Kademlia, .01), cfg.Seed)
	if err != nil {
		return c, err
	}
	for x := range uint32(cfg.Hosts) {
		if n.Subscriber(x) {
			c.Measured++
		}
	}
	return c, c.measureRound(n)
}

// measureNames measures what a name takes of the operator that asks for it, and of each other one.
func (c *Cost) measureNames(hosts int) error {
	key, points := blind.NewKey(), []byte(nil)
	address := func(i int) (a flow.Addr) {
		binary.BigEndian.PutUint64(a[8:], uint64(i))
		return a
	}
	cpu, err := processCPU(func() error {
		_, _, err := key.Names([16]byte{}, hosts, address, func(p []byte) ([]byte, error) {
			points = bytes.Clone(p)
			return p, nil
		})
		return err
	})
	if err != nil {
		return err
	}
	c.NameCPU = cpu / time.Duration(hosts)
	cpu, err = processCPU(func() error { return key.Raise(points) })
	c.RaiseCPU = cpu / time.Duration(len(points)/blind.PointSize)
	return err
}

// measureRound measures all else.
func (c *Cost) measureRound(n *traffic.Network) error {
	s, err := league.NewSearcher(league.Round{}, league.Usual, c.Operators)
	if err != nil {
		return err
	}
	var o Outcome
	lists, sides := make([]io.Reader, c.Operators), make([]*league.Operator, c.Operators)
	for i := range sides {
		edge := c.edge(n, i)
		before := memory()
		cpu, err := processCPU(func() (err error) {
			sides[i], err = edge.side(league.Usual, byte(i))
			return err
		})
		if err != nil {
			return err
		}
		c.OperatorCPU += cpu
		named := names(sides[i]) // stands for what was measured already
		c.OperatorBytes += memory() - before
		runtime.KeepAlive(edge)
		c.Names += float64(len(named)) / float64(c.Measured)
		cpu, err = processCPU(func() (err error) {
			lists[i], err = o.tell(func(w io.Writer) error { return sides[i].TellNames(w, named, [32]byte{}) })
			return err
		})
		if err != nil {
			return err
		}
		c.OperatorCPU += cpu
	}
	if c.SearcherCPU, err = processCPU(func() error { return s.TakeNames(lists) }); err != nil {
		return err
	}
	links := make([]io.Reader, c.Operators)
	cpu, err := processCPU(func() error {
		for i, side := range sides {
			if err := pass(func(w io.Writer) error { return s.TellKept(i, w) }, side.TakeKept); err != nil {
				return err
			}
			if links[i], err = o.tell(side.TellLinks); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	c.OperatorCPU += cpu
	cpu, err = processCPU(func() error {
		for i := range sides {
			if err := s.TakeLinks(i, links[i]); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	c.SearcherCPU += cpu
	c.SearcherBytes = c.search(s)
	c.SearcherBytes -= memory() // without the searcher, which nobody needs any more
	runtime.KeepAlive([]any{sides, links, n})
	c.scale(o.Bytes)
	return nil
}

// search measures the search, and returns the most memory that is in use meanwhile.
func (c *Cost) search(s *league.Searcher) (most uint64) {
	done, peak := make(chan struct{}), make(chan uint64)
	go func() {
		for most := memory(); ; {
			select {
			case <-done:
				peak <- most
				return
			case <-time.After(20 * time.Millisecond):
				var m runtime.MemStats
				runtime.ReadMemStats(&m)
				most = max(most, m.HeapAlloc)
			}
		}
	}()
	c.SearchCPU, _ = processCPU(func() error { s.Search(); return nil })
	close(done)
	return <-peak
}

// scale turns what was measured of all operators into what the wanted number of customers takes.
func (c *Cost) scale(told int) {
	times := float64(c.Customers) * float64(c.Operators) / float64(c.Measured)
	each := times / float64(c.Operators)
	named := c.Names * float64(c.Customers)
	others := float64(c.Operators - 1)
	c.OperatorCPU = time.Duration(float64(c.OperatorCPU)*each + named*(float64(c.NameCPU)+others*float64(c.RaiseCPU)))
	c.Sent = int(float64(told)*each + named*2*others*blind.PointSize) // own points, and those of others
	c.OperatorBytes = uint64(float64(c.OperatorBytes) * each)
	c.SearcherCPU = time.Duration(float64(c.SearcherCPU) * times)
	c.SearchCPU = time.Duration(float64(c.SearchCPU) * times)
	c.SearcherBytes = uint64(float64(c.SearcherBytes) * times)
}

// edge returns what one operator brings: the links of its subscribers, which are those of the
// operators in turn.
func (c *Cost) edge(n *traffic.Network, operator int) Operator {
	owner := func(x uint32) int {
		if !n.Subscriber(x) {
			return -1
		}
		return int(x) / 7 % c.Operators
	}
	var own [2][]uint32
	src, dst := n.Links()
	for i, x := range src {
		if owner(x) == operator || owner(dst[i]) == operator {
			own[0], own[1] = append(own[0], x), append(own[1], dst[i])
		}
	}
	return Operator{graph.FromLinks(n.Config.Hosts, own[0], own[1]), func(h league.Host) league.Kind {
		switch owner(binary.BigEndian.Uint32(h.Pseudonym[12:])) {
		case operator:
			return league.Customer
		case -1:
			return league.Outside
		}
		return league.Nobody
	}}
}

// memory returns the bytes that are in use.
func memory() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// processCPU returns the CPU time that the process takes for a call.
func processCPU(f func() error) (time.Duration, error) {
	now := func() time.Duration {
		var u unix.Rusage
		if err := unix.Getrusage(unix.RUSAGE_SELF, &u); err != nil {
			panic("BUG: getrusage: " + err.Error())
		}
		return time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	began := now()
	err := f()
	return now() - began, err
}

// WriteTable writes the cost beside its targets, which are those for three operators with a
// million customers.
func (c Cost) WriteTable(w io.Writer) error {
	round := func(d time.Duration) string { return d.Round(time.Second).String() }
	rows := []report.Row{
		{What: "outside hosts to name, each operator", Value: fmt.Sprintf("%.1f M, %.0f a customer", c.Names*float64(c.Customers)/1e6, c.Names)},
		{What: "a name; a point raised for others", Value: fmt.Sprintf("%v; %v of CPU", c.NameCPU.Round(time.Microsecond), c.RaiseCPU.Round(time.Microsecond))},
		{What: "CPU of an operator", Value: round(c.OperatorCPU), Target: "≤ 2h", Met: report.Met(c.OperatorCPU <= 2*time.Hour)},
		report.AtMost("sent by an operator, and as much received", float64(c.Sent)/1e9, 3, "%.2f", " GB"),
		{What: "memory of an operator", Value: fmt.Sprintf("%.1f GB", float64(c.OperatorBytes)/1e9)},
		{What: "CPU of the searcher, reading", Value: round(c.SearcherCPU)},
		{What: "… searching", Value: round(c.SearchCPU), Target: "≤ 2m", Met: report.Met(c.SearchCPU <= 2*time.Minute)},
		{What: "memory of the searcher at its peak", Value: fmt.Sprintf("%.1f GB", float64(c.SearcherBytes)/1e9)},
	}
	return report.Write(w, rows, fmt.Sprintf("%d operators with %d customers each, reckoned from %d customers; %v", c.Operators, c.Customers, c.Measured, c.Machine))
}
