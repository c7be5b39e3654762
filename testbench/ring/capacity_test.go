package ring

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// Rings of one and two find the bots in the same recording, and give the same bits.
func TestCapacity(t *testing.T) {
	if testing.Short() {
		t.Skip("starts many processes")
	}
	f := func(name string, change func(*CapacityConfig)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := DefaultCapacityConfig()
			c.Nodes = []int{1, 2}
			c.Subscribers = 300
			c.Hours = 1
			c.Slices = 1
			c.Idle = 100 * time.Millisecond
			c.Detector = []string{os.Args[0], "member"}
			change(&c)
			result, err := MeasureCapacity(t.Context(), c)
			if err != nil {
				t.Fatal(err)
			}
			checkCapacity(t, result)
		})
	}
	f("unsampled", func(*CapacityConfig) {})
	f("sampled with accounting and the log apart", func(c *CapacityConfig) {
		c.Sampling = 20
		c.Accounting = true
		c.LogApart = true
	})
}

func checkCapacity(t *testing.T, c *Capacity) {
	t.Helper()
	var table strings.Builder
	if err := c.WriteTable(&table); err != nil {
		t.Fatal(err)
	}
	t.Log("\n" + table.String())
	one, two := c.Sizes[0], c.Sizes[1]
	if two.Answers != one.Answers {
		t.Errorf("two nodes: got %+v, want %+v", two.Answers, one.Answers)
	}
	if singles := two.Listed.Singles; 2*singles.Infected < singles.Hosts {
		t.Errorf("single bots: got %+v, want most of them infected", singles)
	}
	if len(two.ResultSeconds) != c.Config.Slices {
		t.Errorf("got %d results, want %d", len(two.ResultSeconds), c.Config.Slices)
	}
	if hasCost := two.Log != nil; hasCost != c.Config.LogApart {
		t.Errorf("cost of the log: got %v, want one only if it is apart", two.Log)
	}
	for _, n := range two.Nodes {
		isMeasured := n.CPUSeconds > 0 && n.PeakBytes > 0
		hasPart := n.Links < one.Nodes[0].Links
		if !isMeasured || !hasPart {
			t.Errorf("got %+v, want its costs, and a part of %d links", n, one.Nodes[0].Links)
		}
	}
}

// Without a feed, the bots of a sampled botnet are found but only watched. The table must not read as a miss.
func TestCapacityShowsWatchList(t *testing.T) {
	hash := strings.Repeat("0", 64)
	size := Size{Nodes: []Node{{}}, Answers: Answers{Scores: hash, Cases: hash, Infected: hash}}
	size.Listed.P2P.Hosts = 1000
	size.Listed.P2P.Watch = 990
	c := Capacity{Sizes: []Size{size}}
	if row := c.answerTable()[1]; !slices.Contains(row, "0; 990 of 1000") {
		t.Errorf("got %q, want 990 of 1000 P2P bots on the watch list", row)
	}
}

func TestCapacityShares(t *testing.T) {
	node := func(cpu float64, megabytes uint64) Node {
		return Node{Cost: Cost{CPUSeconds: cpu, IdleCPUSeconds: 2}, PeakBytes: megabytes * 1e6}
	}
	c := Capacity{Sizes: []Size{
		{Nodes: []Node{node(5, 100), node(3, 150), node(4, 90)}, ResultSeconds: []float64{1, 3}},
		{Nodes: []Node{node(10, 500)}, ResultSeconds: []float64{4}},
	}}
	got := strings.Join(c.costTable()[1], "|")
	if want := "3|5.00|0.50|7.00|0.58|150|0.30|about 1.50|2.0; 3.0"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestCapacityMemory(t *testing.T) {
	c := DefaultCapacityConfig()
	c.Subscribers = 100
	for size, isValid := range map[string]bool{"": true, "8GiB": true, "1000000": true, "lots": false, "8GB": false} {
		c.Memory = size
		if err := c.Validate(); (err == nil) != isValid {
			t.Errorf("%q: got error %v, want valid: %v", size, err, isValid)
		}
	}
}
