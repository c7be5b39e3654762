package api

import (
	"net/http"
	"slices"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
)

// Names is the answer of GET /api/v1/names: the pseudonyms of all hosts that need new
// ones when the keys rotate. They are or were listed or in a case, are dismissed, cleaned or walled, are known bots that the API set
// or the graph has, or servers that many called on a clock in the first week.
type Names struct {
	Hosts []string `json:"hosts"`
}

func (a *API) getNames(w http.ResponseWriter, r *http.Request) error {
	answer := Names{[]string{}}
	for _, s := range a.listSeeds(r.Context()) {
		if s.Source == apiSource || s.InGraph {
			answer.Hosts = append(answer.Hosts, s.Pseudonym)
		}
	}
	known := a.detector.Cases()
	lists := []cases.Members{known.Servers}
	for _, x := range known.All() {
		lists = append(lists, x.Members, cases.Members(x.Former))
		for _, t := range x.Tracks {
			lists = append(lists, cases.Members(t.Bots), cases.Members{{Host: t.Host, Generation: t.Generation}})
		}
		for _, e := range x.Endpoints {
			answer.Hosts = append(answer.Hosts, e.Host.Pseudonym.Text(e.Generation))
		}
	}
	for _, m := range slices.Concat(lists...) {
		answer.Hosts = append(answer.Hosts, m.Host.Pseudonym.Text(m.Generation))
	}
	for _, r := range known.Roster.Records {
		answer.Hosts = append(answer.Hosts, r.Pseudonym.Text(r.Generation))
	}
	for _, m := range known.Roster.Board {
		answer.Hosts = append(answer.Hosts, m.Pseudonym.Text(m.Generation))
	}
	for _, d := range known.Dismissals {
		answer.Hosts = append(answer.Hosts, d.Host.Pseudonym.Text(d.Host.Generation))
	}
	for _, c := range known.Cleanups {
		answer.Hosts = append(answer.Hosts, c.Host.Pseudonym.Text(c.Host.Generation))
	}
	for _, c := range known.PastCleanups {
		answer.Hosts = append(answer.Hosts, c.Host.Pseudonym.Text(c.Host.Generation))
	}
	for _, s := range known.Stays {
		answer.Hosts = append(answer.Hosts, s.Host.Pseudonym.Text(s.Host.Generation))
	}
	scores := a.detector.Scores()
	for _, h := range slices.Concat(scores.Infected, scores.Watch) {
		answer.Hosts = append(answer.Hosts, h.Pseudonym())
	}
	slices.Sort(answer.Hosts)
	answer.Hosts = slices.Compact(answer.Hosts)
	return writeJSON(w, answer)
}

// postNames writes into the log which pseudonyms hosts have since the keys rotated.
// The body is the message, at most [wire.MaxNames] hosts.
func (a *API) postNames(w http.ResponseWriter, r *http.Request) error {
	c, err := a.appendBody(r, wire.NamesKey, `{"now": {"p1.1.…": "p1.2.…"}}, mapping each pseudonym to one of a later generation`)
	if err != nil {
		return err
	}
	names := c.(wire.Names)
	if err := a.renameSeeds(r, names.Now); err != nil {
		return err
	}
	return writeJSON(w, map[string]int{"hosts": len(names.Now)})
}
