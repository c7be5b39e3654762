package checklist

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/group"
)

// mostCases is how many cases get an entry of their own.
const mostCases = 4

// decision is the entry of a case, with what is at stake.
type decision struct {
	entry
	// attackers are flooding a victim now. unseen are the customers that get no notice unless a person decides.
	attackers, unseen int
	// isPressing earns it an entry wherever it ranks, and isUrgent if it ranks first.
	isPressing, isUrgent bool
}

func (d decision) stake() []int { return []int{d.attackers, d.unseen} }

// checkDecisions lists cases before the review queue, because one verdict sends or clears all its notices.
func (l *list) checkDecisions() {
	var listed, others int
	for i, d := range l.decisions() {
		earnsEntry := d.isPressing || i == 0 && d.isUrgent
		if !earnsEntry || listed == mostCases {
			others++
			continue
		}
		listed++
		l.decide(casesTopic, d.entry)
	}
	l.checkQueues()
	if others > 0 {
		what := "open case"
		if listed > 0 {
			what = "more case"
		}
		l.decide(casesTopic, entry{
			title: "Triage " + finding.Plural(others, what), page: "cases", action: "Triage cases",
			text: "Check the indicators of each, and set a verdict.",
		})
	}
	l.checkUnreadReports()
}

// decisions returns one for each case that waits for a person, with the most at stake first.
func (l *list) decisions() (decisions []decision) {
	if l.Detector == nil {
		return nil
	}
	if !l.Detector.Overview.CustomersKnown && !l.Demo { // without prefixes, most cases are of outside scanners
		return nil
	}
	botnets := map[uint32]api.Botnet{}
	for _, b := range l.Detector.Overview.Botnets {
		botnets[b.Number] = b
	}
	var waiting []openCase
	waiting, l.NotifiedCases = l.undecided()
	for _, c := range waiting {
		d, isRepeated := l.repeatedVerdict(c.ListedCase, botnets[c.Number])
		if !isRepeated {
			d = l.firstVerdict(c, botnets[c.Number])
		}
		decisions = append(decisions, d)
	}
	for _, c := range l.Detector.Cases.Confirmed {
		isWaiting := slices.ContainsFunc(waiting, func(open openCase) bool { return open.Number == c.Number })
		if d, isDue := l.repeatedVerdict(c, botnets[c.Number]); isDue && !isWaiting {
			decisions = append(decisions, d)
		}
	}
	slices.SortStableFunc(decisions, func(a, b decision) int { return slices.Compare(b.stake(), a.stake()) })
	return decisions
}

func caseName(number uint32) string { return "case " + strconv.Itoa(int(number)) }

func caseEntry(verb string, number uint32) entry {
	return entry{action: verb + " " + caseName(number), page: "case?number=" + strconv.Itoa(int(number))}
}

// firstVerdict describes an open case. b is zero if its hosts only behave alike.
func (l *list) firstVerdict(c openCase, b api.Botnet) decision {
	d := decision{entry: caseEntry("Judge", c.Number), attackers: c.attackers(), isUrgent: c.isUrgent()}
	if c.Alarm { // a lead is too weak
		d.unseen = b.Hidden
	}
	asksForListing := c.IsCampaign() && c.Alarm
	d.isPressing = d.attackers > 0 || d.unseen > 0 || asksForListing
	d.title = l.titleOf(c)
	d.text = all.KindOf(c.Kind).Advice + " Then set a verdict."
	if b.Server == nil {
		return d
	}
	d.server = b.Server.Pseudonym
	if b.Server.Class == group.Candidate.String() {
		d.title = askAboutServers(b, d.unseen)
		d.text = sentence(c.Says) + " Rule out the cloud of a device's vendor."
	}
	return d
}

func (l *list) titleOf(c openCase) string {
	customers := c.convicts.Infected
	if customers == 0 {
		customers = c.accused()
	}
	title := "Check " + caseName(c.Number) + ": " + all.KindOf(c.Kind).Title
	if customers > 0 && l.Detector.Overview.CustomersKnown {
		title += ", " + finding.Plural(customers, "customer")
	}
	return title
}

func askAboutServers(b api.Botnet, hidden int) string {
	question := "Is " + b.Server.Pseudonym + " a C2 server?"
	subject := "It"
	if b.Servers > 1 {
		question = "Are " + b.Server.Pseudonym + " and " + finding.Plural(b.Servers-1, "other") + " C2 servers?"
		subject = "They"
	}
	if hidden == 0 {
		return question
	}
	return question + " " + subject + " may have " + finding.Plural(hidden, "hidden bot")
}

// repeatedVerdict describes a confirmed case that needs its verdict again. ok is false if it does not.
func (l *list) repeatedVerdict(c api.ListedCase, b api.Botnet) (d decision, ok bool) {
	d = decision{unseen: max(b.Remaining, b.Infected), isPressing: true}
	switch {
	case !c.Expires.IsZero():
		d.entry = l.renewal(c, d.unseen)
		if b.Servers == 1 { // of several, another than the main one may expire
			d.server = b.Server.Pseudonym
		}
	case c.UnreviewedServers > 0:
		d.entry = caseEntry("Review", c.Number)
		d.title = "Review " + finding.Plural(c.UnreviewedServers, "new server") + " of " + caseName(c.Number)
		d.text = "A server that joined after the verdict convicts nobody until you confirm it."
	default:
		return decision{}, false
	}
	return d, true
}

func (l *list) renewal(c api.ListedCase, bots int) entry {
	subject := "The confirmation of " + caseName(c.Number)
	if c.Family != "" {
		subject = strings.TrimSuffix(sentence(c.Family+"'s confirmation"), ".")
	}
	remain := finding.Plural(bots, "bot") + " remain"
	if bots == 1 {
		remain += "s"
	}
	e := caseEntry("Renew", c.Number)
	if c.Expired {
		e.title = subject + " has expired, but " + remain
		e.text = "Its server convicts nobody until you renew the verdict."
		return e
	}
	left := c.Expires.Sub(l.Detector.Cases.Epoch.End)
	e.title = subject + " expires in " + roughly(left) + ", but " + remain
	e.text = "Renew the verdict, or FlowHound loses sight of the botnet."
	return e
}

// roughly words a time of minutes to weeks.
func roughly(d time.Duration) string {
	const day = 24 * time.Hour
	if d < 2*day {
		return span(d.Seconds())
	}
	return finding.Plural(int(d.Round(day)/day), "day")
}
