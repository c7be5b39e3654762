package api

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/score"
)

// Infected is the answer of /api/v1/infected: one page of the infected list, of the watch list, or of
// the customers that are quiet again.
type Infected struct {
	Epoch epoch.Summary `json:"epoch"`
	List  string        `json:"list"`           // infected, watch or quiet
	Kind  string        `json:"kind,omitempty"` // of finding that was asked for
	// Infected, Watch and Quiet are the sizes of the whole lists. Total counts the hosts of this list that
	// were asked for, and Offset those of them before this page.
	Infected int `json:"infected"`
	Watch    int `json:"watch"`
	Quiet    int `json:"quiet"`
	Total    int `json:"total"`
	Offset   int `json:"offset"`
	// Kinds counts the hosts of this list by the kinds of their findings.
	Kinds map[string]int `json:"kinds"`
	// CustomersKnown is false without customer prefixes: then outside hosts can be listed, too.
	CustomersKnown bool `json:"customers_known"`
	// FeedWarning says that no living C2 feed is loaded, "" if one is.
	FeedWarning string `json:"feed_warning,omitempty"`
	// Issues has, for each feed with the role infected, when its newest reports about bots begin. The list is no older.
	Issues map[string][]time.Time `json:"issues,omitempty"`
	// Ended says why findings no longer convict, and HarmlessCases has the numbers of the cases that convict nobody.
	// Cleanups, UndoneCleanups and LaterTraffic bear on the end of tickets too. All five are left out unless they
	// were asked for.
	Ended          []Ending       `json:"ended,omitempty"`
	HarmlessCases  []uint32       `json:"harmless_cases,omitempty"`
	Cleanups       []Cleanup      `json:"cleanups,omitempty"`
	UndoneCleanups []Cleanup      `json:"undone_cleanups,omitempty"`
	LaterTraffic   []LaterTraffic `json:"later_traffic,omitempty"`
	Hosts          []ListedHost   `json:"hosts"` // the highest score first, unless another order was asked for
}

// ListedHost is a host on one of the lists.
type ListedHost struct {
	Pseudonym string `json:"pseudonym"`
	Score     int    `json:"score"` // the bot score
	// Findings have the heaviest first. On the quiet list one of weight 0 says what the host did.
	Findings []score.Part `json:"findings"`
	Standing
}

// MayBeOutside reports whether only the window can tell that the host is a customer. A collector passes on
// no report about another host.
func (h ListedHost) MayBeOutside() bool {
	return !slices.ContainsFunc(h.Findings, func(p score.Part) bool { return p.Report != nil })
}

// maxSharedPage is the longest page that is kept for other readers, in hosts of some 500 bytes.
// A longer one would take the room of all other answers.
const maxSharedPage = 20_000

func (a *API) getInfected(w http.ResponseWriter, r *http.Request) error {
	s, err := readSelection(r)
	if err != nil {
		return err
	}
	render := func(w http.ResponseWriter, _ *http.Request) error { return a.renderInfected(w, s) }
	if s.top > maxSharedPage {
		return render(w, r)
	}
	return a.shared(render)(w, r)
}

func (a *API) renderInfected(w http.ResponseWriter, s selection) error {
	e, recent, all := a.oneEpoch()
	if e == nil {
		return errNoEpoch
	}
	answer := all.page(s)
	if s.withEnded {
		answer.Ended, answer.HarmlessCases = all.endings(), all.harmlessCases()
		answer.Cleanups = all.cleanups()
		answer.UndoneCleanups = all.undoneCleanups()
		answer.LaterTraffic = all.laterTraffic()
	}
	answer.Epoch = recent[0]
	answer.Issues = e.Issues
	answer.FeedWarning = a.detector.Feeds().Warning
	w.Header().Set("Content-Type", "application/json")
	_ = answer.write(w) // a reader that went away is no error of ours
	return nil
}

// oneEpoch returns the newest epoch with its customers. It reads both again if an epoch or a decision came in between.
func (a *API) oneEpoch() (e *epoch.Epoch, recent []epoch.Summary, all customers) {
	for {
		version := a.detector.Version()
		e, recent = a.detector.Epoch()
		all = a.customers()
		if a.detector.Version() == version {
			return e, recent, all
		}
	}
}

// write encodes the page host by host: the reader gets the first bytes at once, and the
// encoding is never in memory whole.
func (p Infected) write(w io.Writer) error {
	hosts := p.Hosts
	p.Hosts = []ListedHost{}
	empty, err := json.Marshal(p)
	if err != nil {
		return err
	}
	const end = "]}" // Hosts is the last field
	b := bufio.NewWriterSize(w, 64<<10)
	_, _ = b.Write(bytes.TrimSuffix(empty, []byte(end))) // a bufio.Writer repeats its first error
	for i := range hosts {
		host, err := json.Marshal(&hosts[i])
		if err != nil {
			return err
		}
		if i > 0 {
			_ = b.WriteByte(',')
		}
		if _, err := b.Write(host); err != nil {
			return err
		}
	}
	_, _ = b.WriteString(end + "\n")
	return b.Flush()
}

// page returns the customers that are selected.
func (c customers) page(s selection) Infected {
	page := Infected{
		List: s.list, Kind: s.kind, Infected: len(c.lists.Infected), Watch: len(c.lists.Watch), Quiet: len(c.list(Quiet)),
		Offset: s.offset, Kinds: map[string]int{}, CustomersKnown: c.lists.CustomersKnown, Hosts: []ListedHost{},
	}
	list := c.list(s.list)
	for _, h := range list {
		for i, p := range h.Parts {
			if firstOfKind(h.Parts, i) {
				page.Kinds[p.Kind]++
			}
		}
	}
	list = s.apply(list)
	page.Total = len(list)
	for _, h := range first(s.top, list[min(s.offset, len(list)):]) {
		page.Hosts = append(page.Hosts, ListedHost{h.Pseudonym(), h.Score, h.Parts, h.Standing})
	}
	return page
}

// firstOfKind reports whether no part before the one at i is of its kind.
func firstOfKind(parts []score.Part, i int) bool {
	return !slices.ContainsFunc(parts[:i], func(p score.Part) bool { return p.Kind == parts[i].Kind })
}
