package cases

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// checkpoint is a saved state.
type checkpoint struct {
	state
	// HasShown is false if an earlier release saved it, which has no [Case.Shown].
	HasShown bool
	// HasTrails is false if release 0.6.0 or an earlier one saved it.
	HasTrails bool
}

// Save returns the state: the same bytes for the same state.
func (c *Cases) Save() []byte {
	s := checkpoint{state: c.state, HasShown: true, HasTrails: true}
	s.Known = slices.Clone(s.Known)
	for i := range s.Known {
		s.Known[i].packContacts()
		s.Known[i].packCustomers()
		s.Known[i].packFlows()
	}
	b, err := json.Marshal(s)
	if err != nil {
		panic("BUG: cases do not encode: " + err.Error())
	}
	return b
}

// Restore sets the cases to a saved state. After an error they are as before.
func (c *Cases) Restore(b []byte) error {
	var s checkpoint
	if err := json.Unmarshal(b, &s); err != nil {
		return fmt.Errorf("cases: %w", err)
	}
	before := uint32(0)
	for i := range s.Known {
		x := &s.Known[i]
		if x.Number <= before || x.Number > s.Last || x.Seen > s.At || !x.valid() {
			return fmt.Errorf("cases: invalid case %d after case %d", x.Number, before)
		}
		before = x.Number
		x.unpackContacts()
		x.unpackCustomers()
		if err := x.unpackFlows(); err != nil {
			return fmt.Errorf("cases: case %d: %w", x.Number, err)
		}
	}
	if !s.Servers.canonical() {
		return errors.New("cases: the servers of the baseline are out of order")
	}
	if !slices.IsSortedFunc(s.Dismissals, compareDismissals) {
		return errors.New("cases: the dismissals are out of order")
	}
	if !slices.IsSortedFunc(s.Cleanups, compareCleanups) || !slices.IsSortedFunc(s.PastCleanups, comparePastCleanups) {
		return errors.New("cases: the cleanups are out of order")
	}
	if !slices.IsSortedFunc(s.Stays, compareStays) {
		return errors.New("cases: the stays in the garden are out of order")
	}
	c.state = s.state
	if !s.HasTrails {
		c.FormerDismissedAt = c.DismissedAt
	}
	if !s.HasShown {
		c.showPresentMembers()
	}
	return nil
}

// valid reports whether a case that was read is one that Step could have made.
func (x *Case) valid() bool {
	late := func(p Size) bool { return p.Slice > x.Seen }
	future := func(m Member) bool { return m.Since > x.Seen }
	outside := func(p [2]uint32) bool { return p[0] >= p[1] || int(p[1]) >= len(x.Members) }
	return x.Since <= x.Seen && len(x.Members) > 0 && x.Hosts >= len(x.Members) && isVerdict(x.Verdict.Is) &&
		len(x.Sizes) > 0 && !slices.ContainsFunc(x.Sizes, late) && len(x.History) > 0 &&
		x.Members.canonical() && !slices.ContainsFunc(x.Members, future) && x.Former.valid(x) && x.Served.canonical() &&
		Members(x.Shown).canonical() && x.Bots.canonical() && validTracks(x.Tracks) &&
		slices.IsSortedFunc(x.Pairs, comparePairs) && !slices.ContainsFunc(x.Pairs, outside)
}

// valid reports whether former hosts are some that a case could have.
func (f Former) valid(x *Case) bool {
	return Members(f).canonical() && !slices.ContainsFunc(f, func(m Member) bool {
		_, still := find(x.Members, m.Host)
		return still || m.Last < m.Since || m.Last > x.Seen
	})
}

func lastContact(m *Member) *flow.Slice  { return &m.Contact }
func firstContact(m *Member) *flow.Slice { return &m.First }

// packContacts sets Contacts and FirstContacts, if there are any.
func (x *Case) packContacts() {
	x.Contacts, x.FirstContacts = x.packField(lastContact), x.packField(firstContact)
}

// unpackContacts takes over what packContacts wrote.
func (x *Case) unpackContacts() {
	x.unpackField(lastContact, x.Contacts)
	x.unpackField(firstContact, x.FirstContacts)
	x.Contacts, x.FirstContacts = nil, nil
}

// packField returns one field of all hosts, then of the former ones; nil if it is 0 in all.
func (x *Case) packField(field func(*Member) *flow.Slice) (b []byte) {
	told := false
	for _, list := range [][]Member{x.Members, x.Former} {
		for i := range list {
			s := *field(&list[i])
			b, told = binary.LittleEndian.AppendUint32(b, uint32(s)), told || s > 0
		}
	}
	if !told {
		return nil
	}
	return b
}

// unpackField sets a field to what packField returned.
func (x *Case) unpackField(field func(*Member) *flow.Slice, b []byte) {
	for _, list := range [][]Member{x.Members, x.Former} {
		for i := range list[:min(len(list), len(b)/4)] {
			*field(&list[i]), b = min(x.Seen, flow.Slice(binary.LittleEndian.Uint32(b))), b[4:]
		}
	}
}

