package exporters

import (
	"cmp"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
)

// Sender is an exporter as the checklist needs it. Unlike in [Registry.Status], its Problem and Advice
// are only of faults that last now: not of weaknesses, refused datagrams or counts since the start.
type Sender struct {
	Status
	Address netip.Addr // the zero Addr if nothing has arrived
	Last    time.Time  // of its newest packet
	Silent  bool
	// Uplinks are those that are listed, and SeenUplinks those that its flows suggest.
	Uplinks, SeenUplinks []uint32
}

// Senders returns the admitted exporters, and the configured ones that have sent nothing. Its
// arguments are those of [Registry.Status].
func (r *Registry) Senders(known []decode.Exporter, limited []netip.Addr, nowMS int64) (senders []Sender) {
	l := statusList{nowMS: nowMS, exporters: r.List(), index: map[netip.Addr]int{}}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range known {
		if !l.exporters.Admits(e.Address) { // since a reload
			continue
		}
		s := statusOf(e)
		if s.Problem == "" {
			s.Advice = cmp.Or(r.adviseSaturated(e.Address, nowMS), adviseClock(e), r.samples[e.Address].loss.advice())
		}
		r.addQuality(&s, e.Address, nowMS)
		l.add(e.Address, s, e.LastSeenMS)
		if slices.Contains(limited, e.Address) {
			l.adviseLimited(e.Address)
		}
		s = l.all[len(senders)]
		sender := Sender{Status: s, Address: e.Address, Last: time.UnixMilli(e.LastSeenMS), Silent: *s.LastSeenSeconds > mostSilent}
		sender.Uplinks = r.settings(e.Address).Uplinks
		sender.SeenUplinks, _ = r.seenUplinks(e.Address)
		senders = append(senders, sender)
	}
	l.addSilent()
	for _, s := range l.all[len(senders):] {
		senders = append(senders, Sender{Status: s, Silent: true})
	}
	return senders
}

// loss is what an exporter's sequence numbers say of the last minutes.
type loss struct {
	lost, arrived             uint64  // since the start
	recentLost, recentArrived float64 // halved every minute
}

func (l loss) next(e decode.Exporter, tookMS int64) loss {
	kept := math.Exp2(-math.Abs(float64(tookMS)) / 60_000)
	l.recentLost = max(0, kept*l.recentLost+float64(e.Lost)-float64(l.lost)) // a late packet lowers Lost
	l.recentArrived = max(0, kept*l.recentArrived+float64(e.Arrived)-float64(l.arrived))
	l.lost, l.arrived = e.Lost, e.Arrived
	return l
}

func (l loss) advice() string {
	const leastLost = 100 // more than the records of a packet or two
	share := l.recentLost / max(1, l.recentLost+l.recentArrived)
	if l.recentLost < leastLost || share <= mostLost {
		return ""
	}
	return fmt.Sprintf(adviseLost, math.Ceil(100*share))
}

// Refusal is a run of datagrams from one source that were refused for one reason.
type Refusal struct {
	Address      netip.Addr
	Reason       string // [NotConfigured], or the decoder's
	IsExport     bool   // the last one began like NetFlow, IPFIX or sFlow
	IsAccounting bool   // it was RADIUS accounting
	Packets      uint64
	Last         time.Time
}

// Refusals returns those of the last hour by address, without the sources that a reload has admitted.
func (r *Registry) Refusals(nowMS int64) (all []Refusal) {
	for _, s := range r.refused.list(nowMS) {
		if s.reason == NotConfigured && r.List().Admits(s.addr) {
			continue
		}
		all = append(all, Refusal{s.addr.Unmap(), s.reason, s.version != 0, s.isAccounting, s.count, time.UnixMilli(s.lastMS)})
	}
	slices.SortFunc(all, func(a, b Refusal) int { return a.Address.Compare(b.Address) })
	return all
}
