package ring

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/report"
)

// Outage is what became of the contacts that a POP's collector wrote while the log of
// its ring was away.
type Outage struct {
	Megabytes float64 `json:"megabytes"` // of batches, both ends of each contact
	Contacts  uint64  `json:"contacts"`
	Lost      uint64  `json:"lost"`    // contacts that did not arrive as they were sent
	Doubled   uint64  `json:"doubled"` // contacts that arrived though none was missing
	Seconds   float64 `json:"seconds"` // from the log's return until all was there
}

// WriteTable writes the outage as a line.
func (o Outage) WriteTable(w io.Writer) error {
	return report.Markdown(w, [][]string{
		{"megabytes", "contacts", "lost", "doubled", "seconds", "MB/s"},
		{fmt.Sprintf("%.0f", o.Megabytes), fmt.Sprint(o.Contacts), fmt.Sprint(o.Lost), fmt.Sprint(o.Doubled), fmt.Sprintf("%.1f", o.Seconds), fmt.Sprintf("%.0f", o.Megabytes/o.Seconds)},
	})
}

// flushContacts fill some 10 MB: what a large POP writes in a second.
const flushContacts = 100_000

// MeasureOutage lets a collector write a volume of contacts into its spool while the
// ring's log is away, and compares what arrives later with what was sent. The log goes
// away once more when half has arrived.
func MeasureOutage(ctx context.Context, megabytes uint64, progress io.Writer) (o Outage, err error) {
	dir, err := os.MkdirTemp("", "flowhound-outage-")
	if err != nil {
		return o, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	p, err := startPOP(ctx, dir)
	if err != nil {
		return o, err
	}
	defer p.stop()
	return p.measure(ctx, megabytes, progress)
}

func (p *pop) measure(ctx context.Context, megabytes uint64, progress io.Writer) (o Outage, err error) {
	if err := p.fill(ctx, megabytes, testbench.NewProgress(progress, "contacts into the spool", megabytes, "MB")); err != nil {
		return o, err
	}
	begin, all := time.Now(), p.forwarder.Status(ctx).WaitingMessages
	for _, left := range []uint64{all / 2, 0} {
		p.ring.Close()
		if p.ring, err = log.Open(ctx, p.ringConfig, quietly()); err != nil {
			return o, err
		}
		if err := p.arrived(ctx, left); err != nil {
			return o, err
		}
	}
	seconds := time.Since(begin).Seconds()
	o, err = p.spool.compare(ctx, p.ring)
	o.Seconds = seconds
	return o, err
}

func quietly() log.Deps { return log.Deps{Logger: slog.New(slog.DiscardHandler)} }

// pop is a collector with its spool, and the log of a ring that it forwards to.
type pop struct {
	ring       *log.Log
	ringConfig log.Config
	spool      *spool
	collector  *collector
	forwarder  *log.Forwarder
}

// startPOP starts both with the settings that they have by default.
func startPOP(ctx context.Context, dir string) (p *pop, err error) {
	p = &pop{ringConfig: log.DefaultConfig()}
	defer func() {
		if err != nil {
			p.stop()
		}
	}()
	p.ringConfig.Dir, p.ringConfig.Listen = filepath.Join(dir, "ring"), "127.0.0.1:0"
	remote, local := log.DefaultConfig(), log.DefaultConfig()
	local.Dir = filepath.Join(dir, "pop")
	if p.ringConfig.Identity, remote.Identity, err = identities(p.ringConfig.Dir, local.Dir); err != nil {
		return p, err
	}
	if p.ring, err = log.Open(ctx, p.ringConfig, quietly()); err != nil {
		return p, err
	}
	p.ringConfig.Listen = p.ring.Addr()
	remote.URL = "nats://" + p.ring.Addr()
	l, err := log.Open(ctx, local, quietly())
	if err != nil {
		return p, err
	}
	p.spool = &spool{Log: l, flushes: map[digest]uint64{}}
	if p.collector, err = publishInto(ctx, p.spool); err != nil {
		return p, err
	}
	if p.forwarder, err = log.NewForwarder(l, collectorName, remote, quietly()); err != nil {
		return p, err
	}
	p.forwarder.Start()
	return p, p.arrived(ctx, 0)
}

// identities makes the ring's identity and that of the collector it invites.
func identities(ring, pop string) (own, invited *identity.Identity, err error) {
	err = errors.Join(os.Mkdir(ring, 0o700), os.Mkdir(pop, 0o700), identity.Found(ring, identity.ID{Role: identity.Detector, Name: "box1"}))
	if err != nil {
		return nil, nil, err
	}
	invitation, err := identity.Invite(ring, identity.ID{Role: identity.Collector, Name: collectorName}, "", 24*time.Hour)
	if err == nil {
		err = identity.Join(pop, invitation)
	}
	if err == nil {
		own, err = identity.Open(ring, quietly().Logger)
	}
	if err == nil {
		invited, err = identity.Open(pop, quietly().Logger)
	}
	return own, invited, err
}

func (p *pop) stop() {
	if p.forwarder != nil {
		p.forwarder.Stop(context.Background())
	}
	if p.collector != nil {
		p.collector.stop()
	}
	if p.ring != nil {
		p.ring.Close()
	}
}

// fill writes flushes while the ring's log is away: each has the same random pairs of
// hosts, a second later.
func (p *pop) fill(ctx context.Context, megabytes uint64, progress *testbench.Progress) error {
	p.ring.Close()
	rng := rand.New(rand.NewPCG(1, 2))
	contacts := make([]flow.Contact, flushContacts)
	for i := range contacts {
		contacts[i] = flow.Contact{
			Local: host(rng.Uint32()), Remote: host(rng.Uint32()), Slice: fedSlice,
			Proto: 6, Port: 443, Bits: flow.BitOut, Out: flow.Counters{Flows: 1, Packets: 10, Bytes: 5000},
		}
	}
	for at := int64(fedSlice) * 300_000; p.spool.bytes < megabytes*1e6; at += 1000 {
		for i := range contacts {
			contacts[i].FirstMS, contacts[i].LastMS = at, at
		}
		if err := p.collector.write(ctx, &publish.Flush{Contacts: contacts, Records: flushContacts}); err != nil {
			return err
		}
		progress.At(min(p.spool.bytes/1e6, megabytes))
	}
	return nil
}

// arrived waits until at most some messages are left to forward.
func (p *pop) arrived(ctx context.Context, left uint64) error {
	for {
		if s := p.forwarder.Status(ctx); s.RemoteUp && s.WaitingMessages <= left {
			return nil
		}
		select {
		case err := <-p.forwarder.Failed():
			return err
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
	}
}

type digest [sha256.Size]byte

// spool is a collector's log that remembers what was written.
type spool struct {
	*log.Log
	bytes   uint64
	flushes map[digest]uint64 // contacts of each
}

var _ publish.Log = (*spool)(nil)

// Append implements [publish.Log].
func (s *spool) Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error) {
	seq, err := s.Log.Append(ctx, last, messages...)
	if err == nil {
		d, contacts := sum(messages)
		s.flushes[d] = contacts
		for _, m := range messages {
			s.bytes += uint64(len(m.Payload))
		}
	}
	return seq, err
}

// sum returns the hash of a flush and how many contacts its commit says it has.
func sum(flush []wire.Message) (d digest, contacts uint64) {
	h := sha256.New()
	for _, m := range flush {
		h.Write([]byte(m.Key))
		h.Write(m.Payload)
	}
	h.Sum(d[:0])
	said, _ := wire.ReadControl(flush[len(flush)-1])
	commit, _ := said.(wire.Commit)
	return d, commit.Contacts / 2
}

// compare reads what the ring's log has and counts what is not there, or there again.
func (s *spool) compare(ctx context.Context, ring *log.Log) (o Outage, err error) {
	newest, err := ring.Last(ctx, wire.CommitKey(collectorName))
	if err != nil {
		return o, err
	}
	missing, flush := maps.Clone(s.flushes), []wire.Message{}
	for e, err := range ring.Read(ctx, 1) {
		if err != nil {
			return o, err
		}
		flush = append(flush, e.Message)
		if _, ok := e.Shard(); ok {
			continue
		}
		d, contacts := sum(flush)
		if _, ok := missing[d]; !ok {
			o.Doubled += contacts
		}
		delete(missing, d)
		if flush = nil; e.Seq >= newest.Seq {
			break
		}
	}
	o.Megabytes = float64(s.bytes) / 1e6
	for d, contacts := range s.flushes {
		o.Contacts += contacts
		if _, ok := missing[d]; ok {
			o.Lost += contacts
		}
	}
	return o, nil
}
