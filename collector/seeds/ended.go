package seeds

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/internal/inbox"
	"github.com/flowhound/flowhound/collector/seeds/feed"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
)

// A feed says what is true now. If it stops saying so because time has passed, it takes nothing back: the
// entry has ended. It stays in the list with that time as Until, and still convicts the flows from before.
// An entry that somebody calls wrong is withdrawn, and leaves the list at once.

// endedLasts is how much longer than the window an ended entry stays. A detector that was down must find it
// outdated, or it would take it for withdrawn.
const endedLasts = 24 * time.Hour

// revision is what a feed states now, to be compared with what it stated before.
type revision struct {
	stated  []Entry
	revoked []feed.Entry
	// isDownload says that the publisher decides what the file has, and not the operator.
	isDownload bool
	folder     *inbox.Folder // nil unless the feed has the role infected
}

// ended returns those entries of a feed that were in force, and have ended since.
func (l Loader) ended(name string, role wire.Role, r revision) (ended []Entry) {
	expiry := cmp.Or(l.Expiry, l.Now)
	previous := l.Previous.inForce(name, role, expiry.Add(-l.Window-endedLasts))
	if len(previous) == 0 {
		return nil
	}
	now := uint32(l.Now.Unix())
	statements := r.statements(cmp.Or(l.IPv6Prefix, 128))
	oldest, newest := span(r.stated)
	_, newestBefore := span(previous)
	for _, e := range previous {
		// A log or a rolling export drops its oldest entries as it gains new ones.
		hasMovedOn := newest > newestBefore || e.Until != 0 && e.Until <= now
		hasAgedOut := e.Since != 0 && e.Since < oldest && hasMovedOn
		e.Until = min(cmp.Or(e.Until, now), now)
		switch statements.about(e) {
		case over:
			ended = append(ended, e)
		case nothing:
			if r.isDownload || hasAgedOut {
				ended = append(ended, e)
			}
		}
	}
	return ended
}

// inForce returns the entries of a feed that convicted flows after a time. A feed with another role has none.
func (l Loaded) inForce(name string, role wire.Role, after time.Time) (entries []Entry) {
	hadRole := func(s wire.Feed) bool { return s.Name == name && s.Role == role }
	if !slices.ContainsFunc(l.States, hadRole) {
		return nil
	}
	for _, e := range l.Lists[name] {
		if e.seed(name).At(after).Doubt == "" {
			entries = append(entries, e)
		}
	}
	return entries
}

// span returns the oldest and the newest date of some entries. The oldest is 0 if any has none.
func span(entries []Entry) (oldest, newest uint32) {
	for i, e := range entries {
		if i == 0 || e.Since < oldest {
			oldest = e.Since
		}
		newest = max(newest, e.Since)
	}
	return oldest, newest
}

// statement is what a feed says of an entry. Of several, the highest counts.
type statement uint8

const (
	nothing statement = iota
	over              // it is offline or outdated
	wrong             // it is revoked, or doubted for another reason
	holds
)

// statements are the entries of a revision, by the hosts that they list.
type statements struct {
	ipv6Prefix int
	table      cidr.Table[[]*Entry]
}

// revokedDoubt marks a revoked entry among the statements.
const revokedDoubt wire.Doubt = "revoked"

func (r revision) statements(ipv6Prefix int) *statements {
	s := &statements{ipv6Prefix: ipv6Prefix}
	for i := range r.stated {
		s.add(&r.stated[i])
	}
	for _, e := range r.revoked {
		s.add(&Entry{Prefix: e.Prefix, Doubt: revokedDoubt}) // on all ports
	}
	return s
}

func (s *statements) add(e *Entry) {
	network := s.hosts(e)
	others, _ := s.table.Get(network)
	s.table.Insert(network, append(others, e))
}

func (s *statements) hosts(e *Entry) netip.Prefix { return Cut(e.Prefix, s.ipv6Prefix) }

// about returns what is said of an entry for the time before its Until. After a restart, the entry may be one
// host of a network.
func (s *statements) about(old Entry) (said statement) {
	for _, entries := range s.table.Supernets(s.hosts(&old)) {
		for _, e := range entries {
			switch {
			case e.Port != 0 && e.Port != old.Port:
			case e.Doubt == "" && (e.Until == 0 || e.Until >= old.Until):
				return holds
			case e.Doubt == "" || e.Doubt == wire.Offline || e.Doubt == wire.Outdated:
				said = max(said, over)
			default:
				said = wrong
			}
		}
	}
	return said
}
