package api

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/flow"
)

// Cases is the answer of /api/v1/cases.
type Cases struct {
	Epoch   epoch.Summary `json:"epoch"`
	Open    int           `json:"open"`
	Total   int           `json:"total"`    // the gone ones included, which are remembered for 90 days
	LeftOut int           `json:"left_out"` // groups of this epoch for which there was no room
	Folded  Folded        `json:"probably_harmless"`
	// Confirmed are the botnets, by a person's verdict, that are not gone for a day or still list servers: all of
	// them, however few Cases were asked for. The one that was active last comes first.
	Confirmed []ListedCase `json:"confirmed"`
	Cases     []ListedCase `json:"cases"` // open ones first, the surest botnet first, then the highest gain
}

// Folded are the open cases that are probably harmless, and raise no alarm. Nobody has to look at each.
type Folded struct {
	Cases []uint32        `json:"cases"`      // their numbers, ascending
	Hosts int             `json:"hosts"`      // of those that are there now
	Looks []finding.Looks `json:"looks_like"` // what they look like, most of them first
}

// ListedCase is a case with what a list can show of its ports and sizes.
type ListedCase struct {
	Case
	Ports []CasePort `json:"ports"` // the most used ones
	// Hourly has the number of hosts at 24 full hours before this epoch, the oldest
	// first, and now: 0 where the case was not there.
	Hourly []int `json:"hourly"`
	// JoinedLately counts the hosts that joined in the last 24 hours.
	JoinedLately int `json:"joined_last_day"`
	// Centre is the pseudonym of the host that all others are linked with, if the kind has one.
	Centre string `json:"centre,omitempty"`
	// LastActive is the end of the newest slice in which its hosts had contact with each other.
	LastActive time.Time `json:"last_active"`
	// Alarm says that it is open and calls a person. So does one that looks harmless, for a day
	// after it did not, or after it took in a case that did not.
	Alarm bool `json:"alarm,omitempty"`
}

// Folded reports whether the case is among the [Folded] ones.
func (c *ListedCase) Folded() bool {
	return c.State == cases.Open && c.Level == finding.Harmless && !c.Alarm
}

// Active reports whether a case is in the newest epoch, and its hosts had contact in the last
// hour. Hosts on a slower clock are active until they miss two calls.
func (l *Cases) Active(c ListedCase) bool {
	pause := max(time.Hour, 2*time.Duration(c.PeriodSeconds)*time.Second)
	return c.Seen.Equal(l.Epoch.End) && l.Epoch.End.Sub(c.LastActive) <= pause
}

// listedPorts is how many ports a list shows of a case.
const listedPorts = 3

// Case is a group of hosts that lasts from epoch to epoch.
type Case struct {
	Number uint32 `json:"number"`
	finding.Summary
	Feeds []string   `json:"feeds,omitempty"` // the lists that have its known bots
	Life  cases.Life `json:"life"`            // new, growing, steady, shrinking or gone
	State string     `json:"state"`           // open, gone, dismissed, or the verdict
	Until time.Time  `json:"until,omitzero"`  // when a case that is put off opens again
	Rule  string     `json:"rule"`            // why a rule takes it for harmless, "" if none does
	Since time.Time  `json:"since"`           // end of the slice that saw it first
	Seen  time.Time  `json:"seen"`            // end of the slice that saw it last
	// Family is that of a botnet, if its verdict names one.
	Family string `json:"family,omitempty"`
	// Verdict is the newest one that a person gave, if there is any.
	Verdict *CaseVerdict `json:"verdict,omitempty"`
	// Dismissed counts those of its customers that are dismissed.
	Dismissed int `json:"dismissed,omitempty"`
	// ListedServers counts the servers that its verdict lists, and UnreviewedServers those that wait for
	// a repeated verdict. Both count each port of a server.
	ListedServers     int `json:"listed_servers,omitempty"`
	UnreviewedServers int `json:"unreviewed_servers,omitempty"`
	// Expires is when the confirmation of a server runs out under its bots, if that is near or past. Expired says which.
	Expires time.Time `json:"expires,omitzero"`
	Expired bool      `json:"expired,omitempty"`
	// ListingLost is when it last lost listed hosts, and ListingEnded says that no entry was withdrawn then.
	ListingLost  time.Time `json:"listing_lost,omitzero"`
	ListingEnded bool      `json:"listing_ended,omitempty"`
	// ReviewedMembers counts the customers that the verdict botnet covers, and UnreviewedMembers those that
	// joined after it. Their notices wait for a review.
	ReviewedMembers   int `json:"reviewed_members,omitempty"`
	UnreviewedMembers int `json:"unreviewed_members,omitempty"`
}

