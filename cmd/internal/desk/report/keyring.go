package report

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"sync"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// keyring is the key file as it is now: it is read for each use, so that a rotation counts at once.
// It is not safe for concurrent use.
type keyring struct {
	*pseudonym.Keys
	permuters map[flow.Generation]*pseudonym.Permuter
	revealed  map[string]netip.Addr // by pseudonym; one poll asks for each many times
	// err is about the first pseudonym that this file cannot have made.
	err error
	// reportFile returns the collector's, and is nil if that is not at hand.
	reportFile func() *reportfile.Content
}

func openKeyring(path string) (*keyring, error) {
	f, err := pseudonym.ReadKeyFile(path)
	if err != nil {
		return nil, err
	}
	return newKeyring(f.Keys)
}

func newKeyring(keys *pseudonym.Keys) (k *keyring, err error) {
	k = &keyring{Keys: keys, permuters: map[flow.Generation]*pseudonym.Permuter{}, revealed: map[string]netip.Addr{}}
	for _, g := range keys.Generations() {
		if k.permuters[g], err = keys.Permuter(g); err != nil {
			return nil, err
		}
	}
	return k, nil
}

// useReportFile opens the report file beside a table of subscribers, once an event needs it.
func (k *keyring) useReportFile(subscribersFile string) {
	k.reportFile = sync.OnceValue(func() *reportfile.Content {
		content, _ := reportfile.Read(reportfile.Path(subscribersFile), k.Keys) // a notice must not wait for its details
		return content
	})
}

// address returns the zero Addr for a pseudonym of an erased generation, and for one that sets k.err.
func (k *keyring) address(name string) netip.Addr {
	a, isRevealed := k.revealed[name]
	if isRevealed {
		return a
	}
	p, g, err := flow.ParsePseudonym(name)
	switch {
	case err != nil:
	case k.permuters[g] != nil:
		a, err = k.permuters[g].Reveal(p)
	case g > k.Newest():
		err = pseudonym.ErrNoGeneration
	}
	if err != nil && k.err == nil {
		k.err = fmt.Errorf("pseudonym %.40q: %w; is this the key file that the collectors use?", name, err)
	}
	if err == nil {
		k.revealed[name] = a
	}
	return a
}

// newest returns a host's pseudonym in the newest generation, "" if it has no address.
func (k *keyring) newest(name string) string {
	a := k.address(name)
	if !a.IsValid() {
		return ""
	}
	return k.name(flow.AddrFrom(a))
}

// newestIfKnown is newest for a pseudonym that anybody may have sent to the API. It never sets k.err.
func (k *keyring) newestIfKnown(name string) string {
	defer func(before error) { k.err = before }(k.err)
	return k.newest(name)
}

// name returns the pseudonym of an address or a subscriber in the newest generation.
func (k *keyring) name(a flow.Addr) string {
	return k.permuters[k.Newest()].Host(a).Pseudonym.Text(k.Newest())
}

// adopt gives a state the newest pseudonyms, and returns how many customers and events had to be
// dropped because their generation is erased.
func (k *keyring) adopt(st *state) (dropped int, err error) {
	if st.Keys != "" && st.Keys != k.Fingerprint() {
		return 0, errors.New("the state was made with another key file: restore that key file, or move the report directory away")
	}
	st.Keys = k.Fingerprint()
	events := len(st.Queue) + len(st.SetAside)
	st.Queue = k.adoptEvents(st.Queue)
	st.SetAside = k.adoptEvents(st.SetAside)
	for _, c := range st.Customers {
		if c.Garden != nil && c.Garden.Last != nil {
			k.reseal(c.Garden.Last)
		}
		for _, in := range c.Incidents {
			if in.Last != nil {
				k.reseal(in.Last)
				k.resealLetter(in)
			}
		}
	}
	dropped = events - len(st.Queue) - len(st.SetAside)
	return dropped + st.Rename(k.newest), k.err
}

