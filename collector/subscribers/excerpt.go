package subscribers

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// At returns a table that has in memory all that bears on a port of an address at a time, and on the
// address behind that port. That is t itself unless some of it is on disk only. The error tells of files
// that could not be read: the table lacks their leases, as after lost accounting.
func (t *Table) At(a netip.Addr, port uint16, at time.Time) (*Table, error) {
	x := t.excerptAt(secondOf(at))
	if len(x.days) == 0 {
		return t, nil
	}
	addr := flow.AddrFrom(a)
	x.addAddress(&addr)
	x.addPort(&addr, port)
	return x.table(), x.err
}

// ofSubscriber is [Table.At] for the addresses of a subscriber. Of those on disk it finds only the IPv4
// addresses in a network with port blocks.
func (t *Table) ofSubscriber(subscriber *flow.Addr, at second) *Table {
	x := t.excerptAt(at)
	if len(x.days) == 0 {
		return t
	}
	var addresses []flow.Addr
	isOwn := func(r *record) bool { return r.holderAddr == *subscriber && r.isPrefix() }
	for _, r := range x.search(question{addr: *subscriber}, only(subscriber), isOwn) {
		addresses = append(addresses, r.addr)
	}
	t.mu.RLock()
	for _, l := range t.heldBy(t.findHolder(subscriber)) {
		if l.isPrefix() && l.fits(at, at) {
			addresses = append(addresses, l.addr)
		}
	}
	t.mu.RUnlock()
	for i := range addresses {
		x.addAddress(&addresses[i])
	}
	return x.table()
}

// excerpt gathers the leases of a few places at one time, from disk and memory, so that the rules of a
// table can judge them.
type excerpt struct {
	whole *Table
	at    second
	days  []pastDay

	fromDisk, fromMemory []record
	err                  error // the first
}

func (t *Table) excerptAt(at second) excerpt {
	return excerpt{whole: t, at: at, days: t.past.Load().daysFor(at)}
}

// addAddress adds the leases of the prefixes that have an address.
func (x *excerpt) addAddress(a *flow.Addr) {
	networks := func(h *dayHeader) []bucketKey { return h.networksOf(a) }
	covers := func(r *record) bool { return r.isPrefix() && r.addr == masked(a, r.bits) }
	x.fromDisk = append(x.fromDisk, x.search(question{addr: *a}, networks, covers)...)

	x.whole.mu.RLock()
	defer x.whole.mu.RUnlock()
	x.addFromMemory(slices.Collect(x.whole.covering(a)))
}

// addPort adds the blocks that have a port, and the leases of the inside addresses that held them.
func (x *excerpt) addPort(a *flow.Addr, port uint16) {
	if !a.Is4() {
		return
	}
	hasPort := func(r *record) bool { return r.isPorts() && r.addr == *a && r.first <= port && port <= r.last }
	x.fromDisk = append(x.fromDisk, x.search(question{addr: *a, port: port, isOfPort: true}, only(a), hasPort)...)

	x.whole.mu.RLock()
	x.addFromMemory(slices.Collect(x.whole.ports.overlapping(a, port, port, 0)))
	x.whole.mu.RUnlock()

	for _, r := range slices.Concat(x.fromDisk, x.fromMemory) {
		if r.isPorts() && r.fits(x.at, x.at) && !r.holderAddr.IsSubscriber() {
			x.addAddress(&r.holderAddr)
		}
	}
}

// addFromMemory adds leases in the order in which the table took them, and needs its lock.
func (x *excerpt) addFromMemory(refs []leaseRef) {
	slices.Sort(refs)
	var text []byte
	for _, ref := range refs {
		var r record
		text = x.whole.appendRecord(text[:0], &x.whole.all[ref])
		if _, err := r.parse(text); err != nil {
			panic("BUG: a table cannot read its own records: " + err.Error())
		}
		x.fromMemory = append(x.fromMemory, r)
	}
}

// only returns the key of a shared address or a subscriber.
func only(a *flow.Addr) func(*dayHeader) []bucketKey {
	return func(*dayHeader) []bucketKey { return []bucketKey{{addr: *a}} }
}

// search returns the wanted records under some keys of each file, if they fit the time. The question must
// decide keysOf and isWanted.
func (x *excerpt) search(q question, keysOf func(*dayHeader) []bucketKey, isWanted func(*record) bool) (found []record) {
	q.at = x.at
	for _, d := range x.days {
		records, err := x.whole.answers.get(d.path, q, func() (records []record, err error) {
			take := func(r *record, _ []byte) {
				if r.fits(x.at, x.at) && isWanted(r) {
					records = append(records, *r)
				}
			}
			err = d.read(func(r *dayReader) error { return r.search(keysOf(&r.dayHeader), take) })
			return records, err
		})
		found = append(found, records...)
		x.err = cmp.Or(x.err, err)
	}
	return found
}

// table returns a table of the excerpt, in which a lease in memory replaces its copy on disk.
func (x *excerpt) table() *Table {
	if len(x.fromDisk) == 0 {
		return x.whole
	}
	t := withClasses(x.whole.namer, x.whole.hostBits, 1) // each check of an old claim makes one
	x.whole.mu.RLock()
	defer x.whole.mu.RUnlock()
	for _, r := range slices.Concat(x.fromDisk, x.fromMemory) {
		x.whole.refresh(&r)
		if t.isValid(&r.place) {
			t.put(&r)
			t.nases[r.nas].stretches = slices.Clone(x.whole.nases[x.whole.byName[r.atNAS]].stretches)
		}
	}
	return t
}

// refresh gives an old record what the table has learnt of its NAS and its holder since.
func (ls *leases) refresh(r *record) {
	if ref, known := ls.byName[r.atNAS]; known {
		r.nasState = ls.nases[ref].nasState
	}
	r.holderFlags |= ls.holders[ls.findHolder(&r.holderAddr)].flags
}