// CaseVerdict says who judged a case. Who judges it next can name its place, and is told if
// another one came since.
type CaseVerdict struct {
	Place  uint64    `json:"place"` // in the log
	Is     string    `json:"is"`    // open where it was taken back, or ended by itself
	Reason string    `json:"reason,omitempty"`
	By     string    `json:"by,omitempty"`
	Note   string    `json:"note,omitempty"`
	Time   time.Time `json:"time,omitzero"` // end of the slice before it
	// FutureMembers says that botnet covers the members that join later, too.
	FutureMembers bool `json:"future_members,omitempty"`
}

// CaseDetails is the answer of /api/v1/cases/{number}.
type CaseDetails struct {
	Case
	Clears  string       `json:"clears"` // what would end it, "" if it is gone
	Ports   []CasePort   `json:"ports"`
	Sizes   []CaseSize   `json:"sizes"`   // oldest first
	History []CaseEvent  `json:"history"` // oldest first
	Members []CaseMember `json:"members"` // one that has a role, then customers, then who joined last
	Former  []CaseMember `json:"former"`  // who left in the last week, the last one first
	// Servers are those of a case of the kind shared-servers, the one with the most known bots first.
	Servers []CaseServer `json:"servers,omitempty"`
	// Clients has the known clients of these servers, all by pseudonym. It is nil unless it was asked for.
	Clients map[string][]string `json:"clients,omitempty"`
	// Usage is how most clients use its listed server, "" if no usage has a majority.
	Usage finding.Usage `json:"usage,omitempty"`
}

// CasePort is a service that hosts of a case use among them.
type CasePort struct {
	Port  uint16  `json:"port"`
	Proto uint8   `json:"proto"`
	Share float64 `json:"share"` // of the linked pairs
}

// CaseSize is the number of hosts from a time on, and the gain then.
type CaseSize struct {
	Time  time.Time `json:"time"`
	Hosts int       `json:"hosts"`
	Gain  float64   `json:"gain"`
}

// CaseEvent is something that happened to a case.
type CaseEvent struct {
	Time   time.Time `json:"time"`
	What   string    `json:"what"`
	Case   uint32    `json:"case,omitempty"` // the other one, where two are concerned
	Reason string    `json:"reason,omitempty"`
	By     string    `json:"by,omitempty"`   // of a verdict
	Note   string    `json:"note,omitempty"` // of a verdict
}

// CaseMember is a host of a case.
type CaseMember struct {
	Pseudonym string    `json:"pseudonym"`
	Since     time.Time `json:"since"`          // when it joined
	Until     time.Time `json:"until,omitzero"` // of one that left: when it was there last
	Role      string    `json:"role,omitempty"` // see [cases.Case.Role]
	// ActsAs is its role if the case is a botnet: bot, server or victim. See [CaseDetails.RoleOf].
	ActsAs finding.Role `json:"acts_as,omitempty"`
	// WasServer says that the others called it as their server before, and do not now.
	WasServer bool `json:"was_server,omitempty"`
	// Customer says that it is within the customer prefixes; false if none are known.
	Customer bool `json:"customer,omitempty"`
	BotScore int  `json:"bot_score"`
	// Dismissed says that its part in the case does not count: it must get neither a notice nor a route.
	Dismissed bool `json:"dismissed,omitempty"`
	// Cleaned says that it has cleaned up since its last known contact in the case. It must get neither, too.
	Cleaned bool `json:"cleaned,omitempty"`
	// Finding says what a bot of a case with a key did, to be read after "This host". It is "" once
	// the case is harmless, or the traffic has left the window.
	Finding string `json:"finding,omitempty"`
	// FeedFamily is the malware that a feed names for that finding.
	FeedFamily string `json:"feed_family,omitempty"`
	// In a case of the kind shared-servers, KnownBot says that other evidence convicts the host. Server is the
	// pseudonym of the listed server that convicts it here, if one does: then it has a Finding too.
	KnownBot bool   `json:"known_bot,omitempty"`
	Server   string `json:"server,omitempty"`
	Contact
}

// IsConfirmed reports whether the verdict botnet is in force. The case is still open if a server waits for a decision.
func (c *Case) IsConfirmed() bool {
	return c.State == cases.Botnet || c.Verdict != nil && c.Verdict.Is == cases.Botnet
}

// Size says how many hosts a case has, how many of them are known bots, and who lists these.
func (c *Case) Size() string {
	breakdown := c.Breakdown()
	if breakdown != "" {
		breakdown = " (" + breakdown + ")"
	}
	return finding.English.Sprintf("%s%s, %d of them in a threat feed%s", finding.Plural(c.Hosts, "host"), breakdown, c.Seeds, result.ListedBy(c.Feeds))
}

