package ring

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/testbench/edge"
	"github.com/flowhound/flowhound/testbench/process"
)

// measureRing lets some detectors take a recording, in a directory that it removes.
func (c CapacityConfig) measureRing(ctx context.Context, s *edge.Scenario, rec *recording, dir string, nodes int) (size Size, err error) {
	d := &deployment{ring: ring{dir: dir}, config: c}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	defer d.kill()
	size.Nodes = make([]Node, nodes)
	c.tell("ring of %d: reading the log", nodes)
	if err := d.prepare(ctx, rec, nodes); err != nil {
		return size, err
	}
	if err := d.fill(ctx, rec); err != nil {
		return size, err
	}
	c.tell("ring of %d: %d steady slices", nodes, c.Slices)
	if err := d.measureCosts(ctx, rec, &size); err != nil {
		return size, err
	}
	if err := d.describe(ctx, &size); err != nil {
		return size, err
	}
	if size.Answers, err = d.hashAnswers(ctx); err != nil {
		return size, err
	}
	scores, err := d.members[0].listedScores(ctx)
	if err != nil {
		return size, err
	}
	size.Listed, err = s.Judge(scores)
	return size, err
}

// fill lets the detectors build their graph from the log, and restarts them from their snapshots.
// To read hours of the log at once fills the caches of its server, which a steady one never does.
func (d *deployment) fill(ctx context.Context, rec *recording) error {
	fewerCollections := "GOGC=" + cmp.Or(os.Getenv("GOGC"), "100") // saves time in the start that is not measured
	if err := d.launch(ctx, rec.filled, fewerCollections); err != nil {
		return err
	}
	if err := d.shutDown(); err != nil {
		return err
	}
	return d.launch(ctx, rec.filled)
}

// usage is CPU time and the time in which it was used, in seconds.
type usage struct {
	cpu     []float64 // of each detector, and last of this process
	elapsed float64
}

// meter returns the usage while f runs.
func (d *deployment) meter(f func() error) (usage, error) {
	before, err := d.cpuClocks()
	if err != nil {
		return usage{}, err
	}
	begun := time.Now()
	if err := f(); err != nil {
		return usage{}, err
	}
	u := usage{elapsed: time.Since(begun).Seconds()}
	after, err := d.cpuClocks()
	for i := range after {
		u.cpu = append(u.cpu, (after[i] - before[i]).Seconds())
	}
	return u, err
}

func (d *deployment) cpuClocks() (clocks []time.Duration, err error) {
	var pids []int
	for _, m := range d.members {
		pids = append(pids, m.PID())
	}
	for _, pid := range append(pids, os.Getpid()) {
		used, err := process.CPUClock(pid)
		if err != nil {
			return nil, err
		}
		clocks = append(clocks, used)
	}
	return clocks, nil
}

// meterIdle returns the usage while nothing is written to the log.
func (d *deployment) meterIdle(ctx context.Context, duration time.Duration) (usage, error) {
	return d.meter(func() error { return again.Sleep(ctx, duration) })
}

// idleRates returns the share of a core that each process needs while it is idle. It is the median of
// some looks, so that one garbage collection does not count for the whole of a slice.
func (d *deployment) idleRates(ctx context.Context) (medians []float64, err error) {
	const looks = 5
	rates := make([][]float64, len(d.members)+1)
	for range looks {
		u, err := d.meterIdle(ctx, d.config.Idle/looks)
		if err != nil {
			return nil, err
		}
		for i, used := range u.cpu {
			rates[i] = append(rates[i], used/u.elapsed)
		}
	}
	for _, own := range rates {
		slices.Sort(own)
		medians = append(medians, own[looks/2])
	}
	return medians, nil
}

// settle waits for the work that follows a result, such as storing checkpoints: until no detector is
// busy, or for some seconds.
func (d *deployment) settle(ctx context.Context) error {
	const (
		look      = 300 * time.Millisecond
		mostLooks = 30
		busyShare = .1 // of a core
	)
	for range mostLooks {
		u, err := d.meterIdle(ctx, look)
		if err != nil {
			return err
		}
		busiest := slices.Max(u.cpu[:len(d.members)])
		if busiest < busyShare*u.elapsed {
			break
		}
	}
	return nil
}

