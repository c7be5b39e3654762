package cases

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// What a verdict can say. Open is that there is none, or that the last one is
// taken back.
const (
	Open     = "open"
	Botnet   = "botnet"
	Harmless = "harmless"
	Later    = "later" // not now
)

// Reasons are the reasons that a verdict can have, the usual one first. Only
// harmless must have one.
var Reasons = map[string][]string{
	Open:     nil,
	Botnet:   {"malware", "honeypot", "reported"},
	Harmless: {"file-sharing", "infrastructure", "application", "measurement", "mistake"},
	Later:    {"investigating", "waiting"},
}

// Revealed is no verdict: the holder of the key named the hosts to somebody. The history
// tells it, so that whoever asked learns that they have an answer.
const Revealed = "revealed"

// maxDays bounds how long a case is put off, or its servers are listed.
const maxDays = 365

func isVerdict(what string) bool { _, ok := Reasons[what]; return ok }

// Verdict is what a person said about a case, and what the case was like then.
type Verdict struct {
	Is     string
	Reason string
	Family string `json:",omitempty"` // of a botnet, "" if nobody said it
	Since  flow.Slice
	Until  flow.Slice // of later
	Hosts  int
	Seeds  int
	// By and Note are who gave it and what they wrote. Place is that of the newest verdict
	// in the log: it stays when that ends by itself.
	By    string `json:",omitempty"`
	Note  string `json:",omitempty"`
	Place uint64 `json:",omitempty"`
	// FutureMembers says that botnet is the review of all members, not only of [Case.Shown].
	FutureMembers bool `json:",omitempty"`
	// Source is [Case.CampaignSource] at the verdict botnet.
	Source string `json:",omitempty"`
}

// Judge takes a person's verdict, which has a place in the log. One that was taken
// before is ignored, one whose error it returns changes no case.
func (c *Cases) Judge(at uint64, v wire.Verdict) error {
	if at <= c.Judged {
		return nil
	}
	c.Judged = at
	if wire.CheckName(v.Family) == nil && wire.CheckRemark(v.Family) != nil {
		v.Family = "" // an earlier release took an address for a name: the verdict holds without it
	}
	if err := c.Check(v); err != nil {
		return err
	}
	x := c.Find(v.Case)
	if v.Is == Revealed {
		x.tell(Event{Slice: c.At, What: v.Is, By: v.By, Note: v.Note})
		return nil
	}
	if x.Verdict.Is != Botnet || v.Is != Botnet {
		x.Shown = nil
	}
	source := x.CampaignSource()
	x.Verdict = Verdict{Is: v.Is, Reason: v.Reason, Family: v.Family, Since: c.At, Hosts: x.Hosts, Seeds: x.Seeds, By: v.By, Note: v.Note, Place: at}
	if v.Is == Botnet {
		x.Verdict.FutureMembers = v.FutureMembers
		x.Verdict.Source = source
		x.addShown(c.At, x.membersAt(cmp.Or(v.Seen, c.At)))
	}
	if v.Is == Later {
		x.Verdict.Until = c.At + flow.Slice(v.Days)*c.day
	}
	if v.Is == Botnet && x.isCampaign() {
		c.list(x, v)
	} else {
		x.unlist()
	}
	why := v.Reason
	if v.Family != "" {
		why = strings.TrimPrefix(why+", family "+v.Family, ", ")
	}
	if v.FutureMembers {
		why = strings.TrimPrefix(why+", also for future members", ", ")
	}
	x.tell(Event{Slice: c.At, What: v.Is, Reason: why, By: v.By, Note: v.Note})
	return nil
}

