package reveal

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

// LookupRequest is the body of /api/v1/lookup.
type LookupRequest struct {
	Search string    `json:"search"`        // an address, with or without a port, a prefix or a subscriber's name
	Time   time.Time `json:"time,omitzero"` // at which the address was held; zero for now
	Reason string    `json:"reason"`
	// Partial also finds a customer by a part of the name, and one of whom only a ticket is left.
	Partial bool `json:"partial,omitempty"`
}

// Lookup is the answer of /api/v1/lookup.
type Lookup struct {
	Result Result  `json:"result"`
	Says   string  `json:"says"`
	Hosts  []Match `json:"hosts"` // the highest bot score first
}

// Result is the outcome of a search.
type Result string

// The results.
const (
	Found       Result = "found"        // the detector knows some of the hosts
	Clean       Result = "clean"        // a prefix has hosts with traffic, and none with a finding or a case
	NoTraffic   Result = "no_traffic"   // the window has nothing of the hosts
	Outside     Result = "outside"      // the address is no customer's
	UnknownName Result = "unknown_name" // no subscriber has the name
	Uncertain   Result = "uncertain"    // the address has several holders
	Unchecked   Result = "unchecked"    // there is no detector to ask
	Similar     Result = "similar"      // a few names contain the text
	TooMany     Result = "too_many"     // more than a few do
)

// Match is a host that a search stands for, under one pseudonym.
type Match struct {
	Pseudonym  string `json:"pseudonym"`
	Address    string `json:"address,omitempty"`
	Subscriber string `json:"subscriber,omitempty"` // if the pseudonym is a subscriber's
	Known      bool   `json:"known"`                // to the detector
	// BotScore and List are as in /api/v1/hosts.
	BotScore int    `json:"bot_score"`
	List     string `json:"list"`
	// Tenure is set for the holder of the address that was searched for.
	Tenure *holder.Tenure `json:"tenure,omitempty"`

	isAnothers bool // it is an address whose findings are those of another holder
}

// newMatch returns a match without what the detector knows of it.
func (h *Handler) newMatch(m holder.Match) Match {
	return Match{Pseudonym: m.Pseudonym, Address: printed(m.Host), Subscriber: m.Subscriber, Tenure: m.Tenure(h.deps.Now())}
}

// sighting is what the detector knows of the matches of a search.
type sighting struct {
	hosts    []Match
	traffic  bool // it knows some match, also one that is left out of hosts
	customer bool // it takes some match for a customer
}

// lookupCase stands in the audit line in place of a case, as for flowhound lookup.
const lookupCase = "lookup"

func (h *Handler) lookup(r *http.Request) (any, error) {
	var asked LookupRequest
	if err := decode(r, &asked, `{"search": "ADDRESS", "reason": "subscriber called", "time": "2026-12-22T03:00:00Z"}`); err != nil {
		return nil, err
	}
	login := api.LoginOf(r)
	if err := h.countSearch(login, asked.Reason); err != nil {
		return nil, err
	}
	c, err := h.begin(r, asked.Reason)
	if err != nil {
		return nil, err
	}
	defer c.wipe()
	if asked.Time.After(c.Now.Add(time.Minute)) { // the asker's clock may be a little ahead
		return nil, refuse(http.StatusBadRequest, "time: want one in the past")
	}
	if !asked.Time.IsZero() {
		c.Now = asked.Time
	}
	answer, err := h.search(r, c, asked)
	if err != nil {
		return nil, err
	}
	if login.Support {
		answer = forSupport(answer)
		if err := h.grant(c, answer.Hosts); err != nil {
			return nil, err
		}
	}
	return answer, h.noteLookup(c, answer)
}

// search returns an answer that has no audit line yet.
func (h *Handler) search(r *http.Request, c *call, asked LookupRequest) (answer Lookup, err error) {
	text := strings.TrimSpace(asked.Search)
	found, err := c.Find(text)
	switch {
	case err != nil:
		return answer, refuse(http.StatusBadRequest, "search: "+err.Error())
	case found.Several && api.LoginOf(r).Support:
		return answer, refuse(http.StatusBadRequest, "search: want the caller's name or one address, not a network")
	case found.Several && h.deps.Detector == nil:
		return answer, refuse(http.StatusBadRequest, "search: this node runs no detector, so it takes no prefix")
	}
	seen, err := h.sight(r.Context(), c, found)
	if err != nil {
		return answer, err
	}
	answer.Hosts = seen.hosts
	answer.Result, answer.Says = h.conclude(c, found, seen)
	if asked.Partial {
		return h.widen(r.Context(), c, text, found, answer)
	}
	return answer, nil
}

