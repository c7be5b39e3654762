// Package moves writes the stories of the benchmark "moves": three weeks in which a botnet's C2 server, a
// vendor's cloud, a mining pool and benign services change their addresses, and the operator gives one
// verdict. docs/accuracy.md describes the method. All rates are assumptions.
package moves

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

const day = 24 * time.Hour

// The times of a story, from its beginning.
const (
	// startAt lets flowhound report poll a few minutes after an analysis.
	startAt = 4 * time.Minute
	// trafficAt is the first minute in which the appliance runs.
	trafficAt = startAt + time.Minute
	// verdictAt follows the analysis of the first day. Each later day has a round at the same time.
	verdictAt = day + 3*time.Minute
	end       = 21 * day
)

// setup has long timers, since every analysis and every poll is computed. The notices of the verdict can
// exceed the default of max_per_hour.
const setup = `$ write flowhound.yaml
< slice: 1h
< collector: {customers: [100.64.0.0/10], flush: 1m}
< detector: {snapshot_slices: 24}
< report: {automatic: [scan, flood, listed], interval: 2h, max_per_hour: 1000}
$ router 192.0.2.1 sampling=%d active=1h export=5m
`

// Story returns the text of a story without its results. The router samples one packet of so many. The
// seed alone decides who uses which server and when.
func Story(seed uint64, sampling int) string {
	n := newNetwork(seed)
	n.step(startAt, "start")
	n.addBrowsing(sampling)
	n.addCloud()
	n.addServices()
	n.addBotnet(sampling)
	n.addOperator()
	return fmt.Sprintf(setup, sampling) + n.text()
}

// Digest returns the comments and the results of a story that was told: the true moves, the operator's
// decisions, the innocents and the figures.
func Digest(told string) string {
	var digest strings.Builder
	for line := range strings.Lines(told) {
		isStep := strings.HasPrefix(line, "$ ")
		isInput := strings.HasPrefix(line, "< ")
		if !isStep && !isInput {
			digest.WriteString(line)
		}
	}
	return digest.String()
}

func (n *network) addOperator() {
	n.note(verdictAt, "the verdict")
	n.step(verdictAt, "confirm %s", c2Address(0))
	for at := verdictAt + day; at < end; at += day {
		n.note(at, "the daily round, and the last 24 hours")
		n.step(at, "triage follow")
		n.step(at, "truth from=%s | grep ^bot-days", at-day)
	}
	n.note(end, "the innocents")
	n.step(end, "innocents")
	n.note(end, "the figures")
	n.step(end, "truth from=%s", day)
}

// entry is a step or a comment.
type entry struct {
	at   time.Duration
	text string
}

// network is a story in the making.
type network struct {
	rng     *rand.Rand
	owners  []customer // of the vendor's device, in random order
	entries []entry    // those of one time are in the order of the story
}

func newNetwork(seed uint64) *network {
	n := &network{rng: rand.New(rand.NewPCG(seed, 0))}
	n.owners = n.someCustomers(owners)
	return n
}

func (n *network) step(at time.Duration, format string, args ...any) {
	n.entries = append(n.entries, entry{at, "$ " + fmt.Sprintf(format, args...)})
}

// note adds a comment, with the time as the results of a story print it.
func (n *network) note(at time.Duration, format string, args ...any) {
	begin := time.Date(2024, time.January, 1, 0, 0, 0, 0, time.UTC)
	clock := begin.Add(at).Format("Mon Jan 2 15:04")
	n.entries = append(n.entries, entry{at, "# " + clock + " " + fmt.Sprintf(format, args...)})
}

// text returns the entries up to the end, with the waits between them.
func (n *network) text() string {
	slices.SortStableFunc(n.entries, func(a, b entry) int { return cmp.Compare(a.at, b.at) })
	var text strings.Builder
	var now time.Duration
	for _, e := range n.entries {
		if e.at > end {
			break
		}
		if e.at > now {
			fmt.Fprintf(&text, "$ wait %s | hide\n", e.at-now)
		}
		fmt.Fprintln(&text, e.text)
		now = max(e.at, trafficAt) // start takes a minute
	}
	return text.String()
}

// exponential draws whole minutes, at least one.
func (n *network) exponential(mean time.Duration) time.Duration {
	drawn := time.Duration(n.rng.ExpFloat64() * float64(mean))
	return max(time.Minute, drawn.Truncate(time.Minute))
}

// between draws whole minutes.
func (n *network) between(least, most time.Duration) time.Duration {
	drawn := least + time.Duration(n.rng.Int64N(int64(most-least)))
	return drawn.Truncate(time.Minute)
}

func (n *network) oneIn(times int) bool { return n.rng.IntN(times) == 0 }

// moveTimes draws when a server moves. It keeps each address for six hours at least.
func (n *network) moveTimes(mean, notBefore time.Duration) (times []time.Duration) {
	const shortestStay = 6 * time.Hour
	at := max(notBefore, shortestStay, n.exponential(mean))
	for at < end {
		times = append(times, at)
		at += max(shortestStay, n.exponential(mean))
	}
	return times
}