// Check returns the error that Judge would return.
func (c *Cases) Check(v wire.Verdict) error {
	reasons, ok := Reasons[v.Is]
	x := c.Find(v.Case)
	listsServers := v.Is == Botnet && x != nil && x.isCampaign()
	switch {
	case !ok && v.Is != Revealed:
		return fmt.Errorf("verdict %q: want botnet, harmless, later or open", v.Is)
	case v.Reason == "" && v.Is == Harmless:
		return fmt.Errorf("harmless needs a reason: %s", strings.Join(reasons, ", "))
	case v.Reason != "" && reasons == nil:
		return fmt.Errorf("reason %q: the verdict %s takes no reason", v.Reason, v.Is)
	case v.Reason != "" && !slices.Contains(reasons, v.Reason):
		return fmt.Errorf("reason %q: the verdict %s takes one of %s", v.Reason, v.Is, strings.Join(reasons, ", "))
	case v.Family != "" && v.Is != Botnet:
		return fmt.Errorf("family %.40q: only the verdict botnet takes a family", v.Family)
	case v.FutureMembers && v.Is != Botnet:
		return fmt.Errorf("the verdict %s releases no notices: only the verdict botnet can cover future members", v.Is)
	case cmp.Or(v.Servers, v.Vouched) != nil && x != nil && !listsServers:
		return errors.New("servers: only the verdict botnet on a case of shared servers confirms any")
	case v.Family != "" && wire.CheckName(v.Family) != nil:
		return fmt.Errorf("family: %w", wire.CheckName(v.Family))
	case wire.CheckRemark(v.Family) != nil:
		return fmt.Errorf("family: %w", wire.CheckRemark(v.Family))
	case wire.CheckRemark(v.By) != nil:
		return fmt.Errorf("by: %w", wire.CheckRemark(v.By))
	case wire.CheckRemark(v.Note) != nil:
		return fmt.Errorf("note: %w", wire.CheckRemark(v.Note))
	case v.Is == Later && (v.Days < 1 || v.Days > maxDays):
		return fmt.Errorf("later: want 1 to %d days, got %d", maxDays, v.Days)
	case listsServers && (v.Days < 0 || v.Days > maxDays):
		return fmt.Errorf("botnet: want 1 to %d days for which its servers are confirmed, got %d", maxDays, v.Days)
	case v.Is != Later && v.Days != 0 && !listsServers:
		return fmt.Errorf("the verdict %s does not expire: only the verdict later takes days", v.Is)
	case x == nil:
		return fmt.Errorf("there is no case %d", v.Case)
	case (x.Into != 0 || c.over(x)) && v.Is != Revealed && !x.IsFollowed():
		return c.gone(x)
	case x.isShared() && decidesFindings(v.Is) && v.Seen != 0: // an earlier release gave no Seen, and its verdict holds
		return fmt.Errorf("case %d has the clients of many servers, which cannot share the verdict %s: review their tickets, or correct the feed", v.Case, v.Is)
	case v.Is == Open && x.Verdict.Is == Open:
		return fmt.Errorf("case %d: there is no verdict to undo", v.Case)
	}
	return nil
}

// gone says where a case went.
func (c *Cases) gone(x *Case) error {
	last := x
	for range c.Known {
		if into := c.Find(last.Into); into != nil {
			last = into
		}
	}
	switch {
	case last == x:
		return fmt.Errorf("case %d is gone", x.Number)
	case last.Life == Gone:
		return fmt.Errorf("case %d merged into case %d, which is gone", x.Number, last.Number)
	}
	return fmt.Errorf("case %d merged into case %d: set the verdict on that case", x.Number, last.Number)
}

// reconsider ends a verdict that does not hold any more: its time is over, or the
// group is not what the person saw.
func (x *Case) reconsider(s flow.Slice) {
	v := x.Verdict
	if v.Is == Botnet && x.isCampaign() && !x.IsFollowed() {
		x.reopen(s, "none of its servers is confirmed any more")
	}
	if x.isShared() && decidesFindings(v.Is) && x.Seen == s {
		x.reopen(s, "different servers cannot share a verdict")
		return
	}
	if v.Is != Harmless && v.Is != Later {
		return
	}
	switch {
	case v.Is == Later && s >= v.Until:
		x.reopen(s, "the postponement has expired")
	case x.Seeds > v.Seeds:
		x.reopen(s, fmt.Sprintf("now has %d feed matches, up from %d", x.Seeds, v.Seeds))
	case x.hasOnlyNewServers(v.Since):
		x.reopen(s, "now has other servers")
	case x.hasOutgrown(v.Hosts):
		x.reopen(s, fmt.Sprintf("now has %d hosts, up from %d", x.Hosts, v.Hosts))
	}
}

// takeIn notes that another case merged into this one. That ends the other one's alarm while
// its hosts live on, so this one takes it over, and a person looks again.
func (x *Case) takeIn(s flow.Slice, other *Case) {
	x.tell(Event{Slice: s, What: TookIn, Case: other.Number})
	level, what := other.Alarm.Level, "which had no verdict"
	switch {
	case other.Verdict.Is == Botnet:
		level, what = finding.Likely, "a confirmed botnet"
	case other.Verdict.Is != Open || !other.Alarm.Raised():
		return
	}
	if x.Verdict.Is == Harmless || x.Verdict.Is == Later {
		x.reopen(s, fmt.Sprintf("absorbed case %d, %s", other.Number, what))
	}
	if !x.Alarm.Level.Surer(level) {
		x.Alarm = Alarm{level, s}
	}
	if level.Surer(x.Surest) {
		x.Surest = level
	}
}

func (x *Case) reopen(s flow.Slice, why string) {
	x.tell(Event{Slice: s, What: Reopened, Reason: "was " + x.Verdict.Is + ", but " + why})
	x.Verdict = Verdict{Is: Open, Place: x.Verdict.Place}
}
