package api

import (
	"cmp"
	"iter"
	"net/http"
	"slices"
	"strconv"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// CaseLinks is the answer of /api/v1/cases/{number}/links: some hosts of a case
// with all links among them, for a picture.
type CaseLinks struct {
	Hosts []LinkedHost `json:"hosts"`
	Links [][2]uint32  `json:"links"` // pairs of places in Hosts
}

// LinkedHost is a host of a case in its picture.
type LinkedHost struct {
	CaseMember
	Seed bool `json:"seed"`
}

// maxLinked is how many hosts a person can tell apart in a picture.
const maxLinked = 400

func (a *API) getCaseLinks(w http.ResponseWriter, r *http.Request) error {
	e, x, err := a.caseOf(r)
	if err != nil {
		return err
	}
	seeds := knownBots(e)
	places, pairs := x.Part(maxLinked)
	all := a.customers()
	answer := CaseLinks{Hosts: make([]LinkedHost, len(places)), Links: pairs}
	for i, place := range places {
		m := x.Members[place]
		answer.Hosts[i] = LinkedHost{newCaseMember(e, all, x, m), seeds[m.Host.Pseudonym]}
	}
	return writeJSON(w, answer)
}

func newCaseMember(e *epoch.Epoch, all customers, x *cases.Case, m cases.Member) CaseMember {
	c := CaseMember{Pseudonym: m.Host.Pseudonym.Text(m.Generation), Since: e.End(m.Since), Role: x.Role(m), WasServer: x.WasServer(m), Customer: m.Customer}
	if m.Last > 0 {
		c.Until = e.End(m.Last)
	}
	if m.First > 0 {
		c.FirstContact = e.End(m.First)
	}
	if m.Contact > 0 {
		c.LastContact = e.End(m.Contact)
	}
	c.Flow = m.Flow.Evidence()
	c.Dismissed = all.isDismissed(x, m.Host.Pseudonym)
	c.Cleaned = all.isCleanedSince(m.Host.Pseudonym, c.Flow)
	entry := all.lists.Of(m.Host.Pseudonym)
	c.BotScore = entry.Score
	if i := slices.IndexFunc(entry.Parts, func(p score.Part) bool { return p.Case == x.Number }); i >= 0 && x.Key != "" {
		c.takeFinding(&entry.Parts[i])
	}
	if x.Campaign != nil {
		c.describeInCampaign(all.known, x, m, entry.Parts)
	}
	c.dateByFlow()
	return c
}

// takeFinding sets what a member did in its case.
func (c *CaseMember) takeFinding(p *score.Part) {
	c.Finding, c.LastContact, c.Flow = p.Text, cmp.Or(p.Time, c.LastContact), cmp.Or(p.Flow, c.Flow)
	c.FeedFamily = p.FeedFamily
}

// linksOnly returns what linkLines needs of an epoch.
func linksOnly(e *epoch.Epoch) *epoch.Epoch {
	return &epoch.Epoch{Window: epoch.Window{View: e.View, Close: e.Close, Ring: e.Ring}}
}

// linkLines yields a line for each link of this member that begins at a host of a shard, with what is
// known of it now. Links that have left the window since the epoch are left out.
func linkLines(e *epoch.Epoch, _ *score.Lists, s flow.Shard) iter.Seq[line] {
	return func(yield func(line) bool) {
		var text []byte
		for x, end := e.View.Shard(s); x < end; x++ {
			p := e.View.Host(x).Pseudonym
			from := e.Pseudonym(x)
			for y := range e.View.Out(x) {
				l, ok := e.View.Link(x, y)
				if !ok {
					continue
				}
				text = appendLink(text[:0], from, e.Pseudonym(y), l)
				if !yield(line{newLineKey(p, e.View.Host(y)), text}) {
					return
				}
			}
		}
	}
}

// appendLink appends the line of one link.
func appendLink(b []byte, from, to string, l graph.Link) []byte {
	number := func(key string, v uint64) {
		b = append(b, key...)
		b = strconv.AppendUint(b, v, 10)
	}
	b = append(b, `{"from":"`...)
	b = append(b, from...)
	b = append(b, `","to":"`...)
	b = append(b, to...)
	number(`","port":`, uint64(l.Port))
	number(`,"proto":`, uint64(l.Proto))
	number(`,"flows":`, uint64(l.Flows))
	number(`,"bytes":`, l.Bytes)
	number(`,"last_slice":`, uint64(l.LastSeen))
	b = append(b, `,"answered":`...)
	b = strconv.AppendBool(b, l.Answered)
	return append(b, '}', '\n')
}
