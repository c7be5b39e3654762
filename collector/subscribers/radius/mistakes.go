package radius

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// Cause is what a sender does wrong.
type Cause uint8

// The causes. Anybody can bring about the last two, so their sender may be a subscriber.
const (
	noCause        Cause = iota
	OtherSecret          // a listed sender has another secret
	NotListed            // the sender has the secret, but is not in [Config.From]
	AccessRequests       // a listed sender asks for authentication
	Unreadable           // a listed sender's packets are malformed
	NoName               // its sessions lack the attribute [Config.Name]
	NoAddress            // its sessions have no address, prefix or port block
	Stranger             // the sender of accounting is not listed, and has another secret
	FlowExport           // the packets are NetFlow, IPFIX or sFlow
)

// Mistake is a run of packets that one sender got wrong in the same way.
type Mistake struct {
	Sender  netip.Addr
	Cause   Cause
	Packets int
	Last    time.Time
}

const (
	maxMistakes = 64 // of each cause, so that forged senders push out no BNG
	maxHeard    = 4096
	mistakeLife = time.Hour // spans the usual intervals of interim updates
	// leastIncomplete records in a row are no chance. A single Start may precede its address.
	leastIncomplete = 5
)

// mistakes has what senders got wrong since their last good record. It is safe for concurrent use.
type mistakes struct {
	mu      sync.Mutex // guards all below
	of      [FlowExport + 1]map[netip.Addr]Mistake
	heard   map[netip.Addr]time.Time // the last authentic record of each sender
	hasGood bool                     // some record had a name and an address
}

func (m *mistakes) add(sender netip.Addr, cause Cause, now time.Time) {
	if cause == noCause {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	before, isKnown := m.of[cause][sender]
	isFull := !isKnown && len(m.of[cause]) == maxMistakes
	if isFull || m.of[cause] == nil { // who goes on is soon back
		m.of[cause] = map[netip.Addr]Mistake{}
	}
	m.of[cause][sender] = Mistake{sender, cause, before.Packets + 1, now}
}

// accept ends the mistakes that an authentic record disproves.
func (m *mistakes) accept(sender netip.Addr, r record, now time.Time) {
	isSession := len(r.updates) > 0 && r.updates[0].Kind != subscribers.Restart
	lack := noCause
	if isSession {
		lack = lackOf(r.updates[0])
	}
	m.add(sender, lack, now)

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.heard == nil || len(m.heard) > maxHeard {
		m.heard = map[netip.Addr]time.Time{}
	}
	m.heard[sender] = now
	delete(m.of[OtherSecret], sender)
	if !isSession {
		return
	}
	for _, cause := range []Cause{AccessRequests, Unreadable, NoName, NoAddress} {
		if cause != lack {
			delete(m.of[cause], sender)
		}
	}
	if lack == noCause {
		m.hasGood = true
	}
}

// Mistakes returns those of the last hour that no later record has disproved, by cause and sender.
func (s *Server) Mistakes(now time.Time) (all []Mistake) {
	m := &s.mistakes
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, senders := range m.of {
		all = slices.AppendSeq(all, maps.Values(senders))
	}
	all = slices.DeleteFunc(all, func(x Mistake) bool {
		isIncomplete := x.Cause == NoName || x.Cause == NoAddress || x.Cause == Unreadable
		isChance := isIncomplete && m.hasGood && x.Packets < leastIncomplete
		return isChance || now.Sub(x.Last) > mistakeLife
	})
	slices.SortFunc(all, func(a, b Mistake) int { return cmp.Or(cmp.Compare(a.Cause, b.Cause), a.Sender.Compare(b.Sender)) })
	return all
}

// Heard returns when each sender's last authentic record arrived.
func (s *Server) Heard() map[netip.Addr]time.Time {
	s.mistakes.mu.Lock()
	defer s.mistakes.mu.Unlock()
	return maps.Clone(s.mistakes.heard)
}

func lackOf(u subscribers.Update) Cause {
	hasAddress := len(u.Prefixes) > 0 || len(u.Ports) > 0 || u.Inside.IsValid()
	switch {
	case u.Name == "":
		return NoName
	case !hasAddress:
		return NoAddress
	}
	return noCause
}

// causeOfListed explains the error that a listed sender's datagram gave.
func causeOfListed(datagram []byte, err error) Cause {
	switch {
	case errors.Is(err, errSecret):
		return OtherSecret
	case isFlowExport(datagram):
		return FlowExport
	case hasCode(datagram, radius.CodeAccessRequest):
		return AccessRequests
	}
	return Unreadable
}

// causeOfUnlisted tells a forgotten BNG from a scanner. It parses no attribute.
func causeOfUnlisted(datagram, secret []byte) Cause {
	switch {
	case isFlowExport(datagram):
		return FlowExport
	case !IsAccounting(datagram):
		return noCause
	case radius.IsAuthenticRequest(datagram, secret):
		return NotListed
	}
	return Stranger
}

// IsAccounting reports whether a datagram has the header of an Accounting-Request (RFC 2866 §3).
func IsAccounting(datagram []byte) bool { return hasCode(datagram, radius.CodeAccountingRequest) }

const headerSize = 20

func hasCode(datagram []byte, code radius.Code) bool {
	if len(datagram) < headerSize {
		return false
	}
	length := int(binary.BigEndian.Uint16(datagram[2:]))
	return radius.Code(datagram[0]) == code && length == len(datagram)
}

// flowVersions begin the packets of NetFlow v5 and v9, IPFIX and sFlow. RADIUS has no code 0.
var flowVersions = [][]byte{{0, 5}, {0, 9}, {0, 10}, {0, 0, 0, 5}}

func isFlowExport(datagram []byte) bool {
	return slices.ContainsFunc(flowVersions, func(version []byte) bool { return bytes.HasPrefix(datagram, version) })
}
