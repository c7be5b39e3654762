package keyholder

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/cmd/internal/xarf"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// revealedHost is a host with its address.
type revealedHost struct {
	Address    netip.Addr `json:"address"`
	Pseudonym  string     `json:"pseudonym"`
	Since      time.Time  `json:"since,omitzero"`        // when it joined the case
	Until      time.Time  `json:"until,omitzero"`        // when it was a member last, if it left
	Network    string     `json:"network,omitempty"`     // whose address it is, if a database was named
	Role       string     `json:"role,omitempty"`        // see [roleOf]
	Finding    string     `json:"finding,omitempty"`     // see [api.CaseMember]
	Customer   bool       `json:"customer,omitempty"`    // see [api.CaseMember]
	FeedFamily string     `json:"feed_family,omitempty"` // see [api.CaseMember]
	api.Contact
	identity
}

// identity is what identifies a subscriber beside the address and the evidence flow.
type identity struct {
	Prefix netip.Prefix `json:"prefix,omitzero"`         // of an IPv6 host, whose address is only the first one of it
	Public netip.Addr   `json:"public_address,omitzero"` // that a NAT gave the evidence flow

	host netip.Prefix // the address alone, or the prefix that is one IPv6 host
}

// revealMembers returns the members that have an address. The error also tells how
// many have none, as their generation was erased or the key file is another one.
func revealMembers(keyFile, audit string, members []api.CaseMember, r pseudonym.Request) (hosts []revealedHost, refused error) {
	keys, err := OpenKeys(keyFile)
	if err != nil {
		return nil, err
	}
	defer keys.Wipe()
	var places map[string]int
	r.Pseudonyms, places = namesOf(members)
	answers, err := pseudonym.Reveal(keys.Keys, audit, r)
	if err != nil {
		return nil, err
	}
	for _, m := range members {
		a := answers[places[m.Pseudonym]]
		if a.Err != nil {
			refused = a.Err
			continue
		}
		h := revealedHost{Address: a.Address, Pseudonym: m.Pseudonym, Since: m.Since, Until: m.Until, Role: roleOf(m), Finding: m.Finding, FeedFamily: m.FeedFamily, Customer: m.Customer, Contact: m.Contact}
		if h.host = hostOf(keys.Keys, a.Address); a.Address.Is6() {
			h.Prefix = h.host
		}
		if m.Flow != nil && m.Flow.Public != "" {
			h.setPublic(answers[places[m.Flow.Public]])
		}
		hosts = append(hosts, h)
	}
	if refused != nil {
		refused = fmt.Errorf("reveal: %d of %d hosts cannot be revealed with this key file: %w", len(members)-len(hosts), len(members), refused)
	}
	return hosts, refused
}

// namesOf returns the pseudonyms of members and of their public addresses, each once, and their places.
func namesOf(members []api.CaseMember) (names []string, places map[string]int) {
	places = make(map[string]int, len(members))
	add := func(name string) {
		if _, ok := places[name]; !ok {
			places[name], names = len(names), append(names, name)
		}
	}
	for _, m := range members {
		if add(m.Pseudonym); m.Flow != nil && m.Flow.Public != "" {
			add(m.Flow.Public)
		}
	}
	return names, places
}

// setPublic sets the public address. If its generation is erased the flow loses its source port,
// which is no port of the host's own address.
func (h *revealedHost) setPublic(a pseudonym.Revealed) {
	if a.Err == nil {
		h.Public = a.Address
		return
	}
	f := *h.Flow
	f.SrcPort, h.Flow = 0, &f
}

// hostOf returns the addresses that are one host with an address: itself, or an IPv6 prefix.
func hostOf(keys *pseudonym.Keys, a netip.Addr) netip.Prefix {
	if a.Is6() {
		return netip.PrefixFrom(a, keys.IPv6Prefix()).Masked()
	}
	return netip.PrefixFrom(a, a.BitLen())
}

// roleOf returns a member's role, or "former server" if it has none now and was the server.
func roleOf(m api.CaseMember) string {
	if m.Role == "" && m.WasServer {
		return "former server"
	}
	return m.Role
}

// listRevealed lists hosts, with their networks if these were asked for, and with their
// roles in a star or fan.
func listRevealed(hosts []revealedHost, networks bool) cli.Listing {
	list := cli.Listing{Columns: []string{"address", "pseudonym", "since", "until"}}
	roles := slices.ContainsFunc(hosts, func(h revealedHost) bool { return h.Role != "" })
	if networks {
		list.Columns = append(list.Columns, "network")
	}
	list.Columns = append(list.Columns, "last_contact") // new columns come last: scripts count them
	if roles {
		list.Columns = append(list.Columns, "role")
	}
	list.Columns = append(list.Columns, "first_contact", "own_port")
	for _, h := range hosts {
		row := []any{xarf.Name(h.host), h.Pseudonym, h.Since, h.Until}
		if networks {
			row = append(row, h.Network)
		}
		row = append(row, h.LastContact)
		if roles {
			row = append(row, h.Role)
		}
		list.Rows = append(list.Rows, append(row, h.FirstContact, query.UnlessZero(int(h.OwnPort))))
	}
	return withFlows(list, hosts)
}

// flowColumns are those of an evidence flow in CSV.
var flowColumns = []string{"flow_time", "flow_proto", "src_port", "dst_port", "public_address"}

// withFlows adds the hosts' evidence flows to their rows: one column for people, several for programs.
func withFlows(list cli.Listing, hosts []revealedHost) cli.Listing {
	if slices.ContainsFunc(hosts, func(h revealedHost) bool { return h.Flow != nil }) {
		list.Short = &cli.Listing{Columns: append(slices.Clone(list.Columns), "flow")}
	}
	list.Columns = append(append(list.Columns, flowColumns...), "customer")
	for i, h := range hosts {
		if list.Short != nil {
			list.Short.Rows = append(list.Short.Rows, append(slices.Clone(list.Rows[i]), sayFlow(h.Flow, h.Public)))
		}
		var customer any // false may also mean that no customers are known
		if h.Customer {
			customer = true
		}
		list.Rows[i] = append(append(list.Rows[i], flowCells(h.Flow, h.Public)...), customer)
	}
	return list
}

// flowCells returns the values of [flowColumns].
func flowCells(f *flow.Evidence, public netip.Addr) []any {
	cells := make([]any, len(flowColumns))
	if f != nil {
		copy(cells, []any{f.Time, f.Proto, query.UnlessZero(int(f.SrcPort)), query.UnlessZero(int(f.DstPort))})
	}
	if public.IsValid() {
		cells[len(cells)-1] = public.String()
	}
	return cells
}

// sayFlow says a flow: "2026-12-17 10:03:21 UTC from 198.51.100.7 port 51234 to TCP 23".
func sayFlow(f *flow.Evidence, public netip.Addr) string {
	if f == nil {
		return "-"
	}
	text, from := f.Time.UTC().Format(time.DateTime+" UTC"), ""
	if public.IsValid() {
		from += " " + public.String()
	}
	if f.SrcPort > 0 {
		from += fmt.Sprint(" port ", f.SrcPort)
	}
	if from != "" {
		text += " from" + from
	}
	if f.DstPort > 0 {
		text += " to"
	}
	return text + " " + finding.Service{Proto: f.Proto, Port: f.DstPort}.String()
}
