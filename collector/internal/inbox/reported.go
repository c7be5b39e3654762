package inbox

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// Reported is what the rows of [Reports] come to.
type Reported struct {
	wire.Reports // without its collector
	// Subscribers are the holders among its hosts.
	Subscribers map[flow.Addr]bool
	// Private has what must not reach the log.
	Private reportfile.Content

	named   map[listedAddress]bool // the addresses of the rows that are among its hosts
	partial map[string]bool        // by feed; see [feedRows]
}

// listedAddress is an address in a feed.
type listedAddress struct {
	feed    string
	address flow.Pseudonym
}

// infection is what one report is kept for.
type infection struct {
	feed, family string
	host         flow.Pseudonym
}

// Reported counts the rows, and returns the newest one of each host and family. hostOf gives addresses and
// subscribers the pseudonyms of a generation.
func (r *Reports) Reported(hostOf func(flow.Addr) flow.Host, g flow.Generation) Reported {
	s := summary{hostOf: hostOf, generation: g, places: map[infection]int{}, labels: map[wire.Label]bool{}}
	s.Subscribers = map[flow.Addr]bool{}
	s.named = map[listedAddress]bool{}
	s.partial = map[string]bool{}
	for _, f := range r.feeds {
		counts := f.fixed
		counts.Unread = r.unread(f)
		s.partial[counts.Feed] = f.isPartial
		for i := range f.rows {
			x := &f.rows[i]
			isHost := r.table == nil && !r.ignored.Contains(x.Addr)
			isExact := x.precision() == wire.ToTheSecond && x.Margin == 0 // else the desk may look up another holder
			countsForAddress := x.outcome == noHolder && isHost && isExact
			isKept := x.outcome == named || countsForAddress
			switch {
			case isKept && !s.add(counts.Feed, x):
				counts.NoRoom++
			case x.outcome == named:
				counts.Named++
			case x.outcome == notCustomer:
				counts.NotCustomer++
			case x.outcome == tooOld:
				counts.TooOld++
			default:
				counts.NoHolder++
				if r.table != nil {
					s.addNoHolder(counts.Feed, x)
				}
			}
		}
		s.Feeds = append(s.Feeds, counts)
	}
	return s.Reported
}

// unread returns the files of a feed that are not understood, as the log may have them.
func (r *Reports) unread(f *feedRows) (all []wire.Unread) {
	for _, file := range f.unread {
		arrived := file.arrived.UTC().Truncate(time.Second)
		all = append(all, wire.Unread{File: EndOf(r.names.Shown(file.name)), Arrived: arrived, Problem: EndOf(file.problem)})
	}
	return all
}

// EndOf returns as much of the end of a text as a message has room for. The cause of an error is at its end.
func EndOf(text string) string {
	return strings.ToValidUTF8(text[max(0, len(text)-wire.MaxProblem):], "")
}

// summary builds a [Reported].
type summary struct {
	Reported
	hostOf     func(flow.Addr) flow.Host
	generation flow.Generation
	places     map[infection]int // in Hosts
	labels     map[wire.Label]bool
}

// add takes the rows of a feed, the newest first, and reports whether there is room for one.
func (s *summary) add(feed string, x *followed) bool {
	source := s.hostOf(flow.AddrFrom(x.Addr))
	host := source
	if x.outcome == named {
		host = s.hostOf(x.holder)
	}
	s.named[listedAddress{feed, source.Pseudonym}] = true
	key := infection{feed, x.Family, host.Pseudonym}
	if i, isKnown := s.places[key]; isKnown {
		s.Hosts[i].First = x.Time
		return true
	}
	label := wire.Label{Feed: feed, Family: x.Family, Reporter: x.Reporter, Type: x.Type, IsAttack: x.IsAttack}
	if len(s.Hosts) == wire.MaxReports || len(s.labels) == wire.MaxLabels && !s.labels[label] {
		return false
	}
	s.labels[label] = true
	s.places[key] = len(s.Hosts)
	if x.outcome == named {
		s.Subscribers[x.holder] = true
	}
	report := wire.Report{Label: label, Sighting: wire.Sighting{
		Host: host, Source: source.Pseudonym, Generation: s.generation,
		Time: x.Time, First: x.Time, Precision: x.precision(), Proto: x.Proto, SrcPort: x.port(), DstPort: x.DstPort,
	}}
	if x.Details != nil && x.Details.Destination.IsValid() {
		report.Destination = s.hostOf(flow.AddrFrom(x.Details.Destination)).Pseudonym
	}
	s.Hosts = append(s.Hosts, report)
	if x.Details != nil {
		s.Private.Reported = append(s.Private.Reported, x.fileRow(feed))
	}
	return true
}

// addNoHolder notes a row that names nobody, as long as there is room.
func (s *summary) addNoHolder(feed string, x *followed) {
	if len(s.Private.NoHolder) == wire.MaxReports {
		return
	}
	row := x.fileRow(feed)
	row.File = x.file.name
	row.Why = lackTexts[x.lack]
	s.Private.NoHolder = append(s.Private.NoHolder, row)
}

func (x *followed) fileRow(feed string) reportfile.Row {
	row := reportfile.Row{Feed: feed, Time: x.time().UTC(), Address: x.Addr, Port: x.port(), Family: x.Family}
	if x.Details != nil {
		row.Details = *x.Details
	}
	return row
}

// Names reports whether a seed is an address whose rows are among the reported hosts. The flows that are logged
// under the address of a subscriber are those of an unknown holder.
func (r *Reported) Names(s wire.Seed) bool {
	return r.named[listedAddress{s.Feed, s.Host.Pseudonym}]
}

// NamesSame reports whether [Reported.Names] is the same for both.
func (r *Reported) NamesSame(other *Reported) bool { return maps.Equal(r.named, other.named) }

// Keep adds those reports from before a restart whose files may be among the ones that cannot be read, since a
// read error takes nothing back. It returns the reports of these feeds, for the next call.
func (r *Reported) Keep(before []wire.Report, now time.Time) []wire.Report {
	oldest := now.Add(-wire.ReportLasts).Unix()
	before = slices.DeleteFunc(before, func(x wire.Report) bool { return !r.partial[x.Feed] || int64(x.Time) < oldest })
	if len(before) == 0 {
		return nil
	}
	known := map[infection]bool{}
	labels := map[wire.Label]bool{}
	for _, x := range r.Hosts {
		known[infection{x.Feed, x.Family, x.Host.Pseudonym}] = true
		labels[x.Label] = true
	}
	for _, x := range before {
		hasRoom := len(r.Hosts) < wire.MaxReports && len(labels) < wire.MaxLabels
		if hasRoom && !known[infection{x.Feed, x.Family, x.Host.Pseudonym}] {
			r.Hosts = append(r.Hosts, x)
			labels[x.Label] = true
		}
	}
	return before
}
