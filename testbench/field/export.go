package field

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

const (
	// activeTimeout is how long a router waits before it tells of a flow that goes on.
	activeTimeout = 60_000 // ms
	// flushed is how much of the traffic is sent for each flush of the collector: as much as
	// there is in one of its usual flushes.
	flushed = 10_000 // ms
	// mostFlushes bounds how many there are for long captures.
	mostFlushes = 300

	// The appliance has shorter slices and flushes than usual, as the traffic is sent faster
	// than it was.
	slice    = 10 * time.Second
	flush    = 200 * time.Millisecond
	patience = 10 * time.Second // that no flow arrives
)

// export returns the traffic as a router tells of it that does not know IPv6: cut by the
// active timeout, in the order of its ends, as if it had just ended.
func (n *network) export() (records []flow.Record, err error) {
	for _, file := range n.files {
		_, err := truth.ReadFlows(file, func(r *flow.Record) {
			if !r.Src.Is4() || !r.Dst.Is4() {
				return
			}
			if last := len(records) - 1; r.Proto == protoTCP && r.TCPFlags == 0 {
				r.TCPFlags = flow.TCPSyn
				if last >= 0 && records[last].Src == r.Dst && records[last].Dst == r.Src && records[last].StartMS == r.StartMS {
					r.TCPFlags |= flow.TCPAck // it is the answer
					records[last].TCPFlags |= flow.TCPAck
				}
			}
			records = append(records, *r)
		})
		if err != nil {
			return nil, err
		}
	}
	for i := range records { // the pieces go behind
		for records[i].EndMS-records[i].StartMS > activeTimeout {
			piece := records[i]
			share := uint64(activeTimeout)
			piece.EndMS = piece.StartMS + activeTimeout
			piece.Bytes = piece.Bytes * share / uint64(records[i].EndMS-records[i].StartMS)
			records[i].StartMS, records[i].Bytes = piece.EndMS, records[i].Bytes-piece.Bytes
			records = append(records, piece)
		}
	}
	slices.SortStableFunc(records, func(a, b flow.Record) int { return cmp.Compare(a.EndMS, b.EndMS) })
	return records, nil
}

const protoTCP = 6

// watchLive sends the traffic as NetFlow v5 to an appliance, and returns the cases that it
// shows then.
func (n *network) watchLive(ctx context.Context) (said *truth.Report, err error) {
	records, err := n.export()
	if err != nil {
		return nil, err
	}
	a, err := testbench.StartAppliance(ctx, io.Discard, testbench.ApplianceConfig{Slice: slice, Flush: flush})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, a.Stop()) }()
	if err := send(ctx, a, records); err != nil {
		return nil, err
	}
	if err := a.AwaitEpoch(ctx); err != nil {
		return nil, err
	}
	said = new(truth.Report)
	for _, x := range a.Found() {
		hosts, err := a.Members(x.Case)
		if err != nil {
			return nil, err
		}
		said.Cases = append(said.Cases, truth.Case{Summary: x.Summary, Hosts: hosts})
	}
	return said, nil
}

// send sends records one flush after the other, with the times that they would have if the
// last one ended now.
func send(ctx context.Context, a *testbench.Appliance, records []flow.Record) (err error) {
	if len(records) == 0 {
		return errors.New("nothing to send")
	}
	now := time.Now().UnixMilli()
	shift := now - records[len(records)-1].EndMS
	router, err := exporter.New(exporter.Config{Protocol: exporter.NetFlow5, BootMS: records[0].StartMS + shift - 24*time.Hour.Milliseconds()})
	if err != nil {
		return err
	}
	socket, err := exporter.OpenSender(exporter.SenderConfig{Target: a.NetFlow, Pace: exporter.NewPace(5000)})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, socket.Close()) }()
	emit := func(packet []byte) error { return socket.Send(ctx, packet) }
	step := max(flushed, (records[len(records)-1].EndMS-records[0].EndMS)/mostFlushes)
	sent, until := uint64(0), records[0].EndMS+step
	for i := range records {
		r := records[i]
		r.StartMS, r.EndMS = r.StartMS+shift, r.EndMS+shift
		if err := router.Add(&r, now, emit); err != nil {
			return err
		}
		sent++
		if i+1 < len(records) && records[i+1].EndMS < until {
			continue
		}
		if err := router.Flush(now, emit); err != nil {
			return err
		}
		if err := testbench.AwaitProgress(ctx, a.Received, sent, patience); err != nil {
			return err
		}
		if lost := sent - min(sent, a.Received()); lost > 0 {
			return fmt.Errorf("%d of %d flow records were lost", lost, sent)
		}
		time.Sleep(2 * flush)
		if i+1 < len(records) {
			until = records[i+1].EndMS + step
		}
	}
	return nil
}