// sight asks the detector about each match. Of a prefix it keeps the hosts with a finding or a case.
func (h *Handler) sight(ctx context.Context, c *call, found holder.Found) (sighting, error) {
	seen := sighting{hosts: []Match{}}
	listed := map[flow.Addr]bool{}
	for _, m := range found.Matches {
		host, err := h.host(ctx, m.Pseudonym)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return seen, err
		}
		if host == nil {
			continue
		}
		seen.traffic = true
		seen.customer = seen.customer || host.Customer
		if found.Has(host.ListedAs) { // the subscriber's row has the findings of its address
			continue
		}
		if !found.Several || host.Case > 0 || host.BotScore > 0 {
			listed[m.Addr] = true
			match := h.newMatch(m)
			match.Known, match.BotScore, match.List = true, host.BotScore, host.List
			match.isAnothers = host.ListedAs != ""
			seen.hosts = append(seen.hosts, match)
		}
	}
	// A holder without traffic is listed too: else the findings of its address would seem to be its own.
	for _, m := range found.Matches {
		isSilentHolder := !found.Several && !listed[m.Addr] && c.isSubscriber(m)
		if isSilentHolder || h.deps.Detector == nil {
			listed[m.Addr] = true
			seen.hosts = append(seen.hosts, h.newMatch(m))
		}
	}
	slices.SortStableFunc(seen.hosts, func(a, b Match) int { return cmp.Compare(b.BotScore, a.BotScore) })
	return seen, nil
}

// conclude returns the result of a search, and says it.
func (h *Handler) conclude(c *call, found holder.Found, seen sighting) (Result, string) {
	const noTraffic = "FlowHound has no recent traffic from it, and so cannot tell whether it is infected."
	isName := !found.Prefix.IsValid()
	isCustomer, customersKnown := c.hasCustomer(found)
	isCustomer = isCustomer || seen.customer
	switch {
	case found.Doubt() != "":
		return Uncertain, "The subscriber is not certain, because " + found.Doubt() + "."
	case isName && !isCustomer:
		return UnknownName, "FlowHound knows no subscriber with this name. Type the whole name as your RADIUS or DHCP server has it, or search for the address."
	case customersKnown && !isCustomer:
		return Outside, "This is not a customer's address: it is outside collector.customers, and no subscriber holds it. Check it with the caller, who may be using a VPN or a mobile network."
	case h.deps.Detector == nil:
		return Unchecked, "This node runs no detector. Search for the pseudonym in the console of a node that does."
	case seen.traffic && len(seen.hosts) == 0:
		return Clean, "This prefix has traffic in the window, and none of its hosts has a finding."
	case seen.traffic:
		return Found, "These hosts match the search."
	case isCustomer:
		return NoTraffic, "This address or name is in your network. " + noTraffic
	}
	return NoTraffic, noTraffic + " Without collector.customers, it is not known whether it is a customer."
}

// hasCustomer reports whether some match is a customer, and whether the collector can tell an outside host.
func (c *call) hasCustomer(found holder.Found) (has, known bool) {
	for _, m := range found.Matches {
		if m.Addr.IsSubscriber() {
			has = c.isSubscriber(m)
		} else {
			has, known = c.collector.IsCustomer(m.Host.Addr())
		}
		if has {
			break
		}
	}
	return has, known
}

// isSubscriber reports whether a match is a subscriber that the table knows.
func (c *call) isSubscriber(m holder.Match) bool {
	return m.Tenure(c.Now) != nil || c.Table.Name(m.Addr) != ""
}

// noteLookup writes an audit line for each host of an answer, or one for an answer without any.
func (h *Handler) noteLookup(c *call, answer Lookup) error {
	c.audit.Case = lookupCase
	if len(answer.Hosts) == 0 {
		return pseudonym.Note(h.deps.AuditFile, c.audit, "searched: "+string(answer.Result))
	}
	for _, m := range answer.Hosts {
		c.audit.Pseudonyms = append(c.audit.Pseudonyms, m.Pseudonym)
	}
	_, err := pseudonym.Reveal(c.Keys, h.deps.AuditFile, c.audit)
	return err
}