func (a *API) getCases(w http.ResponseWriter, r *http.Request) error {
	top, err := intParam(r, "top", defaultTop, 0, maxTop)
	if err != nil {
		return err
	}
	e, recent := a.detector.Epoch()
	if e == nil {
		return errNoEpoch
	}
	known := a.detector.Cases()
	order, folded := bySigns(known.All(), known.At)
	answer := Cases{Epoch: recent[0], Open: known.CountOpen(), Total: len(known.All()), LeftOut: known.LeftOut, Folded: folded, Confirmed: []ListedCase{}, Cases: []ListedCase{}}
	listed := func(x *cases.Case) ListedCase {
		return ListedCase{NewCase(e, x), first(listedPorts, Ports(&x.Group)), known.Hourly(x), known.JoinedLately(x), centre(x), e.End(x.LastActive()), x.Open() && x.Alarm.Raised()}
	}
	for _, x := range order {
		if known.Confirmed(x) || x.ListsServers() {
			answer.Confirmed = append(answer.Confirmed, listed(x))
		}
	}
	slices.SortStableFunc(answer.Confirmed, func(a, b ListedCase) int { return b.LastActive.Compare(a.LastActive) })
	for _, x := range first(top, order) {
		answer.Cases = append(answer.Cases, listed(x))
	}
	return writeJSON(w, answer)
}

// bySigns returns cases in the order in which a person looks at them: open ones first, the
// surest botnet first, then the highest gain. It also says which are probably harmless, and how
// many hosts these have now: those of a case that fell apart are in others by then.
func bySigns(all []cases.Case, now flow.Slice) (order []*cases.Case, folded Folded) {
	type judged struct {
		*cases.Case
		open   bool
		points finding.Judgement
	}
	folded.Cases, folded.Looks = []uint32{}, []finding.Looks{}
	list, looks := make([]judged, len(all)), map[finding.Looks]int{}
	for i := range all {
		x := &all[i]
		list[i] = judged{x, x.Open(), x.Judge()}
		if j := list[i]; j.open && j.points.Level == finding.Harmless && !x.Alarm.Raised() {
			folded.Cases = append(folded.Cases, x.Number)
			if x.Seen == now {
				folded.Hosts += x.Hosts
			}
			looks[j.points.Looks]++
		}
	}
	folded.Looks = slices.AppendSeq(folded.Looks, maps.Keys(looks))
	slices.SortFunc(folded.Looks, func(a, b finding.Looks) int {
		return cmp.Or(cmp.Compare(looks[b], looks[a]), cmp.Compare(a, b))
	})
	slices.SortStableFunc(list, func(a, b judged) int {
		if a.open != b.open {
			return map[bool]int{true: -1, false: 1}[a.open]
		}
		return cmp.Or(a.points.Compare(&b.points), cmp.Compare(b.Gain, a.Gain))
	})
	for _, j := range list {
		order = append(order, j.Case)
	}
	return order, folded
}

// centre returns the pseudonym of the one host that has a role, "" if none has.
func centre(x *cases.Case) string {
	i := slices.IndexFunc(x.Members, func(m cases.Member) bool { return x.Role(m) != "" })
	if i < 0 {
		return ""
	}
	return x.Members[i].Host.Pseudonym.Text(x.Members[i].Generation)
}

func first[T any](n int, list []T) []T { return list[:min(n, len(list))] }

// NewCase returns a case as people read it.
func NewCase(e *epoch.Epoch, x *cases.Case) Case {
	c := Case{
		Number: x.Number, Summary: x.Judge().Summary, Feeds: x.Feeds, Life: x.Life, State: x.State(), Rule: x.Rule,
		Since: e.End(x.Since), Seen: e.End(x.Seen), Family: x.Verdict.Family, Dismissed: x.Dismissed,
	}
	c.ListedServers, c.UnreviewedServers = x.CountEndpoints()
	c.ReviewedMembers, c.UnreviewedMembers = x.CountReviewed()
	if x.Lapse > 0 {
		c.Expires = e.End(x.Lapse)
		c.Expired = x.Lapse <= e.Slice
	}
	if x.ListingLost > 0 {
		c.ListingLost = e.End(x.ListingLost)
		c.ListingEnded = x.ListingEnded
	}
	if x.Delisted {
		c.Feeds = nil
	}
	if x.Verdict.Is == cases.Later {
		c.Until = e.End(x.Verdict.Until)
	}
	if v := x.Verdict; v.Is != cases.Open || v.Place > 0 {
		c.Verdict = &CaseVerdict{Place: v.Place, Is: v.Is, Reason: v.Reason, By: v.By, Note: v.Note, FutureMembers: v.FutureMembers}
		if v.Since > 0 {
			c.Verdict.Time = e.End(v.Since)
		}
	}
	return c
}