// packCustomers sets CustomerBits, if any host is a customer.
func (x *Case) packCustomers() {
	place := 0
	for _, list := range [][]Member{x.Members, x.Former} {
		for _, m := range list {
			if m.Customer {
				if x.CustomerBits == nil {
					x.CustomerBits = make([]byte, (len(x.Members)+len(x.Former)+7)/8)
				}
				x.CustomerBits[place/8] |= 1 << (place % 8)
			}
			place++
		}
	}
}

// unpackCustomers takes over what packCustomers wrote.
func (x *Case) unpackCustomers() {
	place := 0
	for _, list := range [][]Member{x.Members, x.Former} {
		for i := range list {
			list[i].Customer = place/8 < len(x.CustomerBits) && x.CustomerBits[place/8]>>(place%8)&1 != 0
			place++
		}
	}
	x.CustomerBits = nil
}

// packFlows sets Flows: for each host that has one, its place in the order of Contacts as 4 bytes, and
// the flow.
func (x *Case) packFlows() {
	for place, m := range slices.Concat(x.Members, Members(x.Former)) {
		if m.Flow.Known() {
			x.Flows = m.Flow.Append(binary.LittleEndian.AppendUint32(x.Flows, uint32(place)))
		}
	}
}

// unpackFlows takes over what packFlows wrote.
func (x *Case) unpackFlows() (err error) {
	for b := x.Flows; len(b) > 0; {
		if len(b) < 4 || int(binary.LittleEndian.Uint32(b)) >= len(x.Members)+len(x.Former) {
			return errors.New("a flow of no host")
		}
		list, place := []Member(x.Members), int(binary.LittleEndian.Uint32(b))
		if place >= len(list) {
			list, place = x.Former, place-len(list)
		}
		if list[place].Flow, b, err = flow.ParseOwnFlow(b[4:]); err != nil {
			return err
		}
	}
	x.Flows = nil
	return nil
}

// memberBytes is the size of a packed host: pseudonym, shard, generation, since.
const memberBytes = len(flow.Pseudonym{}) + 1 + 1 + 4

// MarshalJSON packs the hosts: there may be millions.
func (ms Members) MarshalJSON() ([]byte, error) {
	b := make([]byte, 0, len(ms)*memberBytes)
	for _, m := range ms {
		b = m.append(b)
	}
	return json.Marshal(b)
}

func (m *Member) append(b []byte) []byte {
	b = append(append(b, m.Host.Pseudonym[:]...), byte(m.Host.Shard), byte(m.Generation))
	return binary.LittleEndian.AppendUint32(b, uint32(m.Since))
}

// read sets m to what append wrote, and returns the bytes behind it.
func (m *Member) read(b []byte) []byte {
	b = b[copy(m.Host.Pseudonym[:], b):]
	m.Host.Shard, m.Generation = flow.Shard(b[0]), flow.Generation(b[1])
	m.Since = flow.Slice(binary.LittleEndian.Uint32(b[2:]))
	return b[6:]
}

// UnmarshalJSON reads what MarshalJSON writes.
func (ms *Members) UnmarshalJSON(text []byte) error {
	b, err := unpack(text, memberBytes)
	*ms = make(Members, 0, len(b)/memberBytes)
	for len(b) > 0 {
		var m Member
		b = m.read(b)
		*ms = append(*ms, m)
	}
	return err
}

// Former are hosts that left, in canonical order: packed as Members, with when they
// were there last.
type Former Members

// MarshalJSON packs them.
func (f Former) MarshalJSON() ([]byte, error) {
	b := make([]byte, 0, len(f)*(memberBytes+4))
	for _, m := range f {
		b = binary.LittleEndian.AppendUint32(m.append(b), uint32(m.Last))
	}
	return json.Marshal(b)
}

// UnmarshalJSON reads what MarshalJSON writes.
func (f *Former) UnmarshalJSON(text []byte) error {
	b, err := unpack(text, memberBytes+4)
	*f = make(Former, 0, len(b)/(memberBytes+4))
	for len(b) > 0 {
		var m Member
		b = m.read(b)
		m.Last = flow.Slice(binary.LittleEndian.Uint32(b))
		*f, b = append(*f, m), b[4:]
	}
	return err
}

// MarshalJSON packs the pairs.
func (ps Pairs) MarshalJSON() ([]byte, error) {
	b := make([]byte, 0, 8*len(ps))
	for _, p := range ps {
		b = binary.LittleEndian.AppendUint32(b, p[0])
		b = binary.LittleEndian.AppendUint32(b, p[1])
	}
	return json.Marshal(b)
}

// UnmarshalJSON reads what MarshalJSON writes.
func (ps *Pairs) UnmarshalJSON(text []byte) error {
	b, err := unpack(text, 8)
	*ps = make(Pairs, 0, len(b)/8)
	for ; len(b) > 0; b = b[8:] {
		*ps = append(*ps, [2]uint32{binary.LittleEndian.Uint32(b), binary.LittleEndian.Uint32(b[4:])})
	}
	return err
}

// unpack returns the bytes of packed rows of a size.
func unpack(text []byte, size int) (b []byte, err error) {
	if err := json.Unmarshal(text, &b); err != nil {
		return nil, err
	}
	if len(b)%size != 0 {
		return nil, fmt.Errorf("%d bytes: want rows of %d", len(b), size)
	}
	return b, nil
}
