package finding

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Subject is a customer with findings. Without customer prefixes every host can be one.
type Subject struct {
	group.Member
	Findings []Finding // the heaviest first
}

// Finding is one piece of evidence about one host.
type Finding struct {
	Kind string // the name of its [Rule]
	// Does says what all hosts of its case do, to be read after "are": "scanning TCP 23". It is "" without a Key.
	Does string
	// Text says what the host did, with numbers, to be read after "This host": "tried 8,048
	// addresses on TCP 23 that did not answer".
	Text string
	// Count is the number that Text is about: addresses, servers, packets or connections.
	Count uint64
	// Flow is the newest known flow that the host sent as a part of it.
	Flow flow.OwnFlow
	// Last is when the host did it last: the time of Flow, else the end of a slice. It is zero if that is
	// not known.
	Last  time.Time
	Slice flow.Slice // the newest in which the graph has a link of it
	// Weight is its part of the bot score: from [Convicts] to 99 if it justifies a notice, and from
	// 1 to less than that for a hint.
	Weight int

	// Key and Target identify its case together with Kind. Key is "" if it has none, as no hint has;
	// Target is zero if the kind has none. That of a hint is the peer that it is about.
	Key    string
	Target flow.Pseudonym
	// Folded says that the host is in its kind's case with the key [Others] instead, because there
	// are too many cases.
	Folded bool
	// Listing is the entry of a feed that it rests on, nil if there is none.
	Listing *Listing
}

// Listing is what threat feeds say of the host or the server that a finding is about.
type Listing struct {
	Feeds  []string  // whose entries support the finding, ascending
	Family string    // of malware, "" if no feed names one
	Server wire.Name // that the host connected to; zero if the host itself is listed
	Since  uint32    // when the feed listed it, in Unix seconds; 0 if the feed does not say
	Usage  Usage     // of Server by the host
}

func (l *Listing) valid() bool {
	isNoName := func(name string) bool { return name != "" && wire.CheckName(name) != nil }
	isNoFeed := func(name string) bool { return isNoName(name) && !isVerdict(name) }
	return !isNoName(l.Family) && !slices.ContainsFunc(l.Feeds, isNoFeed)
}

// IsConfirmed reports whether the verdict on a case is among the feeds. A finding that convicts then belongs to that
// case, and to no group. The listing may be nil.
func (l *Listing) IsConfirmed() bool { return l != nil && slices.ContainsFunc(l.Feeds, isVerdict) }

// HasFeed reports whether a threat feed is among the feeds, and not only verdicts.
func (l *Listing) HasFeed() bool {
	return slices.ContainsFunc(l.Feeds, func(name string) bool { return !isVerdict(name) })
}

func isVerdict(feed string) bool { return wire.CaseOfFeed(feed) != 0 }

// Convicts is the least weight of a finding that justifies a notice.
const Convicts = 50

// Others is the key of the case that the smallest groups of a rule are folded into. It has no target.
const Others = "other targets"