// NewCaseEvent returns an event as people read it.
func NewCaseEvent(e *epoch.Epoch, h cases.Event) CaseEvent {
	return CaseEvent{e.End(h.Slice), h.What, h.Case, h.Reason, h.By, h.Note}
}

func (a *API) getCase(w http.ResponseWriter, r *http.Request) error {
	top, err := intParam(r, "top", defaultTop, 0, maxTop)
	if err != nil {
		return err
	}
	offset, err := intParam(r, "offset", 0, 0, maxTop)
	if err != nil {
		return err
	}
	withClients, err := strconv.ParseBool(cmp.Or(r.URL.Query().Get("clients"), "false"))
	if err != nil {
		return &apiError{http.StatusBadRequest, "clients: want true or false"}
	}
	e, x, err := a.caseOf(r)
	if err != nil {
		return err
	}
	answer := details(e, a.customers(), x, offset+top)
	answer.Members = answer.Members[min(offset, len(answer.Members)):]
	answer.Former = first(top, answer.Former)
	a.tellContacts(r.Context(), e, a.detector.Cases(), x, answer.Members, answer.Former)
	answer.setRoles()
	if withClients {
		answer.Clients = clientsByServer(x)
	}
	for _, known := range a.detector.Cases().Alike(x) {
		answer.Evidence = append(slices.Clip(answer.Evidence), likeness(known))
	}
	return writeJSON(w, answer)
}

// caseOf returns the case that a request names, and the newest epoch.
func (a *API) caseOf(r *http.Request) (*epoch.Epoch, *cases.Case, error) {
	number, err := caseNumber(r)
	if err != nil {
		return nil, nil, err
	}
	e, _ := a.detector.Epoch()
	if e == nil {
		return nil, nil, errNoEpoch
	}
	x := a.detector.Cases().Find(number)
	if x == nil {
		return nil, nil, noCase(number)
	}
	return e, x, nil
}

func noCase(number uint32) error {
	return &apiError{http.StatusNotFound, fmt.Sprintf("there is no case %d", number)}
}

// caseNumber reads the number in a request's path.
func caseNumber(r *http.Request) (uint32, error) {
	number, err := strconv.ParseUint(r.PathValue("number"), 10, 32)
	if err != nil {
		return 0, &apiError{http.StatusBadRequest, "case " + strconv.Quote(r.PathValue("number")) + ": want a number"}
	}
	return uint32(number), nil
}

// Ports returns the services of a group with their shares of the linked pairs.
func Ports(g *cases.Group) []CasePort {
	list := make([]CasePort, len(g.Ports))
	for i, p := range g.Ports {
		list[i] = CasePort{p.Number, p.Proto, float64(p.Links) / float64(len(g.Pairs))}
	}
	return list
}

// mainUsage returns how most clients use the listed server of a group.
func mainUsage(g finding.Group) finding.Usage {
	clients := g.Hosts - 1
	switch {
	case g.IsBrowsed():
		return finding.Browses
	case g.Entry != nil && 2*g.Entry.Beaconing > clients:
		return finding.Beacons
	}
	return ""
}

// details tells all that is known of a case, with its newest hosts.
func details(e *epoch.Epoch, all customers, x *cases.Case, top int) CaseDetails {
	d := CaseDetails{
		Case: NewCase(e, x), Clears: clears(x),
		Ports: Ports(&x.Group), Sizes: []CaseSize{}, History: []CaseEvent{}, Members: []CaseMember{}, Former: []CaseMember{},
	}
	d.Servers = caseServers(e, all.known, x)
	d.Usage = mainUsage(d.Group)
	for _, s := range x.Sizes {
		d.Sizes = append(d.Sizes, CaseSize{e.End(s.Slice), s.Hosts, s.Gain})
	}
	for _, h := range x.History {
		d.History = append(d.History, NewCaseEvent(e, h))
	}
	members := slices.Clone(x.Members)
	slices.SortStableFunc(members, func(a, b cases.Member) int {
		if x.Role(a) != x.Role(b) {
			return cmp.Compare(x.Role(b), x.Role(a))
		}
		if a.Customer != b.Customer {
			return map[bool]int{true: -1, false: 1}[a.Customer]
		}
		return cmp.Compare(b.Since, a.Since)
	})
	for _, m := range first(top, members) {
		if x.Life == cases.Gone {
			m.Last = x.Seen
		}
		d.Members = append(d.Members, newCaseMember(e, all, x, m))
	}
	former := slices.Clone(x.Former)
	slices.SortStableFunc(former, func(a, b cases.Member) int { return cmp.Compare(b.Last, a.Last) })
	for _, m := range first(top, former) {
		d.Former = append(d.Former, newCaseMember(e, all, x, m))
	}
	return d
}
