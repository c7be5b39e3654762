package wire

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// ReportLasts is for how long after its time a row of a report accuses its holder.
const ReportLasts = 7 * 24 * time.Hour

// Bounds of a [Reports] message, which then stays below the log's message limit.
const (
	// MaxReports is the largest number of reports.
	MaxReports = 1 << 16
	// MaxLabels is the largest number of different labels among them.
	MaxLabels = 1 << 12
	// MaxSkippedTypes is the largest number of types in [Rows.Skipped].
	MaxSkippedTypes = 32
	// MaxIssues is the largest number of times in [Rows.Issues].
	MaxIssues = 64
	// MaxUnread is the largest number of files in [Rows.Unread].
	MaxUnread = 16
)

// Reports replaces what the outside reports of one collector say of its customers.
type Reports struct {
	Collector string     `json:"-"`               // in the key
	Feeds     []Rows     `json:"feeds,omitempty"` // one for each feed with the role infected, ordered by name
	Hosts     ReportList `json:"hosts,omitempty"`
	// Inboxes replace the states of these feeds in [Seeds], which is too large to be written for each file.
	Inboxes []Feed `json:"inboxes,omitempty"`
	// After only makes a message differ from an equal one before the last [ReportChanges], so that it is
	// not left out as a repeat.
	After uint64 `json:"after,omitempty"`
}

// Reported is [Reports] without the collector.
type Reported struct {
	Feeds   []Rows
	Hosts   ReportList `json:",omitempty"`
	Inboxes []Feed     `json:",omitempty"`
}

// Message implements Control.
func (r Reports) Message() Message { return encode(ReportsKey(r.Collector), r) }

func (r Reports) valid() bool {
	labels := map[Label]bool{}
	for _, x := range r.Hosts {
		if x.Time == 0 || !labels[x.Label] && !x.Label.valid() {
			return false
		}
		labels[x.Label] = true
	}
	for i, rows := range r.Feeds {
		isAscending := i == 0 || r.Feeds[i-1].Feed < rows.Feed
		if !isAscending || !rows.valid() {
			return false
		}
	}
	isBounded := len(r.Hosts) <= MaxReports && len(labels) <= MaxLabels && len(r.Feeds) <= MaxFeeds
	return isBounded && CheckName(r.Collector) == nil && validFeeds(r.Inboxes)
}

// The types in [Rows.Skipped] that no reporter has stated.
const (
	// OrdinaryMail counts mails without a report, each as one.
	OrdinaryMail = "ordinary-mail"
	// OwnNotice counts the rows that FlowHound wrote itself.
	OwnNotice = "own-notice"
)

// Rows says what became of the rows of a feed. Each row is in one count.
type Rows struct {
	Feed string `json:"feed"`
	// Files were read, and BadFiles were not, or only in part.
	Files    int `json:"files"`
	BadFiles int `json:"bad_files"`
	// Unread has the newest of the BadFiles, the newest first.
	Unread []Unread `json:"unread,omitempty"`

	Named       int `json:"named"`
	NotCustomer int `json:"not_customer"`
	NoHolder    int `json:"no_holder"`
	TooOld      int `json:"too_old"`
	Repeated    int `json:"repeated"`
	Invalid     int `json:"invalid"`
	NoRoom      int `json:"no_room"` // their hosts are beyond [MaxReports]
	// Skipped counts the rows that accuse nobody, by their type.
	Skipped map[string]int `json:"skipped,omitempty"`

	// Issues are the times at which its newest reports about bots begin, in Unix seconds and ascending.
	Issues []uint32 `json:"issues,omitempty"`
}

// Unread is a file that accuses nobody, because it cannot be read or is not understood.
type Unread struct {
	File    string    `json:"file"` // its path in the feed's folder, without addresses and subscribers' names
	Arrived time.Time `json:"arrived"`
	Problem string    `json:"problem"`
}

func (u Unread) valid() bool { return len(u.File) <= MaxProblem && len(u.Problem) <= MaxProblem }

func (r Rows) valid() bool {
	if len(r.Unread) > MaxUnread || slices.ContainsFunc(r.Unread, func(u Unread) bool { return !u.valid() }) {
		return false
	}
	isBounded := len(r.Skipped) <= MaxSkippedTypes && len(r.Issues) <= MaxIssues
	hasBadType := slices.ContainsFunc(slices.Collect(maps.Keys(r.Skipped)), func(name string) bool { return !isShowable(name) })
	return isBounded && !hasBadType && CheckName(r.Feed) == nil
}

