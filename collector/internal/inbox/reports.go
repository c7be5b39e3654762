package inbox

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/flow"
)

const day = 24 * time.Hour

// Network is whose rows a report can be about.
type Network struct {
	Customers []netip.Prefix
	// Ignored is as collector.ignore, which has the pool of a NAT that logs sessions. Its rows are about a
	// customer, but never count for their address.
	Ignored []netip.Prefix
	Exempt  []netip.Prefix // from the finding listed
	// Table is nil without a source of subscribers. Then a dated row counts for its address, as a flow does.
	Table *subscribers.Table
	// Names keeps the names of subscribers out of those of the unread files.
	Names Names
}

// Feed is a feed with the role infected.
type Feed struct {
	Name    string
	*Folder      // nil if it was never read
	AnyAge  bool // see [Reader]
}

// Reports follows each row of the feeds with the role infected to its holder. It is not safe for
// concurrent use.
type Reports struct {
	table             *subscribers.Table
	names             Names
	customers, exempt cidr.Set
	ignored           cidr.Set
	anyAge            bool
	feeds             []*feedRows
}

// feedRows are the rows of one feed.
type feedRows struct {
	fixed  wire.Rows // the counts that no accounting changes
	rows   []followed
	unread []*file // the newest ones, the newest first
	// isPartial says that a read error or a failed download has kept some of the files from ever being read.
	isPartial bool
}

// followed is a row with what is known of it.
type followed struct {
	*row
	file    *file
	outcome outcome
	lack    lack      // if it has no holder
	holder  flow.Addr // if it is named
	isFinal bool      // no later record is expected to change that
}

type outcome uint8

const (
	noHolder outcome = iota
	named
	notCustomer
	tooOld
)

// lack is why a row has no holder.
type lack uint8

const (
	noSession lack = iota
	noTime
	noPort
	noProof
	severalHolders
)

var lackTexts = [...]string{
	noSession:      "no session or static line is known for that time",
	noTime:         "the row has no time",
	noPort:         "the address is shared, and the row has no source port or no exact time",
	noProof:        "no accounting record proves the holder yet",
	severalHolders: "another subscriber may have held the address",
}

// exemptType is the type under which the rows of exempt addresses are skipped.
const exemptType = "exempt"

// NewReports returns the rows of some feeds, each once, and none of them named.
func NewReports(n Network, feeds []Feed) *Reports {
	r := &Reports{table: n.Table, names: n.Names}
	for _, p := range n.Customers {
		r.customers.Insert(p)
	}
	for _, p := range n.Ignored {
		r.ignored.Insert(p)
	}
	for _, p := range n.Exempt {
		r.exempt.Insert(p)
	}
	for _, f := range feeds[:min(len(feeds), wire.MaxFeeds)] {
		r.anyAge = f.AnyAge
		r.feeds = append(r.feeds, r.newFeedRows(f.Name, f.Folder))
	}
	return r
}

func (r *Reports) newFeedRows(name string, folder *Folder) *feedRows {
	f := &feedRows{fixed: wire.Rows{Feed: name, Skipped: map[string]int{}}, isPartial: folder == nil}
	for _, file := range folder.all() {
		f.count(file)
		f.rows = slices.Grow(f.rows, len(file.rows))
		for i := range file.rows {
			if x := &file.rows[i]; r.exempt.Contains(x.Addr) {
				f.fixed.Skipped[exemptType]++
			} else {
				f.rows = append(f.rows, followed{row: x, file: file})
			}
		}
	}
	if folder.awaitsDownloads() {
		f.isPartial = true
		f.fixed.Issues = nil // the missing report may name a customer that the others lack
	}
	all := len(f.rows)
	slices.SortFunc(f.rows, compareRows)
	f.rows = slices.CompactFunc(f.rows, func(a, b followed) bool { return compareRows(a, b) == 0 })
	f.fixed.Repeated = all - len(f.rows)
	f.fixed.Skipped = commonest(f.fixed.Skipped)
	slices.Sort(f.fixed.Issues)
	issues := slices.Compact(f.fixed.Issues)
	f.fixed.Issues = issues[max(0, len(issues)-wire.MaxIssues):]
	slices.SortStableFunc(f.unread, func(a, b *file) int { return b.arrived.Compare(a.arrived) })
	f.unread = f.unread[:min(len(f.unread), wire.MaxUnread)]
	return f
}

func (f *feedRows) count(file *file) {
	f.isPartial = f.isPartial || file.isUnknown
	if file.problem != "" {
		f.fixed.BadFiles++
		f.unread = append(f.unread, file)
	}
	if file.isRead {
		f.fixed.Files++
	}
	f.fixed.Invalid += file.invalid
	f.fixed.TooOld += file.tooOld
	for name, n := range file.skipped {
		f.fixed.Skipped[name] += n
	}
	if file.issue != 0 {
		f.fixed.Issues = append(f.fixed.Issues, file.issue)
	}
}

