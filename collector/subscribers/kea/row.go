package kea

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// state is the column of that name.
type state uint64

const (
	assigned   state = iota
	declined         // the client found the address in use
	reclaimed        // the lease had expired
	released         // since Kea 2.7
	registered       // the client chose the address itself (RFC 9686)
)

// typePrefix is the lease_type of a delegated prefix, IA_PD. The lower ones are addresses.
const typePrefix = 2

// row is a lease, as one line of the file has it.
type row struct {
	prefix   netip.Prefix
	name     string // empty if the row lacks the id
	client   string // the hardware address, or else the DUID
	state    state
	renewed  time.Time     // Kea's cltt, the client's last transaction, in whole seconds
	lifetime time.Duration // 0 if the lease is removed; Kea's "infinite" is 136 years
}

// header has the places of the columns, -1 for one that the file lacks. Kea's versions differ in them.
type header struct {
	columns                    int
	address, lifetime, expire  int
	hwaddr, state, context     int
	duid, leaseType, prefixLen int // IPv6 only
}

func parseHeader(line string) (*header, bool) {
	if !strings.Contains(line, "valid_lifetime") {
		return nil, false
	}
	titles := strings.Split(strings.TrimSpace(strings.TrimPrefix(line, "\ufeff")), ",")
	h := &header{
		columns:   len(titles),
		address:   slices.Index(titles, "address"),
		lifetime:  slices.Index(titles, "valid_lifetime"),
		expire:    slices.Index(titles, "expire"),
		hwaddr:    slices.Index(titles, "hwaddr"),
		state:     slices.Index(titles, "state"),
		context:   slices.Index(titles, "user_context"),
		duid:      slices.Index(titles, "duid"),
		leaseType: slices.Index(titles, "lease_type"),
		prefixLen: slices.Index(titles, "prefix_len"),
	}
	// In a row, Kea escapes the commas of the host name, so no client can forge a header.
	return h, h.address >= 0 && h.lifetime >= 0 && h.expire >= 0
}

// cells are those of one row. Kea quotes none: it escapes their commas.
type cells []string

func (c cells) text(column int) string {
	if column < 0 {
		return ""
	}
	return c[column]
}

// number returns the value of a cell, 0 if the file lacks the column.
func (c cells) number(column int, title string, most uint64) (uint64, error) {
	if column < 0 {
		return 0, nil
	}
	n, err := strconv.ParseUint(c[column], 10, 64)
	if err != nil || n > most {
		return 0, fmt.Errorf("%s: want a number from 0 to %d", title, most)
	}
	return n, nil
}

// parse returns the lease in a line. name is as Config.Name.
func (h *header) parse(line, name string) (r row, err error) {
	c := cells(strings.Split(line, ","))
	// After an upgrade, Kea may append rows with more columns below the old header.
	if len(c) < h.columns {
		return row{}, fmt.Errorf("%d columns, want %d", len(c), h.columns)
	}
	if r.prefix, err = h.prefix(c); err != nil {
		return row{}, err
	}
	if r.renewed, r.lifetime, err = h.times(c); err != nil {
		return row{}, err
	}
	s, err := c.number(h.state, "state", uint64(registered))
	if err != nil {
		return row{}, err
	}
	r.state = state(s)
	r.client = cmp.Or(c.text(h.hwaddr), c.text(h.duid))
	switch name {
	case RemoteID, CircuitID:
		r.name = relayName(unescape(unquote(c.text(h.context))), name)
	default:
		r.name = hardwareName(c.text(h.hwaddr))
	}
	return r, nil
}

func (h *header) prefix(c cells) (netip.Prefix, error) {
	a, err := netip.ParseAddr(c[h.address])
	if err != nil || a.Zone() != "" || a.Is4In6() {
		return netip.Prefix{}, errors.New("address: want an IP address")
	}
	leaseType, err := c.number(h.leaseType, "lease_type", typePrefix)
	if err != nil {
		return netip.Prefix{}, err
	}
	if leaseType != typePrefix {
		return netip.PrefixFrom(a, a.BitLen()), nil
	}
	bits, err := c.number(h.prefixLen, "prefix_len", uint64(a.BitLen()))
	if err != nil {
		return netip.Prefix{}, err
	}
	p := netip.PrefixFrom(a, int(bits))
	if p != p.Masked() || bits == 0 {
		return netip.Prefix{}, errors.New("prefix_len: too short for the address")
	}
	return p, nil
}

func (h *header) times(c cells) (renewed time.Time, lifetime time.Duration, err error) {
	seconds, err := c.number(h.lifetime, "valid_lifetime", math.MaxUint32)
	if err != nil {
		return time.Time{}, 0, err
	}
	expire, err := c.number(h.expire, "expire", seconds+math.MaxUint32)
	if err != nil {
		return time.Time{}, 0, err
	}
	if expire < seconds {
		return time.Time{}, 0, errors.New("expire: less than valid_lifetime")
	}
	return time.Unix(int64(expire-seconds), 0), time.Duration(seconds) * time.Second, nil
}

// unquote undoes the quotes that a spreadsheet puts around a user context (RFC 4180 §2).
func unquote(text string) string {
	inner, isQuoted := strings.CutPrefix(text, `"`)
	if !isQuoted {
		return text
	}
	return strings.ReplaceAll(strings.TrimSuffix(inner, `"`), `""`, `"`)
}

// unescape undoes Kea's escapes, such as &#x2c for a comma.
func unescape(text string) []byte {
	const tag = "&#x"
	plain := make([]byte, 0, len(text))
	for {
		before, after, found := strings.Cut(text, tag)
		plain = append(plain, before...)
		if !found {
			return plain
		}
		digits := after[:min(2, len(after))]
		c, err := strconv.ParseUint(digits, 16, 8)
		if err != nil {
			plain, text = append(plain, tag...), after
			continue
		}
		plain, text = append(plain, byte(c)), after[len(digits):]
	}
}
