package load

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/testbench/report"
)

// Loss is what a collector on one core lost of what another core sent as fast as it could.
type Loss struct {
	Seconds float64 `json:"seconds"`
	Sent    uint64  `json:"flows_sent"`
	Taken   uint64  `json:"flows_taken"`     // of those, by the collector's own account
	Dropped uint64  `json:"packets_dropped"` // by the kernel
	CPU     float64 `json:"cpu_share"`       // of the core that the collector took
}

// allNew is FlowHound under traffic in which no pair of hosts comes again, so that nothing merges
// while it waits.
const allNew = ownName + " of ever new hosts"

// lossRows wants no loss of FlowHound, and shows what its peer lost.
func lossRows(all map[string]Loss) (rows []report.Row) {
	for _, name := range []string{ownName, allNew, peers[0].name} {
		l, ok := all[name]
		if !ok {
			continue
		}
		share := 100 * float64(l.Sent-min(l.Sent, l.Taken)) / float64(l.Sent)
		x := report.AtMost(fmt.Sprintf("lost by %s, a core sending for %.0f s", name, l.Seconds), share, 0, "%.2f", " %")
		x.Value += fmt.Sprintf(" of %.2f Mflows/s, with %.0f %% of a core; %d packets by the kernel", float64(l.Sent)/l.Seconds/1e6, 100*l.CPU, l.Dropped)
		if name == peers[0].name {
			x.Target, x.Met = "", ""
		}
		rows = append(rows, x)
	}
	return rows
}

// apart runs f on the sender's core, if there are two.
func apart(f func() error) error {
	if _, core, ok := cores(); ok {
		return pinned(core, f)
	}
	return f()
}

// measureLoss sends ordinary traffic at full speed to FlowHound, then to its fastest peer
// if that is there, and then that of ever new hosts.
func (r *run) measureLoss() error {
	r.result.Loss = map[string]Loss{}
	receivers := r.receivers()
	for _, p := range receivers[:min(2, len(receivers))] {
		r.say("%s …", p.name)
		l, err := r.lossOf(p, false)
		if err != nil {
			return err
		}
		r.result.Loss[p.name] = l
	}
	l, err := r.lossOf(r.own(), true)
	r.result.Loss[allNew] = l
	return err
}

func (r *run) lossOf(which peer, renews bool) (l Loss, err error) {
	p, s, f, dir, err := r.start(which, r.pipe[24], collector.DefaultConfig().ReceiveBuffer)
	if err != nil {
		return l, err
	}
	defer os.RemoveAll(dir)
	defer p.Kill()
	defer s.close()
	f.renews = renews
	before, err := quiet(r.ctx, p)
	if err != nil {
		return l, errors.Join(err, f.close())
	}
	begin := time.Now()
	err = apart(func() error { return r.stream(f, begin.Add(r.cfg.Loss)) })
	l.Seconds = time.Since(begin).Seconds()
	l.CPU = (p.CPU() - before).Seconds() / l.Seconds
	if err := errors.Join(err, f.close()); err != nil {
		return l, err
	}
	if _, err := quiet(r.ctx, p); err != nil {
		return l, err
	}
	_, _, drops := s.memory()
	if _, err := p.Stop(which.signal); err != nil {
		return l, err
	}
	took, err := which.taken(p, dir, f)
	if err != nil {
		return l, p.Fault(err)
	}
	l.Sent, l.Taken, l.Dropped = f.flows, took.Records, uint64(drops)
	return l, nil
}

// stream sends until a moment.
func (r *run) stream(f *filler, until time.Time) error {
	if err := f.templates(r.ctx); err != nil {
		return err
	}
	for time.Now().Before(until) {
		if err := f.fill(r.ctx, exporters*burst); err != nil {
			return err
		}
	}
	return nil
}
