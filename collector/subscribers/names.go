package subscribers

import (
	"net"
	"net/netip"
	"strings"
	"unicode/utf8"

	"github.com/flowhound/flowhound/internal/flow"
)

// Canonical returns the spelling by which a name is one subscriber: in lower case, and a MAC address
// with colons. Twelve digits without a letter or a separator are left alone, as they may be an account's number.
func Canonical(name string) string {
	if !utf8.ValidString(name) {
		return name
	}
	name = strings.ToLower(name)
	if mac, ok := parseMAC(name); ok {
		return mac.String()
	}
	return name
}

// parseMAC reads 02-00-5e-00-53-0a, 0200.5e00.530a, 0200-5e00-530a, 02005e-00530a and 02005e00530a.
func parseMAC(name string) (mac net.HardwareAddr, ok bool) {
	const digits = 12
	if len(name) < digits || len(name) > digits+5 || strings.Trim(name, "0123456789abcdef:.-") != "" {
		return nil, false
	}
	groups := strings.FieldsFunc(name, func(r rune) bool { return r == ':' || r == '.' || r == '-' })
	for _, group := range groups {
		if len(group)*len(groups) != digits {
			return nil, false
		}
	}
	hex := strings.Join(groups, "")
	mayBeNumber := len(groups) != 6 && !strings.Contains(name, ".") && strings.Trim(hex, "0123456789") == ""
	if len(hex) != digits || len(groups) == 4 || mayBeNumber {
		return nil, false
	}
	mac, err := net.ParseMAC(hex[:4] + "." + hex[4:8] + "." + hex[8:])
	return mac, err == nil
}

// Subscriber returns the host that stands for a name in any of its spellings.
func (t *Table) Subscriber(name string) flow.Addr {
	t.mu.RLock()
	defer t.mu.RUnlock()
	addr, _ := t.subscriber(name)
	return addr
}

// subscriber returns the host of a name, and its holder, 0 if it has none. A subscriber from format 12
// stays the host that its tickets and dismissals know; of two spellings, the one that was used last.
func (t *Table) subscriber(name string) (flow.Addr, holderRef) {
	addr := t.namer.Subscriber(Canonical(name))
	ref := t.findHolder(&addr)
	if alias := t.aliases[addr]; alias != 0 && t.lastHeard(alias) >= t.lastHeard(ref) {
		return t.holders[alias].addr, alias
	}
	return addr, ref
}

func (ls *leases) lastHeard(h holderRef) second { return ls.all[ls.holders[h].newest].sure }

// flagHolder adds flags to a holder.
func (t *Table) flagHolder(ref holderRef, flags uint8) {
	h := &t.holders[ref]
	isNewAlias := flags&^h.flags&unfolded != 0
	h.flags |= flags
	if !isNewAlias {
		return
	}
	canonical := t.namer.Subscriber(Canonical(string(t.textAt(h.name))))
	if t.lastHeard(ref) >= t.lastHeard(t.aliases[canonical]) {
		t.aliases[canonical] = ref
	}
}

// IsSharedLogin reports whether many lines use the name of a subscriber. Their flows count for their addresses.
func (t *Table) IsSharedLogin(subscriber flow.Addr) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.holders[t.findHolder(&subscriber)].flags&sharedLogin != 0
}

// findClaimant gives a claim its holder. That of a NAT's record is the host with the inside address. A session
// without the name of a line has a holder of its own.
func (t *Table) findClaimant(c *claim, inside netip.Addr) {
	if inside.IsValid() {
		a := flow.AddrFrom(inside)
		family, _ := classOf(&a)
		c.name = ""
		c.addr = masked(&a, t.longest[family])
		c.holder = t.findHolder(&c.addr)
		return
	}
	if c.name != "" {
		c.addr, c.holder = t.subscriber(c.name)
		isShared := t.holders[c.holder].flags&sharedLogin != 0 && c.session != ""
		if !isShared || t.knowsSession(c) {
			return
		}
		c.name = ""
	}
	c.addr = t.namer.Subscriber("\x00" + t.nases[c.nas].name + "\x00" + c.session)
	c.holder = t.findHolder(&c.addr)
}

// spelt names the leases of a holder that have one spelling of its name.
type spelt struct {
	holder  holderRef
	session textRef
	from    second
}

func (l *lease) spelt() spelt { return spelt{l.holder, l.session, l.from} }

// spellingOf returns the name of a lease's holder as the lease's first record has it.
func (ls *leases) spellingOf(l *lease) []byte {
	if spelling, differs := ls.spellings[l.spelt()]; differs {
		return ls.textAt(spelling)
	}
	return ls.textAt(ls.holders[l.holder].name)
}
