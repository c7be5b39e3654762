package story

import (
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// stretch is for how long traffic is generated ahead, unless an activity needs longer.
const stretch = time.Hour

// placeholder stands for a line in the records that wait: its address at their time is not known yet.
var placeholder = subscriber.Address(0)

// activity is something that one line does for a time.
type activity struct {
	verb    string
	line    *line
	router  *router
	malware string            // its family; "" for a benign program
	server  subscriber.Server // zero unless it has one
	// kind returns the behaviour of the next stretch.
	kind    func(*activity) subscriber.Kind
	stretch time.Duration

	from, until time.Time // until is zero while it has no end
	generated   time.Time // up to when its records exist
}

func (a *activity) isOn(t time.Time) bool {
	return !t.Before(a.from) && (a.until.IsZero() || t.Before(a.until))
}

// waiting is a record that its router has not exported yet.
type waiting struct {
	flow.Record
	of    *activity
	isCut bool // it is the last of an activity that has ended
}

// traffic is the activities and their routers.
type traffic struct {
	routers    []*router
	activities []*activity           // those that have ended too
	due        map[int64][]*activity // by the Unix time at which their next stretch begins
	records    map[int64][]waiting   // by the Unix time of their export
}

func newTraffic() traffic {
	return traffic{due: map[int64][]*activity{}, records: map[int64][]waiting{}}
}

func (t *traffic) add(a *activity) {
	a.generated = a.from
	t.activities = append(t.activities, a)
	t.due[a.from.Unix()] = append(t.due[a.from.Unix()], a)
}

// generate makes the next stretch of the activities that need it for the minute that ends at a time.
func (t *traffic) generate(end time.Time, rng *rand.Rand) {
	from := end.Add(-time.Minute)
	for _, a := range t.due[from.Unix()] {
		if !a.isOn(from) {
			continue
		}
		to := from.Add(a.stretch)
		if !a.until.IsZero() && a.until.Before(to) {
			to = a.until
		}
		meter := subscriber.NewRouter(a.router.view, rng.Uint64(), func(r *flow.Record) { t.queue(r, a, end) })
		a.kind(a).Act(meter, placeholder, from, to, rng.Uint64())
		a.generated = to
		t.due[to.Unix()] = append(t.due[to.Unix()], a)
	}
	delete(t.due, from.Unix())
}

// queue keeps a record for the end of the minute in which it ends, or for the next export.
func (t *traffic) queue(r *flow.Record, of *activity, next time.Time) {
	const minuteMS = 60_000
	at := max((r.EndMS+minuteMS-1)/minuteMS*60, next.Unix())
	t.records[at] = append(t.records[at], waiting{Record: *r, of: of})
}

// meter hands the records of the minute that has just ended to their routers.
func (t *traffic) meter(now time.Time) {
	records := t.records[now.Unix()]
	delete(t.records, now.Unix())
	minute := now.Add(-time.Minute)
	for _, router := range t.routers {
		if router.isDown {
			continue
		}
		for i := range records {
			r := &records[i]
			hasHappened := r.isCut || r.of.isOn(minute)
			if r.of.router != router || !hasHappened {
				continue
			}
			if seen, ok := r.pastGarden(); ok && seen.giveAddress(minute) {
				router.unsent = append(router.unsent, seen.Record)
			}
		}
	}
}

// giveAddress replaces the placeholder by the address that the line has in a minute. It reports false if
// the line is not connected.
func (r *waiting) giveAddress(minute time.Time) bool {
	own, port, peer := &r.Src, &r.SrcPort, &r.Dst
	if r.Dst.NetIP() == placeholder {
		own, port, peer = &r.Dst, &r.DstPort, &r.Src
	}
	seen := netip.AddrPortFrom(r.of.line.address, *port)
	if !seen.Addr().IsValid() {
		s := r.of.line.sessionAt(minute)
		if s == nil {
			return false
		}
		seen = s.inside(*port)
		r.StartMS = max(r.StartMS, s.from.UnixMilli())
	}
	*own = flow.AddrFrom(seen.Addr())
	*port = seen.Port()
	if seen.Addr().Is6() && peer.NetIP().Is4() {
		*peer = flow.AddrFrom(asIPv6(peer.NetIP()))
	}
	return true
}

// asIPv6 gives each IPv4 peer a network of its own in 3fff::/20 (RFC 9637).
func asIPv6(peer netip.Addr) netip.Addr {
	a := [16]byte{0x3f, 0xff, 15: 1}
	copy(a[3:], peer.AsSlice())
	return netip.AddrFrom16(a)
}

// end ends the activities that go on and that are chosen, and returns them.
func (t *traffic) end(now time.Time, isChosen func(*activity) bool) (ended []activity) {
	for _, a := range t.activities {
		if a.isOn(now) && isChosen(a) {
			ended = append(ended, *a)
			a.until = now
		}
	}
	t.cutRecords(now)
	return ended
}

// cutRecords ends the long records of the activities that have just ended, and queues them for the next
// export. Without that, a router with a long active timeout would lose the last part of a connection.
func (t *traffic) cutRecords(now time.Time) {
	next := now.Add(time.Minute).Unix()
	var cut []waiting
	for _, at := range slices.Sorted(maps.Keys(t.records)) {
		for i := range t.records[at] {
			r := &t.records[at][i]
			hasLongTimeout := r.of.router.view.ActiveTimeout > time.Minute
			hasBegun := r.StartMS < now.UnixMilli()
			if hasLongTimeout && hasBegun && !r.isCut && r.of.until.Equal(now) {
				cut = append(cut, r.cutAt(now.UnixMilli()))
				r.StartMS = now.UnixMilli() // the rest, which meter drops
			}
		}
	}
	t.records[next] = append(t.records[next], cut...)
}

// cutAt returns the part of a record that has passed the router by a time. Its packets are evenly spread.
func (r waiting) cutAt(ms int64) waiting {
	r.isCut = true
	if r.EndMS <= ms {
		return r
	}
	sampled := int64(r.Packets) / int64(r.Sampling)
	gaps := max(1, sampled-1)
	tookMS := r.EndMS - r.StartMS
	passedGaps := gaps * (ms - r.StartMS) / tookMS
	r.EndMS = r.StartMS + tookMS*passedGaps/gaps
	r.Packets = uint64(passedGaps+1) * uint64(r.Sampling)
	r.Bytes = r.Bytes * uint64(passedGaps+1) / uint64(sampled)
	return r
}
