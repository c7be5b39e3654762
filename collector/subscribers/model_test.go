package subscribers

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

// session is what really happened.
type session struct {
	name, id    string
	address     netip.Addr
	from, until time.Time
}

// busyPool returns a day of sessions in which each address goes to the next line within minutes.
func busyPool(rng *rand.Rand) (sessions []session) {
	const addresses, lines = 40, 60
	seconds := func(most int) time.Duration { return time.Duration(rng.IntN(most)) * time.Second }
	var addressFree [addresses]time.Time
	var lineFree [lines]time.Time
	for now := at("0s"); now.Before(at("24h")); now = now.Add(seconds(10)) {
		a, line := rng.IntN(addresses), rng.IntN(lines)
		if now.Before(addressFree[a]) || now.Before(lineFree[line]) {
			continue
		}
		until := now.Add(time.Minute + seconds(3*3600))
		addressFree[a], lineFree[line] = until, until
		address := netip.AddrFrom4([4]byte{192, 0, 2, byte(a + 1)})
		sessions = append(sessions, session{fmt.Sprint("line", line), fmt.Sprint(len(sessions)), address, now, until})
	}
	return sessions
}

// records returns the accounting of a session, with an interim update every ten minutes.
func (s session) records() (updates []Update) {
	add := func(kind Kind, when time.Time) {
		u := Update{Kind: kind, Name: s.name, Session: s.id, NAS: "bng", Time: when, Reported: when, Elapsed: when.Sub(s.from)}
		u.Prefixes = []netip.Prefix{netip.PrefixFrom(s.address, 32)}
		updates = append(updates, u)
	}
	add(Start, s.from)
	for when := s.from.Add(10 * time.Minute); when.Before(s.until); when = when.Add(10 * time.Minute) {
		add(Interim, when)
	}
	add(Stop, s.until)
	return updates
}

// network is what happens to records on their way, in shares of them.
type network struct {
	lost, late, repeated float64
	noTimestamps         bool
}

// deliver returns the records that arrive, in that order. Delay is not declared in Acct-Delay-Time.
func (n network) deliver(rng *rand.Rand, sessions []session) (arrivals []Update) {
	delayed := func(u Update) Update {
		u.Time = u.Time.Add(time.Duration(rng.IntN(600)) * time.Second)
		return u
	}
	for _, s := range sessions {
		for _, u := range s.records() {
			if n.noTimestamps {
				u.Reported = time.Time{}
			}
			if rng.Float64() < n.repeated {
				arrivals = append(arrivals, delayed(u))
			}
			if rng.Float64() < n.late {
				u = delayed(u)
			}
			if rng.Float64() >= n.lost {
				arrivals = append(arrivals, u)
			}
		}
	}
	slices.SortStableFunc(arrivals, func(a, b Update) int { return a.Time.Compare(b.Time) })
	return arrivals
}

// Whatever is lost, late or repeated, a confirmed holder is the true one: at any moment, not only when
// all records are in.
func TestNoWrongHolder(t *testing.T) {
	f := func(name string, n network, leastConfirmed float64) {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(peer.Size(2, 1)) {
				rng := rand.New(rand.NewPCG(seed, 0))
				sessions := busyPool(rng)
				table := newTable(t)
				for _, u := range n.deliver(rng, sessions) {
					table.Apply(u)
					// A NAS is not known to send interim updates until it has.
					if u.Time.After(at("1h")) {
						checkRecent(t, table, sessions, u, seed)
					}
				}
				if share := confirmedShare(table, sessions); share < leastConfirmed {
					t.Errorf("seed %d: %.3f of the time is confirmed, want %.3f", seed, share, leastConfirmed)
				}
			}
		})
	}
	f("all arrives", network{}, 0.99)
	f("5 % lost, late and repeated", network{lost: 0.05, late: 0.05, repeated: 0.05}, 0.97)
	f("a third", network{lost: 0.3, late: 0.3, repeated: 0.3}, 0.85)
	// Without timestamps it takes one record of the session that is on time. These seeds have that.
	f("5 % without timestamps", network{lost: 0.05, late: 0.05, repeated: 0.05, noTimestamps: true}, 0.95)
}

// checkRecent asks for the holders of a record's address in the half hour before it.
func checkRecent(t *testing.T, table *Table, sessions []session, u Update, seed uint64) {
	t.Helper()
	address := u.Prefixes[0].Addr()
	for _, s := range sessions {
		if s.address != address {
			continue
		}
		// Within the clocks' tolerance after a session, its holder still fits.
		first := slices.MaxFunc([]time.Time{s.from.Add(5 * time.Second), u.Time.Add(-30 * time.Minute)}, time.Time.Compare)
		last := slices.MinFunc([]time.Time{s.until.Add(-5 * time.Second), u.Time}, time.Time.Compare)
		for when := first; when.Before(last); when = when.Add(20 * time.Second) {
			if h := table.Holder(address, 0, 0, when); h.Certainty == Confirmed && h.Name != s.name {
				t.Fatalf("seed %d: after %+v: %s at %s: got %s in session %s, want %+v", seed, u, address, when, h.Name, h.Session, s)
			}
		}
	}
}

func confirmedShare(table *Table, sessions []session) float64 {
	var confirmed, all float64
	for _, s := range sessions {
		for when := s.from.Add(30 * time.Second); when.Before(s.until); when = when.Add(time.Minute) {
			all++
			if describe(table.Holder(s.address, 0, 0, when)) == s.name {
				confirmed++
			}
		}
	}
	return confirmed / all
}
