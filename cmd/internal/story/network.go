package story

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/testbench/exporter"
)

const radiusSecret = "the secret of the story's BNG"

// bngAddress is the source of all accounting, and of the flows of the default router.
var bngAddress = netip.MustParseAddr("192.0.2.1")

// line is a customer: a subscriber with sessions, or a bare address.
type line struct {
	name     string
	address  netip.Addr // of a bare address
	sessions []*session // oldest first
	stays    []*stay    // in the garden, oldest first
}

// session is the time in which a subscriber has an address, a port block of a NAT, or both.
type session struct {
	access
	id          string
	prefix      netip.Prefix      // zero without an address
	block       subscribers.Ports // zero without a NAT
	from, until time.Time         // until is zero while it lasts
}

// access is how a subscriber gets its sessions.
type access struct {
	addresses, nat *pool // either may be nil
	nas            string
	login          string        // in the accounting; "" for the name of the line
	interim        time.Duration // between updates; 0 for none
	renew          time.Duration // between reconnects; 0 for none
	behind         time.Duration // by so much the clock of the NAS is wrong
	isSilent       bool          // its records are lost
}

// sessionAt returns the session that a line had at a time, nil if it had none.
func (l *line) sessionAt(t time.Time) *session {
	for _, s := range slices.Backward(l.sessions) {
		if !t.Before(s.from) && (s.until.IsZero() || t.Before(s.until)) {
			return s
		}
	}
	return nil
}

func (l *line) isConnected(t time.Time) bool { return l.address.IsValid() || l.sessionAt(t) != nil }

// login returns the name by which the appliance knows a line.
func (l *line) login() string {
	if len(l.sessions) == 0 {
		return l.name
	}
	return cmp.Or(l.sessions[len(l.sessions)-1].login, l.name)
}

// inside returns the address and port that a router sees of a line's own port.
func (s *session) inside(port uint16) netip.AddrPort {
	switch {
	case !s.prefix.IsValid():
		return s.outside(port)
	case s.prefix.IsSingleIP():
		return netip.AddrPortFrom(s.prefix.Addr(), port)
	}
	return netip.AddrPortFrom(s.prefix.Addr().Next(), port)
}

// outside returns the address and port that the Internet sees of it.
func (s *session) outside(port uint16) netip.AddrPort {
	if !s.block.Addr.IsValid() {
		return s.inside(port)
	}
	return netip.AddrPortFrom(s.block.Addr, s.block.First+port%portsPerBlock)
}

// network is the lines, and the BNG that accounts for them.
type network struct {
	lines  map[string]*line
	shared map[string]*line // those with a login of another name, by the ids of their sessions
	pools  map[string]*pool
	due    map[int64][]appointment // by Unix time
	unsent []subscribers.Update
}

// appointment is the next interim update or reconnect of a session.
type appointment struct {
	*line
	*session
	isReconnect bool
}

func newNetwork() network {
	return network{lines: map[string]*line{}, shared: map[string]*line{}, pools: map[string]*pool{}, due: map[int64][]appointment{}}
}

// find returns the lines of a list. An address needs no session.
func (n *network) find(list string) (lines []*line, err error) {
	names, err := expand(list)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if n.lines[name] == nil {
			address, err := netip.ParseAddr(name)
			if err != nil {
				return nil, fmt.Errorf("%q is no address, and has had no session", name)
			}
			n.lines[name] = &line{name: name, address: address}
		}
		lines = append(lines, n.lines[name])
	}
	return lines, nil
}

// session connects subscribers, and ends the sessions that they had.
func (w *world) session(c *call) error {
	n := &w.network
	a := access{
		addresses: option(c, "address", nil, n.addressPool),
		nat:       option(c, "nat", nil, n.natPool),
		nas:       c.text("nas", "bng"),
		login:     c.text("login", ""),
		interim:   option(c, "interim", 10*time.Minute, parseMinutes),
		renew:     option(c, "renew", 0, parseMinutes),
		behind:    option(c, "behind", 0, parseDuration),
	}
	if c.flag("no-updates") {
		a.interim = 0
	}
	a.isSilent = c.flag("silent")
	since := option(c, "since", 0, parseDuration)
	words, err := c.rest("NAMES")
	if err != nil {
		return err
	}
	if a.addresses == nil && a.nat == nil {
		return fmt.Errorf("%s wants address=, nat= or both", c.verb)
	}
	names, err := expand(words[0])
	if err != nil {
		return err
	}
	now := thisMinute()
	for _, name := range names {
		if n.lines[name] == nil {
			n.lines[name] = &line{name: name}
		}
		l := n.lines[name]
		n.end(l, now)
		if err := n.open(l, a, now, since, w.rng); err != nil {
			return err
		}
	}
	return w.sendAccounting()
}