func (k *keyring) adoptEvents(events []queued) (kept []queued) {
	for _, q := range events {
		if q.Rename(k.newest) {
			k.reseal(&q.Event)
			kept = append(kept, q)
		}
	}
	return kept
}

// Reasons why a listed host gets no notice.
const (
	noFlow      = "no_flow"
	outside     = "outside"
	erasedKey   = "erased_key"
	unconfirmed = "unconfirmed"
	disputed    = "disputed"
)

// customers returns the hosts of a list that are customers, by their newest pseudonyms, and counts
// the others by reason. After a rotation the list can have a host twice.
func (k *keyring) customers(list []api.ListedHost, prefixes []netip.Prefix, table *subscribers.Table) (hosts map[string]notice.Host, skipped map[string]int) {
	hosts, skipped = map[string]notice.Host{}, map[string]int{}
	for _, h := range list {
		a, name := k.address(h.Pseudonym), k.newest(h.Pseudonym)
		// Only a customer gets a port block of the operator's NAT.
		behindNAT := slices.ContainsFunc(h.Findings, func(p score.Part) bool { return p.Flow != nil && p.Flow.Public != "" })
		isCustomer := behindNAT || holder.IsSubscriber(a) || slices.ContainsFunc(prefixes, k.prefix(a).Overlaps) || table.Shares(a)
		switch {
		case name == "" || !notice.RenamePublic(h.Findings, k.newest):
			skipped[erasedKey]++
		case !isCustomer:
			skipped[outside]++
		default:
			hosts[name] = notice.Host{Score: max(h.Score, hosts[name].Score), Findings: append(hosts[name].Findings, h.Findings...)}
		}
	}
	return hosts, skipped
}

// prefix returns all addresses of a host.
func (k *keyring) prefix(a netip.Addr) netip.Prefix {
	if a.Is6() {
		return netip.PrefixFrom(a, k.IPv6Prefix())
	}
	return netip.PrefixFrom(a, a.BitLen())
}

// reveal returns events with their addresses. Their audit lines were written when they were queued.
func (k *keyring) reveal(queue []queued) ([]output.Event, error) {
	events := make([]output.Event, len(queue))
	for i, q := range queue {
		addresses := map[string]netip.Addr{}
		for _, name := range q.Pseudonyms() {
			if addresses[name] = k.address(name); !addresses[name].IsValid() {
				return nil, errors.Join(fmt.Errorf("event %s: the key file has no address for %s", q.ID, name), k.err)
			}
		}
		servers := map[string]netip.Prefix{}
		for _, f := range q.Findings {
			if f.Server != "" {
				servers[f.Server] = k.prefix(addresses[f.Server])
			}
		}
		events[i] = output.Event{Event: q.Event, Host: k.prefix(addresses[q.Pseudonym]), Public: addresses, Servers: servers}
		events[i].Reported = k.open(q.Account).Reported
		if holder.IsSubscriber(addresses[q.Pseudonym]) {
			k.revealSubscriber(&events[i], addresses)
		}
	}
	return events, nil
}

// revealSubscriber gives the event of a subscriber its account, and the address of its evidence flow.
func (k *keyring) revealSubscriber(e *output.Event, addresses map[string]netip.Addr) {
	a := k.open(e.Account)
	e.Subscriber, e.Session = a.Name, a.Session
	switch {
	case a.Unconfirmed:
		e.Attribution = string(holder.Unconfirmed)
	case a.Name != "":
		e.Attribution = string(holder.Confirmed)
	}
	e.Sources = map[string]netip.Prefix{}
	for _, p := range e.Findings {
		e.Sources[p.Flow.Public] = k.prefix(addresses[p.Flow.Public])
	}
	source := e.Flow().Public
	e.Host, e.Public = e.Sources[source], nil
	if a.Inside.IsValid() {
		e.Host = k.prefix(a.Inside)
		e.Public = map[string]netip.Addr{source: addresses[source]}
	}
}
