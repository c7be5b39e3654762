package subscribers

import (
	"encoding/binary"
	"errors"
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

// A record is the whole state of one lease, its holder and its NAS, in network order:
//
//	holder:16 address:16 first:u16 last:u16 step:u8 proto:u8 bits:u8 flags:u8
//	from:u32 settled:u32 sure:u32 until:u32 origin:u32
//	since:u32 heard:u32 resumed:u32 interval:u32 records:u32 behind:i32 holder's flags:u8
//	name session nas source
//
// Each of the four texts follows its length:u8; source has the 0, 4 or 16 bytes of an address. A record
// replaces an earlier one with the same holder, place, session, from and name of the NAS. So reading needs
// none of the rules by which leases change. A record without a holder tells only of its NAS, and of the
// [horizon] or a [stretch].
const (
	placeEnd  = 16 + 16 + 8
	leaseEnd  = placeEnd + 5*4
	fixedSize = leaseEnd + 6*4 + 1
)

var errRecord = errors.New("malformed record")

// record is a lease with what it refers to.
type record struct {
	lease
	holderAddr      flow.Addr
	holderFlags     uint8
	name, sessionID string
	atNAS           nasKey
	nasState        nasState
}

func (ls *leases) appendRecord(b []byte, l *lease) []byte {
	n := &ls.nases[l.nas]
	b = appendFixed(b, l, &ls.holders[l.holder], &n.nasState)
	b = appendText(b, ls.spellingOf(l))
	b = appendText(b, ls.textAt(l.session))
	b = appendText(b, n.name)
	return appendText(b, n.source.AsSlice())
}

// appendFixed appends what a record has before its texts.
func appendFixed(b []byte, l *lease, h *holder, n *nasState) []byte {
	b = append(b, h.addr[:]...)
	b = append(b, l.addr[:]...)
	b = binary.BigEndian.AppendUint16(b, l.first)
	b = binary.BigEndian.AppendUint16(b, l.last)
	b = append(b, l.step, l.proto, l.bits, l.flags)
	for _, s := range [...]second{l.from, l.settled, l.sure, l.until, l.origin, n.since, n.heard, n.resumed, n.interval} {
		b = binary.BigEndian.AppendUint32(b, uint32(s))
	}
	b = binary.BigEndian.AppendUint32(b, n.records)
	b = binary.BigEndian.AppendUint32(b, uint32(n.behind))
	return append(b, h.flags)
}

func appendText[T string | []byte](b []byte, text T) []byte {
	b = append(b, byte(len(text)))
	return append(b, text...)
}

// parse reads the first record of b, and returns the rest.
func (r *record) parse(b []byte) (rest []byte, err error) {
	if len(b) < fixedSize {
		return nil, errRecord
	}
	r.parsePlace(b)
	n := &r.nasState
	parseSeconds(b[placeEnd:], &r.from, &r.settled, &r.sure, &r.until, &r.origin)
	parseSeconds(b[leaseEnd:], &n.since, &n.heard, &n.resumed, &n.interval)
	n.interval = min(n.interval, day)
	n.records = binary.BigEndian.Uint32(b[leaseEnd+16:])
	n.behind = int32(binary.BigEndian.Uint32(b[leaseEnd+20:]))
	r.holderFlags = b[fixedSize-1]
	var source string
	rest, err = parseTexts(b[fixedSize:], &r.name, &r.sessionID, &r.atNAS.name, &source)
	r.atNAS.source, _ = netip.AddrFromSlice([]byte(source)) // zero without one
	return rest, err
}

// sizeOfRecord returns the bytes of the first record of b. ok is false if b lacks some.
func sizeOfRecord(b []byte) (size int, ok bool) {
	const texts = 4
	size = fixedSize
	for range texts {
		if size >= len(b) {
			return 0, false
		}
		size += 1 + int(b[size])
	}
	return size, size <= len(b)
}

// parsePlace begins a record with the first placeEnd bytes of b.
func (r *record) parsePlace(b []byte) {
	*r = record{holderAddr: flow.Addr(b)}
	r.lease = lease{flags: b[39], place: place{
		addr: flow.Addr(b[16:]), first: binary.BigEndian.Uint16(b[32:]), last: binary.BigEndian.Uint16(b[34:]),
		step: b[36], proto: b[37], bits: b[38],
	}}
}

func parseSeconds(b []byte, seconds ...*second) {
	for i, s := range seconds {
		*s = min(second(binary.BigEndian.Uint32(b[4*i:])), forever)
	}
}

func parseTexts(b []byte, texts ...*string) (rest []byte, err error) {
	for _, text := range texts {
		if len(b) == 0 || len(b) <= int(b[0]) {
			return nil, errRecord
		}
		n := int(b[0])
		*text = string(b[1:][:n])
		b = b[1+n:]
	}
	return b, nil
}

// load takes records, and needs the table's lock.
func (t *Table) load(b []byte) (err error) {
	var r record
	for len(b) > 0 {
		if b, err = r.parse(b); err != nil {
			return err
		}
		if !t.isValid(&r.place) {
			return errRecord
		}
		t.put(&r)
	}
	return nil
}

func (t *Table) put(r *record) {
	r.nas = t.nasOf(r.atNAS)
	t.nases[r.nas].adopt(r.nasState)
	if r.holderAddr.IsZero() && r.flags&ended != 0 {
		t.nases[r.nas].addStretch(stretch{r.settled, r.origin})
		return
	}
	if r.holderAddr.IsZero() {
		t.takeHorizon(&r.lease)
		return
	}
	r.holder = t.findHolder(&r.holderAddr)
	ref := t.replace(r)
	if ref == 0 && !t.hasRoom(&r.lease) {
		t.refused.Add(1)
		return
	}
	if ref == 0 {
		r.holder = t.addHolder(&r.holderAddr, r.name)
		ref = t.add(r.lease, r.name, r.sessionID)
		t.noteHolder(ref)
	}
	t.flagHolder(r.holder, r.holderFlags)
	t.save(ref)
}

// replace overwrites the lease that a record tells of again, and returns it, 0 if there is none.
func (ls *leases) replace(r *record) leaseRef {
	for ref, l := range ls.heldBy(r.holder) {
		isSame := l.from == r.from && l.place == r.place && (l.flags^r.flags)&static == 0
		if isSame && ls.nases[l.nas].name == r.atNAS.name && string(ls.textAt(l.session)) == r.sessionID {
			r.session, r.olderHere, r.olderHeld = l.session, l.olderHere, l.olderHeld
			*l = r.lease
			return ref
		}
	}
	return 0
}
