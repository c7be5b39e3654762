package subscribers

import (
	"encoding/binary"
	"errors"

	"github.com/flowhound/flowhound/internal/flow"
)

// A record is the whole state of one lease, in network order:
//
//	holder:16 address:16 first:u16 last:u16 step:u8 proto:u8 bits:u8 flags:u8
//	from:u32 settled:u32 sure:u32 claimed:u32 until:u32 name session nas
//
// Each of the three texts follows its length:u8. A record replaces an earlier one with the same holder,
// place, session and from. So reading needs none of the rules by which leases change.
const fixedSize = 16 + 16 + 8 + 20

var errRecord = errors.New("malformed record")

// record is a lease with what it refers to.
type record struct {
	lease
	holderAddr             flow.Addr
	name, sessionID, atNAS string
}

func (ls *leases) appendRecord(b []byte, l *lease) []byte {
	h := &ls.holders[l.holder]
	b = append(b, h.addr[:]...)
	b = append(b, l.addr[:]...)
	b = binary.BigEndian.AppendUint16(b, l.first)
	b = binary.BigEndian.AppendUint16(b, l.last)
	b = append(b, l.step, l.proto, l.bits, l.flags)
	for _, s := range [...]second{l.from, l.settled, l.sure, l.claimed, l.until} {
		b = binary.BigEndian.AppendUint32(b, uint32(s))
	}
	b = appendText(b, ls.textAt(h.name))
	b = appendText(b, ls.textAt(l.session))
	return appendText(b, ls.nases[l.nas].name)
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
	r.holderAddr = flow.Addr(b)
	r.lease = lease{flags: b[39], place: place{
		addr: flow.Addr(b[16:]), first: binary.BigEndian.Uint16(b[32:]), last: binary.BigEndian.Uint16(b[34:]),
		step: b[36], proto: b[37], bits: b[38],
	}}
	for i, s := range [...]*second{&r.from, &r.settled, &r.sure, &r.claimed, &r.until} {
		*s = min(second(binary.BigEndian.Uint32(b[40+4*i:])), forever)
	}
	rest = b[fixedSize:]
	for _, text := range [...]*string{&r.name, &r.sessionID, &r.atNAS} {
		if len(rest) == 0 || len(rest) <= int(rest[0]) {
			return nil, errRecord
		}
		n := int(rest[0])
		*text = string(rest[1:][:n])
		rest = rest[1+n:]
	}
	return rest, nil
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
	r.holder = t.findHolder(&r.holderAddr)
	r.nas = t.nasOf(r.atNAS)
	for ref, l := range t.heldBy(r.holder) {
		isSame := l.from == r.from && l.place == r.place && l.nas == r.nas && (l.flags^r.flags)&static == 0
		if isSame && string(t.textAt(l.session)) == r.sessionID {
			r.session, r.olderHere, r.olderHeld = l.session, l.olderHere, l.olderHeld
			*l = r.lease
			t.save(ref)
			return
		}
	}
	if !t.hasRoom(&r.lease) {
		t.refused.Add(1)
		return
	}
	r.holder = t.addHolder(&r.holderAddr, r.name)
	ref := t.add(r.lease, r.sessionID)
	t.noteHolder(ref)
	t.save(ref)
}
