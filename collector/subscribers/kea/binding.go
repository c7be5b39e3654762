package kea

import (
	"encoding/binary"
	"errors"
	"math"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// binding is a lease of ISC dhcpd.
type binding struct {
	prefix netip.Prefix
	name   string // empty if the lease lacks the id
	client string // the hardware address; empty in DHCPv6, where that is the name
	state  string
	// starts is the last renewal. A release moves ends to its own time.
	starts, ends time.Time
}

// bindingOf returns the state and the times of a declaration.
func bindingOf(d *declaration, starts string) (binding, error) {
	b := binding{state: d.values["binding state"], starts: dhcpdTime(starts), ends: dhcpdTime(d.values["ends"])}
	switch {
	case d.isRepeated:
		return b, errors.New("a statement of the lease is repeated")
	case b.state == "":
		return b, errors.New("the lease has no binding state")
	case b.isActive() && (b.starts.IsZero() || b.ends.IsZero() || b.starts.Equal(never)):
		return b, errors.New("want the start and the end of the lease, such as 4 2026/03/05 14:00:00")
	}
	return b, nil
}

func (b *binding) isActive() bool { return b.state == "active" || b.state == "bootp" }

// tell passes on what a binding says. One that has ended still shows its last holder.
func (b *binding) tell(add func(subscribers.Update)) {
	u := subscribers.Update{Kind: subscribers.Interim, Name: b.name, Prefixes: []netip.Prefix{b.prefix}, Time: b.starts, Expires: b.ends}
	u.Client = b.client
	hasSpan := !b.starts.IsZero() && b.ends.After(b.starts)
	hasEnded := b.state == "free" || b.state == "expired" || b.state == "released"
	wasHeld := hasEnded && hasSpan && b.name != "" && !b.ends.Equal(never)
	if wasHeld || b.isActive() && hasSpan {
		add(u)
	}
	if b.isActive() && hasSpan {
		return
	}

	// Without a name, it ends the lease of whoever has the address.
	stop := subscribers.Update{Kind: subscribers.Stop, Prefixes: u.Prefixes, Time: b.ends}
	if b.state == "abandoned" { // it ends when dhcpd may offer the address again
		stop.Time = b.starts
	}
	if wasHeld {
		stop.Name = b.name
	}
	if !stop.Time.IsZero() && !stop.Time.Equal(never) {
		add(stop)
	}
}

// never is the end of an infinite lease.
var never = time.Unix(math.MaxUint32, 0)

// dhcpdTime reads "4 2026/03/05 14:00:00", which is in UTC, "epoch 1772719200" or "never". It returns the
// zero Time for anything else.
func dhcpdTime(value string) time.Time {
	first, rest, _ := strings.Cut(value, " ")
	switch first {
	case "never":
		return never
	case "epoch":
		if seconds, err := strconv.ParseUint(rest, 10, 32); err == nil {
			return time.Unix(int64(seconds), 0)
		}
	default:
		if t, err := time.Parse("2006/1/2 15:04:05", rest); err == nil {
			return time.Unix(t.Unix(), 0)
		}
	}
	return time.Time{}
}

// dhcpdBytes reads a string in quotes, or bytes such as 0:1a:2b. It returns nil for anything else.
func dhcpdBytes(value string) (b []byte) {
	if quoted, ok := strings.CutPrefix(value, `"`); ok {
		return dhcpdString(quoted)
	}
	for digits := range strings.SplitSeq(value, ":") {
		n, err := strconv.ParseUint(digits, 16, 8)
		if err != nil {
			return nil
		}
		b = append(b, byte(n))
	}
	return b
}

// dhcpdString reads what follows an opening quote. A backslash precedes three octal digits, or a character
// that stands for itself.
func dhcpdString(text string) (b []byte) {
	const digits = 3
	for len(text) > 1 {
		c, size := text[0], 1
		if c == '\\' {
			c, size = text[1], 2
			if n, err := strconv.ParseUint(text[1:min(1+digits, len(text))], 8, 8); err == nil && len(text) > digits {
				c, size = byte(n), 1+digits
			}
		}
		b = append(b, c)
		text = text[size:]
	}
	if text != `"` {
		return nil
	}
	return b
}

// hardwareOfDUID returns the Ethernet address in an IAID and a DUID (RFC 8415 §11.2 and §11.4), or nil.
func hardwareOfDUID(id []byte) []byte {
	const (
		iaidSize, headSize, timeSize, macSize = 4, 4, 4, 6
		// The type of the DUID, then that of the hardware.
		withTime, withoutTime = 1<<16 | 1, 3<<16 | 1
	)
	if len(id) < iaidSize+headSize {
		return nil
	}
	head, rest := binary.BigEndian.Uint32(id[iaidSize:]), id[iaidSize+headSize:]
	switch {
	case head == withTime && len(rest) == timeSize+macSize:
		return rest[timeSize:]
	case head == withoutTime && len(rest) == macSize:
		return rest
	}
	return nil
}
