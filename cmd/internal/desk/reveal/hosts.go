package reveal

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/route"
)

// Request is the body of /api/v1/reveal. It has the reason and one of the other fields.
type Request struct {
	Pseudonym  string   `json:"pseudonym,omitempty"`
	Case       uint32   `json:"case,omitempty"`       // whose servers or victim are wanted
	Pseudonyms []string `json:"pseudonyms,omitempty"` // the hosts of a list
	Tickets    []string `json:"tickets,omitempty"`    // by pseudonym
	Reason     string   `json:"reason"`
}

func (r Request) check() error {
	subjects := 0
	for _, isSet := range []bool{r.Pseudonym != "", r.Case > 0, len(r.Pseudonyms) > 0, len(r.Tickets) > 0} {
		if isSet {
			subjects++
		}
	}
	if subjects != 1 {
		return refuse(http.StatusBadRequest, "body: want either a pseudonym or a case, or one of the lists pseudonyms and tickets")
	}
	if r.Pseudonym != "" {
		return checkList("pseudonym", []string{r.Pseudonym})
	}
	return cmp.Or(checkList("pseudonyms", r.Pseudonyms), checkList("tickets", r.Tickets))
}

// Revealed is the answer of /api/v1/reveal.
type Revealed struct {
	Hosts []Host `json:"hosts"`
	// Warning says why the database of autonomous systems, a note or the text of a notice could not be read.
	Warning string `json:"warning,omitempty"`
}

// Host is a host with its address.
type Host struct {
	Pseudonym  string `json:"pseudonym"`
	Address    string `json:"address,omitempty"`    // of a subscriber: one that it holds now, if any
	Subscriber string `json:"subscriber,omitempty"` // its name, if the pseudonym is a subscriber's
	Flows      []Flow `json:"flows,omitempty"`
	// Outside says that the address is public and no customer's, so that a third party may be asked about
	// it. It is false if no customers are known.
	Outside bool `json:"outside,omitempty"`
	// ASN and Owner are those of the address's autonomous system. A customer has neither.
	ASN   uint32 `json:"asn,omitempty"`
	Owner string `json:"owner,omitempty"`
	// Listings are the entries of this collector's feeds that have the address. A listed host also has
	// the Services on which others connect to it.
	Listings []Listing         `json:"listings,omitempty"`
	Services []api.HostService `json:"services,omitempty"`
	// CleanupNote is the note of its latest cleanup. A list of hosts has none.
	CleanupNote string `json:"cleanup_note,omitempty"`
	// CleanupNotes has that note and the earlier ones, Tenure is that of a subscriber's Address, and Advice is the
	// text of its newest notice. A list of hosts has none of them.
	CleanupNotes []CleanupNote  `json:"cleanup_notes,omitempty"`
	Tenure       *holder.Tenure `json:"tenure,omitempty"`
	Advice       *api.Advice    `json:"advice,omitempty"`
	// Notice is the event that the customer of a ticket gets once its findings are released.
	Notice json.RawMessage `json:"notice,omitempty"`
}

// Flow is the evidence flow of a finding with its source.
type Flow struct {
	Kind    string         `json:"kind"`
	Flow    *flow.Evidence `json:"flow"`
	Address string         `json:"address"`
	Public  string         `json:"public_address,omitempty"` // that a NAT gave it
	// Subscriber and Session are empty unless Attribution is confirmed or unconfirmed.
	Subscriber  string         `json:"subscriber,omitempty"`
	Session     string         `json:"session,omitempty"`
	Attribution holder.Verdict `json:"attribution,omitempty"`
	// Victim is the address of the host that the finding's case attacks, or else its subscriber's name.
	Victim string `json:"victim,omitempty"`
}

// Listing is an entry of a threat feed.
type Listing struct {
	Feed   string     `json:"feed"`
	Entry  string     `json:"entry"` // the address or the network
	Port   uint16     `json:"port,omitempty"`
	Family string     `json:"family,omitempty"`
	Since  time.Time  `json:"since,omitzero"`
	Doubt  wire.Doubt `json:"set_aside,omitempty"`
}

// noCase stands in the audit line of a host that is in no case.
const noCase = "console"

func (h *Handler) reveal(r *http.Request) (any, error) {
	var asked Request
	if err := decode(r, &asked, `{"pseudonym": "p1.1.…", "reason": "ticket 117"}`); err != nil {
		return nil, err
	}
	if err := asked.check(); err != nil {
		return nil, err
	}
	c, err := h.begin(r, asked.Reason)
	if err != nil {
		return nil, err
	}
	defer c.wipe()
	c.audit.Case = noCase
	if len(asked.Tickets) > 0 {
		return h.revealTickets(r.Context(), c, asked.Tickets)
	}
	names, err := h.wanted(r.Context(), asked)
	if err != nil {
		return nil, err
	}
	hosts := make([]api.Host, len(names))
	for i, name := range names {
		known, err := h.host(r.Context(), name)
		if err != nil {
			return nil, err
		}
		if known != nil {
			hosts[i] = *known
		}
		hosts[i].Pseudonym = name
	}
	number := asked.Case
	if asked.Pseudonym != "" {
		number = hosts[0].Case
	}
	if number > 0 {
		c.audit.Case = strconv.Itoa(int(number))
	}
	answer, err := h.identify(r.Context(), c, hosts)
	if err == nil && asked.Pseudonym != "" {
		err = h.addForCall(c, &answer, hosts[0])
	}
	return answer, err
}

