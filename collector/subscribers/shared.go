package subscribers

import (
	"bytes"
	"cmp"
	"hash/crc32"
	"slices"
)

const (
	// maxLines is how many lines one subscriber may have at a time. A name with more is a shared login.
	maxLines = 4
	// maxBlockSessions is how many port blocks one line may have at a time, each in a session of its own.
	maxBlockSessions = 32
)

// client is a digest of the device that has a DHCP lease, 0 if that is not known. Two devices with one digest
// only make a name look less shared.
type client uint8

func clientOf(id string) client {
	if id == "" {
		return 0
	}
	return client(1 + crc32.ChecksumIEEE([]byte(id))%255)
}

// user is a session, a DHCP client, or else whoever has a DHCP lease. Its leases are those of one line.
type user struct {
	session string
	client  client
	leased  place
	began   second // of a session in the table of holders, which has no id
}

// evidence returns the user of a lease, and until when that was there. It returns 0 for a lease that shows nothing.
type evidence func(*lease) (u user, until second)

// byRecords counts a lease only until its last record, because a line may have gone on to another address
// without a Stop or a release.
func (ls *leases) byRecords(l *lease) (user, second) {
	switch l.source() {
	case fromSession:
		return user{session: string(ls.textAt(l.session))}, l.sure
	case fromServer:
		return user{leased: l.place}, l.sure
	}
	if isListedSession := l.origin != 0 && l.isPrefix(); isListedSession {
		return user{began: l.origin}, l.sure
	}
	return user{}, 0
}

// byClients counts a DHCP lease until it expires, and so before any renewal. A client that goes on to another
// address stays one user.
func byClients(l *lease) (user, second) {
	if l.client == 0 {
		return user{}, 0
	}
	return user{client: l.client}, l.until
}

// noteSharedLogin finds out whether the holder of a lease had too many lines at some time of it.
func (t *Table) noteSharedLogin(ref leaseRef) {
	l := &t.all[ref]
	h := &t.holders[l.holder]
	if h.leases <= maxLines || !h.isLine() {
		return
	}
	most := maxLines
	if l.isPorts() && t.hasOwnAddress(l.holder, l.sure) { // then its addresses count its lines
		most = maxBlockSessions
	}
	if exceeds(t.usesBeside(l, t.byRecords), most) || exceeds(t.usesBeside(l, byClients), most) {
		h.flags |= sharedLogin
		t.save(ref)
	}
}

// hasOwnAddress reports whether a holder has a prefix that no other has. Some NATs give all lines one inside address.
func (ls *leases) hasOwnAddress(h holderRef, at second) bool {
	for _, l := range ls.heldBy(h) {
		if l.isPrefix() && l.flags&contested == 0 && l.fits(at, at) {
			return true
		}
	}
	return false
}

// use says that a user had a place from one time to before another.
type use struct {
	user        user
	place       place
	from, until second
}

// usesBeside returns what a lease's holder had during that lease. It has only places of the lease's kind,
// because a line has one of each.
func (ls *leases) usesBeside(l *lease, shown evidence) (uses []use) {
	_, end := shown(l)
	if end <= l.began() {
		return nil
	}
	for _, other := range ls.heldBy(l.holder) {
		isAlike := l.replaces(&other.place) || l.isPorts() && other.isPorts()
		if !isAlike || other.until < l.began() {
			continue
		}
		u, until := shown(other)
		both := use{u, other.place, max(other.began(), l.began()), min(until, end)}
		if both.from < both.until {
			uses = append(uses, both)
		}
	}
	return uses
}

// exceeds reports whether uses show more than so many lines at one time. A line is known by the lowest place
// of its user: the other addresses of a session have its id, and its services have its addresses.
func exceeds(uses []use, most int) bool {
	if len(uses) <= most {
		return false
	}
	lineOf := map[user]place{}
	for _, u := range uses {
		if lowest, isKnown := lineOf[u.user]; !isKnown || u.place.isBelow(&lowest) {
			lineOf[u.user] = u.place
		}
	}
	slices.SortFunc(uses, func(a, b use) int { return cmp.Compare(a.from, b.from) })
	present := map[place]second{} // until when
	for _, u := range uses {
		for line, until := range present {
			if until <= u.from {
				delete(present, line)
			}
		}
		line := lineOf[u.user]
		present[line] = max(present[line], u.until)
		if len(present) > most {
			return true
		}
	}
	return false
}

func (p *place) isBelow(o *place) bool {
	return cmp.Or(bytes.Compare(p.addr[:], o.addr[:]), cmp.Compare(p.first, o.first)) < 0
}