// measureCosts plays the steady slices, and then leaves the detectors idle.
func (d *deployment) measureCosts(ctx context.Context, rec *recording, size *Size) error {
	l, err := d.dialLog(ctx)
	if err != nil {
		return err
	}
	defer l.Close()
	steady, err := d.meter(func() (err error) {
		size.ResultSeconds, err = d.playSteady(ctx, rec, rec.appenderTo(l))
		return err
	})
	if err != nil {
		return err
	}
	idle, err := d.idleRates(ctx)
	if err != nil {
		return err
	}
	played := float64(d.config.Slices)
	skipped := max(0, edge.SliceLength.Seconds()-steady.elapsed/played)
	costOf := func(i int) Cost {
		return Cost{CPUSeconds: steady.cpu[i] / played, IdleCPUSeconds: idle[i] * skipped}
	}
	for i, m := range d.members {
		size.Nodes[i].Cost = costOf(i)
		if size.Nodes[i].PeakBytes, err = m.PeakRSS(); err != nil {
			return err
		}
	}
	if d.config.LogApart {
		own := costOf(len(d.members))
		size.Log = &own
	}
	return nil
}

// playSteady writes the steady slices, each when the one before has its result. It returns the
// seconds from the end of each to its result.
func (d *deployment) playSteady(ctx context.Context, rec *recording, to appender) (waits []float64, err error) {
	closed := rec.filled
	var written uint64
	for transaction, err := range rec.steadyTransactions() {
		if err != nil {
			return nil, err
		}
		endsSlice := endedBy(transaction) > closed
		if endsSlice {
			// In real time, the detectors have read the rest of the slice by now.
			if err := d.awaitPosition(ctx, written); err != nil {
				return nil, err
			}
		}
		if written, err = to.append(ctx, transaction...); err != nil {
			return nil, err
		}
		if !endsSlice {
			continue
		}
		closed++
		ended := time.Now()
		published, err := d.awaitResult(ctx, closed)
		if err != nil {
			return nil, err
		}
		waits = append(waits, max(0, published.Sub(ended).Seconds()))
	}
	return waits, d.settle(ctx)
}

// describe notes the graph of each detector. It is an error if one of them has left the ring.
func (d *deployment) describe(ctx context.Context, size *Size) error {
	for i, m := range d.members {
		status, err := m.status(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
		if status.Links == 0 {
			return m.Fault(fmt.Errorf("%s has no part of the graph", m.name))
		}
		size.Nodes[i].Name = m.name
		size.Nodes[i].Links = status.Links
		size.Incomplete = size.Incomplete || status.WindowIncomplete
	}
	return nil
}

// hashAnswers returns what the detectors say. It is an error if they differ. Only one is asked for
// the scores, as it gathers them from all.
func (d *deployment) hashAnswers(ctx context.Context) (all Answers, err error) {
	for i, m := range d.members {
		var own Answers
		if own.Cases, err = m.hashCases(ctx); err != nil {
			return all, fmt.Errorf("%s: %w", m.name, err)
		}
		if own.Infected, err = m.hashInfected(ctx); err != nil {
			return all, fmt.Errorf("%s: %w", m.name, err)
		}
		if i > 0 && own != all {
			return all, fmt.Errorf("%s has %+v, %s has %+v", m.name, own, d.members[0].name, all)
		}
		all = own
	}
	all.Scores, err = d.members[0].hashScores(ctx)
	return all, err
}

// The paths of the whole lists.
const (
	infectedList = "infected?top=1000000"
	watchList    = infectedList + "&watch=true"
)

// hashInfected returns the SHA-256 of the infected list with its findings.
func (m *member) hashInfected(ctx context.Context) (string, error) {
	var list struct {
		Hosts json.RawMessage `json:"hosts"`
	}
	if err := m.get(ctx, infectedList, &list); err != nil {
		return "", err
	}
	sum := sha256.Sum256(list.Hosts)
	return hex.EncodeToString(sum[:]), nil
}

// listedScores returns the bot score of each pseudonym on the infected list or the watch list.
func (m *member) listedScores(ctx context.Context) (map[string]int, error) {
	scores := map[string]int{}
	for _, path := range []string{infectedList, watchList} {
		var list api.Infected
		if err := m.get(ctx, path, &list); err != nil {
			return nil, fmt.Errorf("%s: %w", m.name, err)
		}
		for _, h := range list.Hosts {
			scores[h.Pseudonym] = h.Score
		}
	}
	return scores, nil
}
