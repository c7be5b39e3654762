package report

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	poolLines   = 1000 // that reconnect daily
	poolBots    = 100  // the first lines
	poolSpare   = 5    // addresses, so that a free one is soon taken
	poolSlice   = 5 * time.Minute
	poolInterim = 30 * time.Minute
	poolDay     = 24 * time.Hour
)

// tenure is the truth about one session.
type tenure struct {
	name        string
	address     netip.Addr
	from, until time.Time
}

// arrival is an accounting record on its way.
type arrival struct {
	at time.Time
	subscribers.Update
}

// planSessions returns three days of sessions from begin on, by line.
func planSessions(random *rand.Rand, begin time.Time) [][]tenure {
	free := make([]netip.Addr, poolLines+poolSpare)
	for i := range free {
		free[i] = netip.AddrFrom4([4]byte{100, 64, byte(i >> 8), byte(i)})
	}
	lines := make([][]tenure, poolLines)
	order := random.Perm(poolLines)
	for day := range 4 {
		for turn, i := range order {
			from := begin.Add(time.Duration(day-1)*poolDay + time.Duration(turn)*poolDay/poolLines).Truncate(time.Second)
			if day > 0 {
				free = append(free, lines[i][day-1].address)
			}
			lines[i] = append(lines[i], tenure{fmt.Sprint("line-", i), free[0], from, from.Add(poolDay - 10*time.Second)})
			free = free[1:]
		}
	}
	return lines
}

// planAccounting returns the records of sessions in the order of their arrival. A share of them is
// lost, and the same share up to 20 minutes late.
func planAccounting(random *rand.Rand, lines [][]tenure, share float64) (records []arrival) {
	for id, s := range slices.Concat(lines...) {
		send := func(kind subscribers.Kind, at time.Time) {
			u := subscribers.Update{Kind: kind, Name: s.name, Session: fmt.Sprint(id), NAS: "bng", Time: at, Elapsed: at.Sub(s.from)}
			u.Prefixes = []netip.Prefix{netip.PrefixFrom(s.address, 32)}
			switch luck := random.Float64(); {
			case luck < share:
			case luck < 2*share:
				records = append(records, arrival{at.Add(time.Duration(random.Int64N(int64(20 * time.Minute)))), u})
			default:
				records = append(records, arrival{at, u})
			}
		}
		send(subscribers.Start, s.from)
		for at := s.from.Add(poolInterim); at.Before(s.until); at = at.Add(poolInterim) {
			send(subscribers.Interim, at)
		}
		send(subscribers.Stop, s.until)
	}
	slices.SortStableFunc(records, func(a, b arrival) int { return a.at.Compare(b.at) })
	return records
}

func (s tenure) has(at time.Time) bool { return !at.Before(s.from) && !at.After(s.until) }

// collect lists a bot's flow under the host that a collector gives it now.
func collect(keys *keyring, table *subscribers.Table, listed map[string]notice.Host, s tenure, at time.Time) {
	sent := &flow.Evidence{Time: at, Proto: 6, SrcPort: 40000, DstPort: 23}
	host := keys.name(flow.AddrFrom(s.address))
	switch h := table.Holder(s.address, sent.Proto, sent.SrcPort, at); h.Certainty {
	case subscribers.Ambiguous:
		return
	case subscribers.Confirmed, subscribers.Unconfirmed:
		sent.Public = host
		host = keys.name(h.Subscriber)
	}
	listed[host] = notice.Host{Score: 85, Findings: []score.Part{{Kind: "scan", Weight: 85, Case: 1, Time: at, Flow: sent}}}
}

// tally is what an abuse desk got.
type tally struct{ incidents, named, wrong, quiet int }

// reconnect plays three days in which the bots never pause.
func reconnect(t *testing.T, seed uint64, share float64) (got tally) {
	keys, err := openKeyring(newBench(t).deps.KeyFile)
	if err != nil {
		t.Fatal(err)
	}
	random, begin := rand.New(rand.NewPCG(seed, 0)), time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)
	lines := planSessions(random, begin)
	records := planAccounting(random, lines, share)
	table := subscribers.New(keys.Namer(), keys.IPv6Prefix())
	rules := DefaultConfig().rules()
	rules.MaxPerHour = poolLines
	listed, named := map[string]notice.Host{}, map[string]bool{}
	var st notice.State
	for now := begin; now.Before(begin.Add(3 * poolDay)); now = now.Add(poolSlice) {
		for ; len(records) > 0 && !records[0].at.After(now); records = records[1:] {
			table.Apply(records[0].Update)
		}
		for _, s := range slices.Concat(lines[:poolBots]...) {
			if s.has(now) {
				collect(keys, table, listed, s, now)
			}
		}
		maps.DeleteFunc(listed, func(_ string, h notice.Host) bool { return now.Sub(h.Findings[0].Time) > poolDay })
		v, _ := hindsight{keys, table, st.Customers}.attribute(listed)
		v.Now, v.Watched = now, poolSlice
		for _, e := range st.Step(v, rules) {
			events, err := keys.reveal([]queued{{Event: e}})
			if err != nil {
				t.Fatal(err)
			}
			name, address := events[0].Subscriber, events[0].Host.Addr()
			isRight := func(s tenure) bool { return s.name == name && s.address == address && s.has(e.Flow().Time) }
			switch {
			case name == "":
			case slices.ContainsFunc(slices.Concat(lines[:poolBots]...), isRight):
				named[name] = true
			default:
				got.wrong++
			}
			if e.Incident == e.ID {
				got.incidents++
			}
			if e.Type == notice.Quiet {
				got.quiet++
			}
		}
	}
	got.named = len(named)
	return got
}

func TestDailyReconnects(t *testing.T) {
	if got, want := reconnect(t, 1, 0), (tally{incidents: poolBots, named: poolBots}); got != want {
		t.Errorf("with all accounting: got %+v, want %+v", got, want)
	}
	for seed := range uint64(2) {
		// A bot whose Start is missing is an address until its next record, and may get a notice as that.
		got := reconnect(t, seed, 0.05)
		t.Logf("seed %d: %+v", seed, got)
		if got.wrong > 0 || got.quiet > 0 || got.named != poolBots {
			t.Errorf("seed %d, 5 %% lost and 5 %% late: got %+v, want all bots named, nobody else, and none quiet", seed, got)
		}
	}
}