// isShowable reports whether a word from outside is a name, and no address.
func isShowable(name string) bool { return CheckName(name) == nil && CheckRemark(name) == nil }

// Report is the newest row in which a feed calls a customer a bot of one family.
type Report struct {
	Label
	Sighting
	// Destination is the other end of the connection, by a key of [Sighting.Generation]. It is zero if not stated.
	Destination flow.Pseudonym
}

// Label is what many reports have in common. All but Feed may be "".
type Label struct {
	Feed     string `json:"feed"`
	Family   string `json:"family,omitempty"`
	Reporter string `json:"reporter,omitempty"`
	Type     string `json:"type,omitempty"` // such as sinkhole
	// IsAttack says that the reporter calls the host the source of an attack, and not infected.
	IsAttack bool `json:"attack,omitempty"`
}

func (l Label) valid() bool {
	isBad := func(name string) bool { return name != "" && !isShowable(name) }
	return CheckName(l.Feed) == nil && !slices.ContainsFunc([]string{l.Family, l.Reporter, l.Type}, isBad)
}

// Sighting is the connection that a reporter saw.
type Sighting struct {
	// Host is the subscriber that held Source then. A collector without subscribers gives Source.
	Host       flow.Host
	Source     flow.Pseudonym
	Generation flow.Generation // of both
	// Time is that of the row, and First that of the host's oldest row for the family, in Unix seconds.
	Time, First      uint32
	Precision        Precision
	Proto            uint8  // 0 if not stated
	SrcPort, DstPort uint16 // likewise
}

// Precision says what the time of a row stands for.
type Precision uint8

// The precisions.
const (
	ToTheSecond Precision = iota
	ToTheDay              // the row has only a date, and the time is midnight UTC
	Undated               // the time is that of the row's file
)

// Seed returns the entry that makes the host a known bot.
func (r Report) Seed() Seed {
	return Seed{Host: r.Host, Generation: r.Generation, Feed: r.Feed, Role: Infected, Family: r.Family, Since: r.Time}
}

// ReportList is packed in JSON, with each label once.
type ReportList []Report

type packedReports struct {
	Labels []Label `json:"labels"`
	Rows   []byte  `json:"rows"` // of packedReport
	// Destinations has a pseudonym for each row, or is empty.
	Destinations []byte `json:"destinations,omitempty"`
}

type packedReport struct {
	Sighting
	Label uint32 // an index
}

// MarshalJSON packs the reports.
func (list ReportList) MarshalJSON() ([]byte, error) {
	var packed packedReports
	places := map[Label]uint32{}
	rows := make([]packedReport, len(list))
	for i, r := range list {
		if _, isKnown := places[r.Label]; !isKnown {
			places[r.Label] = uint32(len(packed.Labels))
			packed.Labels = append(packed.Labels, r.Label)
		}
		rows[i] = packedReport{r.Sighting, places[r.Label]}
	}
	if slices.ContainsFunc(list, func(r Report) bool { return r.Destination != flow.Pseudonym{} }) {
		for _, r := range list {
			packed.Destinations = append(packed.Destinations, r.Destination[:]...)
		}
	}
	var err error
	if packed.Rows, err = binary.Append(nil, binary.LittleEndian, rows); err != nil {
		return nil, err
	}
	return json.Marshal(packed)
}

// UnmarshalJSON reads what MarshalJSON writes.
func (list *ReportList) UnmarshalJSON(text []byte) error {
	var packed packedReports
	if err := json.Unmarshal(text, &packed); err != nil {
		return err
	}
	size := binary.Size(packedReport{})
	if len(packed.Rows)%size != 0 {
		return fmt.Errorf("reports of %d bytes: want rows of %d", len(packed.Rows), size)
	}
	rows := make([]packedReport, len(packed.Rows)/size)
	if _, err := binary.Decode(packed.Rows, binary.LittleEndian, rows); err != nil {
		return err
	}
	destinations := packed.Destinations
	if len(destinations) != 0 && len(destinations) != len(rows)*len(flow.Pseudonym{}) {
		return fmt.Errorf("destinations of %d bytes for %d reports", len(destinations), len(rows))
	}
	*list = nil
	for _, row := range rows {
		if row.Label >= uint32(len(packed.Labels)) {
			return fmt.Errorf("a report has label %d of %d", row.Label, len(packed.Labels))
		}
		r := Report{Label: packed.Labels[row.Label], Sighting: row.Sighting}
		destinations = destinations[copy(r.Destination[:], destinations):]
		*list = append(*list, r)
	}
	return nil
}
