package report

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	poolDay     = 24 * time.Hour
	poolDays    = 3
	poolOffline = 10 * time.Second // between two sessions of a line
	poolInterim = 30 * time.Minute
	poolLatest  = 20 * time.Minute // of a late record
	poolExport  = 15 * time.Second // from a flow to its record

	// A bot scans so many addresses within scanTime, three times in a session.
	scanTargets = 40
	scanTime    = 5 * time.Minute
	visitEvery  = 6 * time.Hour // of each line, on average
)

var (
	poolBegin  = time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)
	poolPrefix = netip.MustParsePrefix("100.64.0.0/10")
)

// tenure is the truth about one session. Its times count from poolBegin.
type tenure struct {
	name, session string
	address       netip.Addr
	from, until   time.Duration
	isBot         bool
}

// pool is an ISP whose lines reconnect daily, one after another. It has one spare address, so each line
// gets the address that the line before it has just given up.
type pool struct {
	random    *rand.Rand
	sessions  []tenure
	byAddress map[netip.Addr][]tenure
	// spoiled is the share of the accounting that is lost, and also the share that is late.
	spoiled float64

	// What is on its way to the collector.
	accounting []arrival[subscribers.Update]
	flows      []arrival[flow.Record]
}

type arrival[T any] struct {
	at   time.Duration
	what T
}

// takeArrived removes what has arrived by a time from a sorted queue.
func takeArrived[T any](queue *[]arrival[T], now time.Duration) (arrived []T) {
	for len(*queue) > 0 && (*queue)[0].at <= now {
		arrived = append(arrived, (*queue)[0].what)
		*queue = (*queue)[1:]
	}
	return arrived
}

func sortArrivals[T any](queue []arrival[T]) {
	slices.SortFunc(queue, func(a, b arrival[T]) int { return cmp.Compare(a.at, b.at) })
}

func newPool(seed uint64, lines, bots int, spoiled float64) *pool {
	p := &pool{random: rand.New(rand.NewPCG(seed, 0)), byAddress: map[netip.Addr][]tenure{}, spoiled: spoiled}
	held := make([]netip.Addr, lines)
	spare := poolPrefix.Addr().Next()
	for line := range held {
		held[line] = spare
		spare = spare.Next()
	}
	order := p.random.Perm(lines)
	for day := -1; day < poolDays; day++ {
		for turn, line := range order {
			held[line], spare = spare, held[line]
			s := tenure{name: fmt.Sprint("line-", line), session: fmt.Sprint(len(p.sessions)), address: held[line], isBot: line < bots}
			s.from = time.Duration(day)*poolDay + (time.Duration(turn) * (poolDay / time.Duration(lines))).Truncate(time.Second)
			s.until = s.from + poolDay - poolOffline
			p.sessions = append(p.sessions, s)
			p.byAddress[s.address] = append(p.byAddress[s.address], s)
		}
	}
	return p
}

// holder returns the session that really had an address at a time, the zero value if none had.
func (p *pool) holder(address netip.Addr, at time.Time) tenure {
	for _, s := range p.byAddress[address] {
		if since := at.Sub(poolBegin); s.from <= since && since <= s.until {
			return s
		}
	}
	return tenure{}
}

// play sends the accounting and the flows that begin in a span of time. There are flows only in the poolDays from poolBegin on.
func (p *pool) play(from, until time.Duration) {
	isNow := func(at time.Duration) bool { return from <= at && at < until }
	for i := range p.sessions {
		s := &p.sessions[i]
		if s.until < from || s.from >= until {
			continue
		}
		p.accountFor(s, from, until)
		if from < 0 || from >= poolDays*poolDay {
			continue
		}
		if at := from + p.upTo(max(visitEvery, until-from)); isNow(at) && s.from <= at && at < s.until-time.Second {
			p.visit(s, at)
		}
		// The first and the last minutes of a session are the hardest to attribute.
		for _, at := range [...]time.Duration{s.from, s.from + poolDay/2, s.until - scanTime} {
			if s.isBot && isNow(at) {
				p.scan(s, at)
			}
		}
	}
	sortArrivals(p.accounting)
	sortArrivals(p.flows)
}

func (p *pool) upTo(d time.Duration) time.Duration { return time.Duration(p.random.Int64N(int64(d))) }

func (p *pool) accountFor(s *tenure, from, until time.Duration) {
	if from <= s.from {
		p.account(s, subscribers.Start, s.from)
	}
	first := max(1, (from-s.from+poolInterim-1)/poolInterim)
	for at := s.from + first*poolInterim; at < min(until, s.until); at += poolInterim {
		p.account(s, subscribers.Interim, at)
	}
	if s.until < until {
		p.account(s, subscribers.Stop, s.until)
	}
}

// account sends a record. A late one has an Acct-Delay-Time, or an Event-Timestamp, or neither.
func (p *pool) account(s *tenure, kind subscribers.Kind, at time.Duration) {
	u := subscribers.Update{Kind: kind, Name: s.name, Session: s.session, NAS: "bng", Time: poolBegin.Add(at), Elapsed: at - s.from}
	u.Prefixes = []netip.Prefix{netip.PrefixFrom(s.address, 32)}
	switch luck := p.random.Float64(); {
	case luck < p.spoiled:
		return
	case luck < 2*p.spoiled:
		at += p.upTo(poolLatest)
		switch p.random.IntN(3) {
		case 0:
			u.Reported = u.Time
			u.Time = poolBegin.Add(at)
		case 1:
			u.Time = poolBegin.Add(at)
		}
	}
	p.accounting = append(p.accounting, arrival[subscribers.Update]{at, u})
}

func (p *pool) scan(s *tenure, begin time.Duration) {
	for range scanTargets {
		n := p.random.Uint32()
		syn := p.request(s, [4]byte{45, byte(n >> 16), byte(n >> 8), byte(n)}, 23)
		syn.Packets, syn.Bytes, syn.TCPFlags = 1, 40, flow.TCPSyn
		p.export(syn, begin+p.upTo(scanTime))
	}
}

// visit is a connection to one of a few popular web servers.
func (p *pool) visit(s *tenure, at time.Duration) {
	const complete = 0x1b // SYN, ACK, PSH and FIN
	r := p.request(s, [4]byte{23, 0, 0, byte(1 + p.random.IntN(3))}, 443)
	r.Packets, r.Bytes, r.TCPFlags = 12, 1500, complete
	p.export(r, at)
	r.Src, r.Dst = r.Dst, r.Src
	r.SrcPort, r.DstPort = r.DstPort, r.SrcPort
	r.Packets, r.Bytes = 20, 20_000
	p.export(r, at+20*time.Millisecond)
}

func (p *pool) request(s *tenure, server [4]byte, port uint16) flow.Record {
	return flow.Record{
		Src: flow.AddrFrom(s.address), Dst: flow.AddrFrom(netip.AddrFrom4(server)),
		Proto: 6, SrcPort: uint16(40000 + p.random.IntN(20000)), DstPort: port, Sampling: 1, Version: 10,
	}
}

func (p *pool) export(r flow.Record, at time.Duration) {
	r.StartMS = poolBegin.Add(at).UnixMilli()
	r.EndMS = r.StartMS
	p.flows = append(p.flows, arrival[flow.Record]{at + poolExport, r})
}
