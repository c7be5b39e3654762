package testbench

import (
	"context"
	"fmt"
	"io"
	"iter"
	"time"

	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

const (
	demoRate = 20_000 // packets per second of all routers, half a million flow records
	// demoAhead is how many records may be on their way before the sender waits for
	// the receiver: some 170 packets, which the kernel's smallest usual receive
	// buffer holds.
	demoAhead = 4000
)

// Delivery counts what a demonstration sent.
type Delivery struct {
	Flows   uint64 `json:"flows"`   // flow records
	Lost    uint64 `json:"lost"`    // of these, not received
	Packets uint64 `json:"packets"` // export packets
}

// startDemoAppliance starts an appliance with short slices, and says where it listens.
func startDemoAppliance(ctx context.Context, progress io.Writer, c ApplianceConfig) (*Appliance, error) {
	c.Slice, c.Flush = 5*time.Second, 500*time.Millisecond
	a, err := StartAppliance(ctx, progress, c)
	if err != nil {
		return nil, err
	}
	_, _ = fmt.Fprintf(progress, "the appliance listens for NetFlow on %s, console http://%s/\n", a.NetFlow, a.HTTPAddress())
	if a.HasSubscribers() {
		_, _ = fmt.Fprintf(progress, "sent RADIUS accounting for %d subscribers to %s\n", len(c.Named), a.Collector().AccountingAddress())
	}
	return a, nil
}

// deliver sends records from three routers that sample 1:sampling, and waits until they are ranked. It
// reads the records twice.
func deliver(ctx context.Context, a *Appliance, records iter.Seq[flow.Record], sampling uint32, progress io.Writer) (Delivery, error) {
	return deliverApart(ctx, a, sampling, progress, records)
}

// deliverApart is [deliver] for parts of which no two share a slice.
func deliverApart(ctx context.Context, a *Appliance, sampling uint32, progress io.Writer, parts ...iter.Seq[flow.Record]) (d Delivery, err error) {
	protocols := []exporter.Protocol{exporter.NetFlow5, exporter.NetFlow9, exporter.IPFIX}
	t, err := openRouters(a.NetFlow, protocols, sampling, exporter.NewPace(demoRate))
	if err != nil {
		return d, err
	}
	defer func() { _ = t.close() }() // everything was sent by then
	var total, missing uint64        // missing records are taken for lost
	for _, records := range parts {
		for range records {
			if total++; total%(1<<16) == 0 && ctx.Err() != nil {
				return d, ctx.Err()
			}
		}
	}
	bar := NewProgress(progress, "sending NetFlow v5, v9 and IPFIX", total, "flows")
	pause := func(sent uint64) error {
		bar.At(sent)
		// Nothing for a while means that packets were lost: go on without.
		want := sent - min(sent, demoAhead+missing)
		if err := AwaitProgress(ctx, a.Received, want, 100*time.Millisecond); err != nil {
			return err
		}
		if received := a.Received(); received < want {
			missing = sent - received
		}
		return nil
	}
	for i, records := range parts {
		if i > 0 {
			if err := a.awaitNextSlice(ctx); err != nil {
				return d, err
			}
		}
		if err := t.sendRecords(ctx, records, pause); err != nil {
			return d, err
		}
		if err := AwaitProgress(ctx, a.Received, t.sent, 2*time.Second); err != nil {
			return d, err
		}
	}
	d = Delivery{Flows: t.sent, Lost: t.sent - min(t.sent, a.Received()), Packets: t.packets()}
	_, _ = fmt.Fprintln(progress, "all flows sent, waiting for the analysis")
	if err := a.AwaitEpoch(ctx); err != nil {
		return d, err
	}
	return d, a.updateSessions(ctx)
}

func (a *Appliance) awaitNextSlice(ctx context.Context) error {
	sliceMS := a.slice.Milliseconds()
	return again.Sleep(ctx, time.Duration(sliceMS-time.Now().UnixMilli()%sliceMS)*time.Millisecond)
}