// wanted returns the pseudonyms of a request, or those of the present and former servers and victims of its case.
func (h *Handler) wanted(ctx context.Context, asked Request) (names []string, err error) {
	if asked.Pseudonym != "" {
		return []string{asked.Pseudonym}, nil
	}
	if asked.Case == 0 {
		return asked.Pseudonyms, nil
	}
	if h.deps.Detector == nil {
		return nil, refuse(http.StatusServiceUnavailable, "this node runs no detector, so it knows no case: ask for the server's pseudonym")
	}
	number := strconv.Itoa(int(asked.Case))
	var details api.CaseDetails
	if err := route.Get(ctx, h.deps.Detector, "/api/v1/cases/"+number+"?top=1000000", &details); err != nil {
		return nil, err
	}
	for _, m := range slices.Concat(details.Members, details.Former) {
		if role := details.RoleOf(m); role == finding.Server || role == finding.Victim {
			names = append(names, m.Pseudonym)
		}
	}
	for _, s := range details.Servers { // a verdict lists a server for longer than the case remembers it
		if !slices.Contains(names, s.Pseudonym) {
			names = append(names, s.Pseudonym)
		}
	}
	if names == nil {
		return nil, refuse(http.StatusNotFound, "case "+number+" has no server or victim: ask for a member's pseudonym")
	}
	return names, nil
}

// identify reveals hosts, the sources of their evidence flows, and their victims.
func (h *Handler) identify(ctx context.Context, c *call, hosts []api.Host) (Revealed, error) {
	victims, err := h.victims(ctx, hosts)
	if err != nil {
		return Revealed{}, err
	}
	attacks := slices.Sorted(maps.Keys(victims))
	var subjects []holder.Subject
	for _, number := range attacks {
		subjects = append(subjects, holder.Subject{Pseudonym: victims[number]})
	}
	for _, host := range hosts {
		subjects = append(subjects, holder.Subject{Pseudonym: host.Pseudonym})
		for _, p := range host.Findings {
			subjects = append(subjects, holder.Subject{Pseudonym: host.Pseudonym, Flow: p.Flow})
		}
	}
	identities, err := h.audited(c, subjects)
	if err != nil {
		return Revealed{}, err
	}
	attacked := map[uint32]string{}
	for i, number := range attacks {
		attacked[number] = cmp.Or(printed(identities[i].Host), identities[i].Name)
	}
	identities = identities[len(attacks):]
	answer := Revealed{Hosts: []Host{}}
	owners := &owners{path: h.deps.ASNDatabase}
	defer owners.close()
	var refused error
	for _, host := range hosts {
		own := identities[:1+len(host.Findings)]
		identities = identities[len(own):]
		if own[0].Err != nil {
			refused = own[0].Err
			continue
		}
		described := c.describe(host, own[0], own[1:], attacked)
		c.addOwner(&described, host, own[0], owners)
		answer.Hosts = append(answer.Hosts, described)
	}
	answer.Warning = owners.warning()
	if len(answer.Hosts) == 0 && refused != nil {
		return answer, refuse(http.StatusNotFound, "the key file of this node cannot reveal the host: "+refused.Error())
	}
	return answer, nil
}

// audited returns the identities of subjects, once the audit file has all that these disclose.
func (h *Handler) audited(c *call, subjects []holder.Subject) ([]holder.Identity, error) {
	identities, err := c.Reveal(h.deps.AuditFile, c.audit, subjects, true)
	if err != nil {
		return nil, err
	}
	var added []flow.Addr
	for _, id := range identities {
		if !id.Added.IsZero() {
			added = append(added, id.Added)
		}
	}
	return identities, holder.Note(c.Keys, h.deps.AuditFile, c.audit, added)
}

// describe returns a host with its identity, and with that of each finding's flow. victims are by case.
func (c *call) describe(host api.Host, id holder.Identity, ofFindings []holder.Identity, victims map[uint32]string) Host {
	described := Host{Pseudonym: host.Pseudonym, Address: printed(id.Host), Subscriber: id.Name, Listings: c.listings(id.Host)}
	for i, source := range ofFindings {
		if !source.Flow.IsUsable() {
			continue
		}
		f := Flow{
			Kind: host.Findings[i].Kind, Flow: source.Flow, Address: printed(source.Host),
			Subscriber: source.Name, Session: source.Session, Attribution: source.Verdict, Victim: victims[host.Findings[i].Case],
		}
		if source.Public.IsValid() {
			f.Public = source.Public.String()
		}
		described.Flows = append(described.Flows, f)
	}
	if host.Seed || described.Listings != nil {
		described.Services = slices.DeleteFunc(host.Services, func(s api.HostService) bool { return !s.Inbound })
	}
	return described
}

// listings returns the entries that list a host, ordered by feed.
func (c *call) listings(host netip.Prefix) (all []Listing) {
	lists := c.collector.Listings(host)
	for _, feed := range slices.Sorted(maps.Keys(lists)) {
		for _, e := range lists[feed] {
			l := Listing{Feed: feed, Entry: printed(e.Prefix), Port: e.Port, Family: e.Family}
			l.Doubt = wire.Seed{Doubt: e.Doubt, Until: e.Until}.At(c.Now).Doubt
			if e.Since != 0 {
				l.Since = time.Unix(int64(e.Since), 0).UTC()
			}
			all = append(all, l)
		}
	}
	return all
}
