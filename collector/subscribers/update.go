package subscribers

import (
	"net/netip"
	"time"
)

// MaxText is the most bytes of a name, a session's id or a NAS: what a RADIUS attribute holds.
const MaxText = 253

// Kind says what an [Update] tells.
type Kind uint8

// The kinds, after Acct-Status-Type (RFC 2866 §5.1).
const (
	Start   Kind = iota // the session begins
	Interim             // it goes on
	Stop                // it has ended
	Restart             // all sessions of the NAS have ended: Accounting-On and Accounting-Off
)

// Update is one accounting record, or one line of a DHCP server's lease file. Updates may come twice,
// late, in any order, or not at all.
type Update struct {
	Kind Kind
	// Name is the subscriber's. If it is empty, the addresses have a holder that is not known.
	Name string
	// Client identifies the device that has a DHCP lease, empty if that is not known.
	Client string
	// Session is the Acct-Session-Id, which is empty for a DHCP lease. NAS is the router in which it is unique.
	Session, NAS string
	// Source is the sender of the record, zero if that is not known. It tells apart routers with one name.
	Source netip.Addr
	// Prefixes are the addresses that the subscriber alone holds; one IPv4 address is a /32.
	Prefixes []netip.Prefix
	// Ports are its ports of shared addresses.
	Ports []Ports
	// Inside is set in the record of a NAT that knows no login. The ports then belong to whoever holds this
	// address, and Name names nobody.
	Inside netip.Addr

	// Time is when it happened by the receiver's clock: the arrival less Acct-Delay-Time.
	Time time.Time
	// Reported is the same by the sender's clock (Event-Timestamp), zero if it does not say.
	Reported time.Time
	// Elapsed is how long the session had lasted by then (Acct-Session-Time), 0 if that is not known.
	Elapsed time.Duration
	// Expires is when a DHCP lease ends unless it is renewed. It is zero for a session.
	Expires time.Time
}

// Ports is a range of ports of a shared IPv4 address (RFC 8045 §3.1.2).
type Ports struct {
	Addr        netip.Addr
	First, Last uint16
	Proto       uint8 // 0 for all protocols
	Released    bool  // the subscriber gives them back
}

// Line is a subscriber with fixed addresses.
type Line struct {
	Prefix netip.Prefix
	Name   string
}