func (w *world) disconnect(c *call) error {
	isSilent := c.flag("silent")
	return w.changeSessions(c, func(l *line, s *session) {
		s.isSilent = s.isSilent || isSilent
		w.network.end(l, thisMinute())
	})
}

// update sends an interim update now. For a silent session, the delayed Start comes first.
func (w *world) update(c *call) error {
	return w.changeSessions(c, func(l *line, s *session) {
		if s.isSilent {
			s.isSilent = false
			w.network.account(l, s, subscribers.Start, s.from)
		}
		w.network.account(l, s, subscribers.Interim, time.Now())
	})
}

// changeSessions calls change with the session of each line of a call.
func (w *world) changeSessions(c *call, change func(*line, *session)) error {
	words, err := c.rest("NAMES")
	if err != nil {
		return err
	}
	lines, err := w.network.find(words[0])
	if err != nil {
		return err
	}
	for _, l := range lines {
		s := l.sessionAt(time.Now())
		if s == nil {
			return fmt.Errorf("%s has no session", l.name)
		}
		change(l, s)
	}
	return w.sendAccounting()
}

// open begins a session. If that has lasted for a while, its first record is an interim update.
func (n *network) open(l *line, a access, now time.Time, lasted time.Duration, rng *rand.Rand) error {
	s := &session{access: a, id: l.name + "-" + strconv.Itoa(len(l.sessions)+1), from: now.Add(-lasted)}
	if err := s.lease(); err != nil {
		return fmt.Errorf("session of %s: %w", l.name, err)
	}
	l.sessions = append(l.sessions, s)
	if s.login != "" {
		n.shared[s.id] = l
	}
	if lasted > 0 {
		n.account(l, s, subscribers.Interim, now)
	} else {
		n.account(l, s, subscribers.Start, now)
	}
	n.appoint(now, a.interim, appointment{l, s, false})
	renew := a.renew
	if isFirst := len(l.sessions) == 1; isFirst && renew > 0 { // lines reconnect all around the clock
		renew = time.Duration(1+rng.Int64N(int64(renew/time.Minute))) * time.Minute
	}
	n.appoint(now, renew, appointment{l, s, true})
	return nil
}

// end ends the session of a line, if it has one.
func (n *network) end(l *line, now time.Time) {
	s := l.sessionAt(now)
	if s == nil {
		return
	}
	s.until = now
	s.release()
	n.account(l, s, subscribers.Stop, now)
}

// appoint does nothing for an interval of 0.
func (n *network) appoint(now time.Time, after time.Duration, a appointment) {
	if after > 0 {
		at := now.Add(after).Unix()
		n.due[at] = append(n.due[at], a)
	}
}

// advance makes the interim updates and reconnects of a minute.
func (n *network) advance(now time.Time, rng *rand.Rand) error {
	for _, a := range n.due[now.Unix()] {
		switch {
		case !a.until.IsZero():
		case a.isReconnect:
			n.end(a.line, now)
			if err := n.open(a.line, a.access, now, 0, rng); err != nil {
				return err
			}
		default:
			n.account(a.line, a.session, subscribers.Interim, now)
			n.appoint(now, a.interim, a)
		}
	}
	delete(n.due, now.Unix())
	return nil
}

func (n *network) account(l *line, s *session, kind subscribers.Kind, now time.Time) {
	if s.isSilent {
		return
	}
	u := subscribers.Update{
		Kind: kind, Name: cmp.Or(s.login, l.name), Session: s.id, NAS: s.nas,
		Time: now, Reported: now.Add(-s.behind), Elapsed: now.Sub(s.from),
	}
	if s.prefix.IsValid() {
		u.Prefixes = []netip.Prefix{s.prefix}
	}
	if s.block.Addr.IsValid() {
		u.Ports = []subscribers.Ports{s.block}
	}
	n.unsent = append(n.unsent, u)
}

// flush sends the accounting that waits.
func (n *network) flush(to *socket) error {
	for i, u := range n.unsent {
		request, err := exporter.AccountingRequest(u, byte(i), radiusSecret, time.Now())
		if err != nil {
			return err
		}
		to.send(bngAddress, request)
	}
	n.unsent = n.unsent[:0]
	return nil
}