// compareRows puts the newest row first.
func compareRows(a, b followed) int {
	if a.Time != b.Time {
		return cmp.Compare(b.Time, a.Time)
	}
	return cmp.Or(
		a.Addr.Compare(b.Addr), cmp.Compare(b.Port, a.Port), cmp.Compare(b.DstPort, a.DstPort), cmp.Compare(b.Proto, a.Proto),
		cmp.Compare(a.precision(), b.precision()), cmp.Compare(a.Margin, b.Margin),
		cmp.Compare(b.Family, a.Family), cmp.Compare(b.Reporter, a.Reporter), cmp.Compare(b.Type, a.Type))
}

func (r *row) precision() wire.Precision {
	switch {
	case r.isUndated:
		return wire.Undated
	case r.IsDate:
		return wire.ToTheDay
	}
	return wire.ToTheSecond
}

// commonest sums the rarest types as "other", so that a message has room for all.
func commonest(counts map[string]int) map[string]int {
	mostFirst := func(a, b string) int { return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b)) }
	bounded := map[string]int{}
	for i, name := range slices.SortedFunc(maps.Keys(counts), mostFirst) {
		if i < wire.MaxSkippedTypes-2 || name == wire.OrdinaryMail { // those are no rows
			bounded[name] += counts[name]
		} else {
			bounded["other"] += counts[name]
		}
	}
	return bounded
}

// Name looks for the holders of the rows that have no proven one. Accounting may come after a report, so call
// it again from time to time. The error tells of files of the table that could not be read.
func (r *Reports) Name(now time.Time) error {
	// Rows age by the hour, or the message to the log would change in each slice.
	oldest := now.Add(-wire.ReportLasts).Truncate(time.Hour).Unix()
	isCustomer := r.customerTest()
	var open []*followed
	for _, f := range r.feeds {
		for i := range f.rows {
			switch x := &f.rows[i]; {
			case int64(x.Time) < oldest && !r.anyAge:
				x.outcome = tooOld
			case x.isFinal:
			case !isCustomer(x.Addr):
				x.outcome = notCustomer
			default:
				x.outcome = noHolder
				open = append(open, x)
			}
		}
	}
	if r.table == nil || len(open) == 0 {
		return nil
	}
	queries := make([]subscribers.Query, len(open))
	for i, x := range open {
		queries[i] = subscribers.Query{Addr: x.Addr, Port: x.port()}
		queries[i].From, queries[i].Until = x.sighting().Span(now)
	}
	table, err := r.table.For(queries)
	for _, x := range open {
		x.name(table, now)
		if x.outcome == noHolder && r.table.IsDeleted(x.time()) {
			x.outcome = tooOld
		}
	}
	return err
}

// customerTest returns a function that reports whether an address is a customer's, or a NAT's.
func (r *Reports) customerTest() func(netip.Addr) bool {
	hasBlocks := r.table != nil && r.table.Len() > 0
	shared := map[netip.Addr]bool{}
	return func(a netip.Addr) bool {
		if r.customers.Contains(a) || r.ignored.Contains(a) || shared[a] {
			return true
		}
		if hasBlocks && r.table.Shares(a) {
			shared[a] = true
		}
		return shared[a]
	}
}

func (r *row) time() time.Time { return time.Unix(int64(r.Time), 0) }

// port returns the source port, unless the time is too coarse to tell who held it.
func (r *row) port() uint16 {
	if r.precision() != wire.ToTheSecond {
		return 0
	}
	return r.Port
}

func (r *row) sighting() subscribers.Sighting {
	return subscribers.Sighting{
		Addr: r.Addr, Proto: r.Proto, Port: r.port(), Time: r.time(),
		IsReport: true, Precision: r.precision(), Margin: time.Duration(r.Margin) * time.Second,
	}
}

// name gives the row to its subscriber, if that is at least assumed.
func (x *followed) name(table *subscribers.Table, now time.Time) {
	a := table.Attribute(x.sighting(), now)
	switch {
	case a.Proof >= flow.Assumed:
		x.outcome = named
		x.holder = a.Subscriber
		x.isFinal = a.Proof == flow.Proven && now.Sub(x.time()) > lateRecords
	case x.isUndated:
		x.lack = noTime
	case x.port() == 0 && table.Shares(x.Addr):
		x.lack = noPort
	case a.Holders == 0:
		x.lack = noSession
	case a.Holders > 1:
		x.lack = severalHolders
	default:
		x.lack = noProof
	}
}

// lateRecords is for how long after a row's time a record may still show that its address had a second holder.
const lateRecords = 12 * time.Hour
