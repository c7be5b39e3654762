package report

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// isp is a bench whose collector keeps a table of subscribers. Its times are minutes from its beginning.
type isp struct {
	*bench
	store *subscribers.Store
	begin time.Time
	now   int
	seen  int // events
	joiner
}

func newISP(t *testing.T) *isp {
	b := newBench(t)
	b.cfg.QuietAfter = 20 * time.Minute
	b.deps.SubscribersFile = filepath.Join(filepath.Dir(b.deps.KeyFile), "subscribers")
	n := &isp{bench: b, begin: time.Now().UTC().Truncate(time.Minute).Add(-6 * time.Hour), now: 60}
	b.list.Epoch.End = n.at(n.now)
	b.script.attribute = n.serve
	n.restartCollector(n.at(-300))
	t.Cleanup(func() { n.must(n.store.Close()) })
	return n
}

// serve gives the findings of a list to their customers.
func (n *isp) serve(list api.Infected) api.Infected {
	keys, err := openKeyring(n.deps.KeyFile)
	n.must(err)
	table, err := subscribers.NewReader(n.deps.SubscribersFile).Read(keys.Keys)
	n.must(err)
	found := map[string]notice.Host{}
	for _, h := range list.Hosts {
		found[h.Pseudonym] = notice.Host{Findings: h.Findings}
	}
	listed, ended := n.joiner.attribute(keys, table, list.Epoch.End, found)
	list.Hosts, list.Ended = nil, slices.Concat(ended, list.Ended)
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		list.Hosts = append(list.Hosts, api.ListedHost{Pseudonym: name, Score: 85, Findings: listed[name].Findings})
	}
	return list
}

func (n *isp) restartCollector(now time.Time) {
	if n.store != nil {
		n.must(n.store.Close())
	}
	var err error
	n.store, err = subscribers.Open(n.deps.SubscribersFile, n.keys.Keys, n.keys.Newest(), func() time.Time { return now })
	n.must(err)
}

func (n *isp) at(minute int) time.Time { return n.begin.Add(time.Duration(minute) * time.Minute) }

// account sends a record of a session that began at a minute. Its id is the name's initial and the first prefix.
func (n *isp) account(kind subscribers.Kind, name string, began, minute int, prefixes ...string) {
	u := subscribers.Update{Kind: kind, Name: name, Session: name[:1] + "@" + prefixes[0], NAS: "bng", Time: n.at(minute), Elapsed: n.at(minute).Sub(n.at(began))}
	for _, p := range prefixes {
		u.Prefixes = append(u.Prefixes, netip.MustParsePrefix(p))
	}
	n.apply(u)
}

func (n *isp) apply(u subscribers.Update) {
	n.store.Apply(u)
	n.must(n.store.Sync())
}

// online sends the records of a session that began at a minute and has periodic updates until another.
func (n *isp) online(name string, began, until int, prefixes ...string) {
	n.account(subscribers.Start, name, began, began, prefixes...)
	for minute := began + 10; minute <= until; minute += 10 {
		n.account(subscribers.Interim, name, began, minute, prefixes...)
	}
}

// session sends all records of a session.
func (n *isp) session(name string, began, ended int, prefixes ...string) {
	n.online(name, began, ended-1, prefixes...)
	n.account(subscribers.Stop, name, began, ended, prefixes...)
}

// finds lists a finding of a case, with a flow from an address. The host is the subscriber, or the
// address if that is "".
func (n *isp) finds(subscriber, address string, number uint32, minute int) {
	sent := &flow.Evidence{Time: n.at(minute), Proto: 6, SrcPort: 2100, DstPort: 23}
	host := n.name(address)
	if subscriber != "" {
		p, err := n.keys.Permuter(n.keys.Newest())
		n.must(err)
		sent.Public = host
		host = p.Host(n.keys.Namer().Subscriber(subscriber)).Pseudonym.Text(p.Generation())
	}
	i := slices.IndexFunc(n.list.Hosts, func(h api.ListedHost) bool { return h.Pseudonym == host })
	if i < 0 {
		i = len(n.list.Hosts)
		n.list.Hosts = append(n.list.Hosts, api.ListedHost{Pseudonym: host, Score: 85})
	}
	h := &n.list.Hosts[i]
	h.Findings = slices.DeleteFunc(h.Findings, func(p score.Part) bool { return p.Case == number })
	h.Findings = append(h.Findings, score.Part{Kind: "scan", Text: "scanned", Count: 8048, Weight: 85, Case: number, Time: sent.Time, Flow: sent})
}

type delivered struct {
	Type, Incident, Address, Public, Subscriber, Session, Attribution, Reason string
	MergedInto                                                                string `json:"merged_into"`
}

// step reads the next epoch, and wants the new events, each as "type address public subscriber session reason".
func (n *isp) step(want ...string) (events []delivered) {
	n.t.Helper()
	n.now += 5
	n.must(n.poll(1, 1))
	text, _ := os.ReadFile(n.cfg.Outputs["prompt"].File)
	var got []string
	for _, line := range slices.Collect(bytes.Lines(text))[n.seen:] {
		var e delivered
		n.must(json.Unmarshal(line, &e))
		events = append(events, e)
		got = append(got, strings.Join(strings.Fields(strings.Join([]string{e.Type, e.Address, e.Public, e.Subscriber, e.Session, e.Reason}, " ")), " "))
	}
	n.seen += len(events)
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		n.t.Fatalf("minute %d: got %q, want %q", n.now, got, want)
	}
	return events
}

// idle reads epochs without an event.
func (n *isp) idle(epochs int) {
	n.t.Helper()
	for range epochs {
		n.step()
	}
}

func (n *isp) wantSkipped(reason string, want int) {
	n.t.Helper()
	preview, err := DryRun(n.t.Context(), n.cfg, n.deps)
	n.must(err)
	if preview.Skipped[reason] != want {
		n.t.Errorf("skipped: got %v, want %d %s", preview.Skipped, want, reason)
	}
}

func wantIncidents(t *testing.T, ended, opened []delivered) {
	t.Helper()
	ids := func(events []delivered) (ids []string) {
		for _, e := range events {
			ids = append(ids, e.Incident)
		}
		return slices.Sorted(slices.Values(ids))
	}
	if !slices.Equal(ids(ended), ids(opened)) {
		t.Errorf("got the incidents %q, want %q", ids(ended), ids(opened))
	}
}

func TestOnlyHoldersAreAccused(t *testing.T) {
	n := newISP(t)
	n.session("alice", 0, 60, "198.51.100.1/32", "2001:db8:10::/56")
	n.finds("alice", "2001:db8:10::1", 1, 50)
	n.session("bob", 0, 20, "198.51.100.2/32") // its Stop came late
	n.session("carol", 30, 60, "198.51.100.2/32")
	n.finds("bob", "198.51.100.2", 1, 50)
	n.session("dave", 0, 20, "198.51.100.3/32") // and the next holder's records never
	n.finds("dave", "198.51.100.3", 1, 50)
	n.finds("elsewhere", "192.0.2.4", 1, 50)
	n.session("erin", 0, 60, "198.51.100.5/32") // all its records came late
	n.finds("", "198.51.100.5", 1, 50)
	n.session("frank", 0, 60, "198.51.100.6/32")
	n.session("grace", 10, 60, "198.51.100.6/32")
	n.finds("", "198.51.100.6", 1, 50)
	n.session("heidi", 0, 50, "198.51.100.7/32") // the flow is of the second of a handover
	n.session("ivan", 50, 60, "198.51.100.7/32")
	n.finds("", "198.51.100.7", 1, 50)
	n.step("infected 2001:db8:10::/56 alice a@198.51.100.1/32", "infected 192.0.2.4", "infected 198.51.100.5 erin e@198.51.100.5/32",
		"infected 198.51.100.6", "infected 198.51.100.2 carol c@198.51.100.2/32")
	n.script.attribute = nil // until the collector has answered, the service checks for itself
	n.wantSkipped(disputed, 3)

	state, errState := os.ReadFile(n.deps.Store.path(stateName))
	audit, errAudit := os.ReadFile(n.deps.AuditFile)
	n.must(errors.Join(errState, errAudit))
	for _, secret := range []string{"alice", "198.51.100."} {
		if bytes.Contains(state, []byte(secret)) || bytes.Contains(audit, []byte(secret)) {
			t.Errorf("%q is in the state or the audit file", secret)
		}
	}
	if got := bytes.Count(audit, []byte(`"revealed"`)); got != 9 {
		t.Errorf("got %d audit lines, want one for each subscriber and each address", got)
	}
}

func TestSharedAddress(t *testing.T) {
	n := newISP(t)
	ports := []subscribers.Ports{{Addr: netip.MustParseAddr("203.0.113.9"), First: 2048, Last: 4095}}
	inside := []netip.Prefix{netip.MustParsePrefix("100.64.0.7/32")}
	n.apply(subscribers.Update{Kind: subscribers.Start, Name: "alice", Session: "s1", Prefixes: inside, Ports: ports, Time: n.at(0)})
	n.apply(subscribers.Update{Kind: subscribers.Interim, Name: "alice", Session: "s1", Prefixes: inside, Ports: ports, Time: n.at(55)})
	n.finds("alice", "203.0.113.9", 1, 50)
	n.step("infected 100.64.0.7 203.0.113.9 alice s1")
}

// The newest flow of a busy bot is ahead of the last Interim-Update at each reading.
func TestNoticeWaitsForAccounting(t *testing.T) {
	n := newISP(t)
	const address = "198.51.100.1"
	n.online("alice", 0, 50, address+"/32")
	n.finds("alice", address, 1, 58)
	n.step()
	n.wantSkipped(unconfirmed, 1)
	n.wantSkipped(noFlow, 0)
	n.account(subscribers.Interim, "alice", 0, 60, address+"/32")
	n.finds("alice", address, 1, 64)
	n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	for range 5 { // longer than quiet_after
		n.finds("alice", address, 1, n.now)
		n.step()
	}
}

// A notice that the limit holds stays held while newer flows wait.
func TestHeldNoticeOfBusySubscriber(t *testing.T) {
	n := newISP(t)
	n.cfg.MaxPerHour = 1
	n.online("alice", 0, 60, "198.51.100.1/32")
	n.finds("alice", "198.51.100.1", 1, 55)
	n.finds("", "198.51.100.2", 1, 55)
	n.step()
	n.finds("alice", "198.51.100.1", 1, 65)
	n.step()
	_, err := Resume(n.deps, 2)
	n.must(err)
	n.step("infected 198.51.100.1 alice a@198.51.100.1/32", "infected 198.51.100.2")
}

// A dual-stack home has two tickets when accounting is switched on. One gets the name, and the other ends.
func TestSwitchingOn(t *testing.T) {
	start := func(t *testing.T) (*isp, []delivered) {
		n := newISP(t)
		n.finds("", "198.51.100.1", 3, 5) // from before the session
		n.finds("", "198.51.100.1", 1, 55)
		n.finds("", "2001:db8:10::1", 2, 56)
		opened := n.step("infected 198.51.100.1", "infected 2001:db8:10::/56")
		n.account(subscribers.Start, "alice", 20, 20, "198.51.100.1/32", "2001:db8:10::/56")
		n.account(subscribers.Stop, "alice", 20, 66, "198.51.100.1/32", "2001:db8:10::/56")
		n.session("alice", 67, 200, "198.51.100.9/32")
		n.finds("alice", "198.51.100.9", 1, 69)
		merged := max(n.name("198.51.100.1"), n.name("2001:db8:10::1"))
		ended := map[string]string{n.name("198.51.100.1"): "198.51.100.1", n.name("2001:db8:10::1"): "2001:db8:10::/56"}[merged]
		events := n.step("retracted "+ended+" merged", "still_infected 198.51.100.9 alice a@198.51.100.9/32 named")
		wantIncidents(t, events, opened)
		for range 5 { // longer than quiet_after
			n.finds("alice", "198.51.100.9", 1, n.now+4)
			n.step()
		}
		return n, events[1:]
	}
	t.Run("quiet", func(t *testing.T) {
		n, named := start(t)
		n.idle(3)
		wantIncidents(t, n.step("quiet 198.51.100.9 alice a@198.51.100.9/32"), named)
		n.idle(6)
	})
	t.Run("retracted", func(t *testing.T) {
		n, named := start(t)
		n.harmless = []uint32{1}
		n.step() // the finding of the merged ticket stands
		n.harmless = []uint32{1, 2}
		wantIncidents(t, n.step("retracted 198.51.100.9 alice a@198.51.100.9/32 verdict"), named)
	})
}

func TestTicketsThatMove(t *testing.T) {
	const address = "198.51.100.1"
	t.Run("closed", func(t *testing.T) {
		n := newISP(t)
		n.finds("", address, 1, 55)
		n.step("infected " + address)
		n.idle(3)
		n.step("quiet " + address)
		n.session("alice", 0, 200, address+"/32")
		n.idle(2)
		n.finds("alice", address, 1, n.now)
		n.step("returned 198.51.100.1 alice a@198.51.100.1/32")
	})
	t.Run("the address has a second bot", func(t *testing.T) {
		n := newISP(t)
		n.finds("", address, 1, 40)
		opened := n.step("infected " + address)
		n.session("alice", 0, 45, address+"/32")
		n.online("alice", 46, 200, "198.51.100.2/32")
		n.session("bob", 50, 200, address+"/32")
		n.finds("", address, 1, 64)
		n.step("infected 198.51.100.1 bob b@198.51.100.1/32", "still_infected 198.51.100.1 alice a@198.51.100.1/32 named")
		n.idle(2)
		wantIncidents(t, n.step("quiet 198.51.100.1 alice a@198.51.100.1/32"), opened)
	})
	t.Run("another collector has the accounting", func(t *testing.T) {
		n := newISP(t)
		n.finds("", address, 1, 55)
		opened := n.step("infected " + address)
		n.list.Hosts = nil
		n.finds("alice", address, 1, 55)
		n.list.Ended = []api.Ending{{Pseudonym: n.name(address), Kind: "scan", By: score.ByAttribution, Holder: n.list.Hosts[0].Pseudonym}}
		for range 6 {
			n.finds("alice", address, 1, n.now)
			n.step()
		}
		n.idle(3)
		wantIncidents(t, n.step("quiet "+address), opened)
	})
	t.Run("the table begins after the last flow of the address", func(t *testing.T) {
		n := newISP(t)
		n.finds("", address, 1, 55)
		n.step("infected " + address)
		n.session("alice", 66, 200, address+"/32")
		n.finds("", address, 1, 65)
		n.finds("alice", address, 1, 68)
		n.step("infected 198.51.100.1 alice a@198.51.100.1/32") // nothing says that she sent the earlier flows
		n.idle(2)
	})
	t.Run("a former holder is no heir", func(t *testing.T) {
		n := newISP(t)
		n.account(subscribers.Start, "alice", 0, 0, address+"/32")
		n.account(subscribers.Stop, "alice", 0, 58, address+"/32")
		n.finds("alice", address, 1, 40)
		n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
		n.finds("alice", address, 1, 55)
		n.finds("", address, 1, 66)
		n.step("infected " + address)
		n.idle(2)
	})
	t.Run("unconfirmed", func(t *testing.T) {
		n := newISP(t)
		n.cfg.QuietAfter = 10 * time.Minute
		n.finds("", address, 1, 55)
		n.step("infected " + address)
		n.online("alice", 0, 50, address+"/32")
		for range 5 {
			n.finds("", address, 1, n.now)
			n.step()
		}
	})
}

// An undelivered event keeps its name over a rotation, and none outlives the erasure of its key.
func TestNamesAndKeys(t *testing.T) {
	n := newISP(t)
	n.online("alice", 0, 70, "198.51.100.1/32")
	n.finds("alice", "198.51.100.1", 1, 50)
	n.step("infected 198.51.100.1 alice a@198.51.100.1/32")
	before, _, err := n.deps.Store.load()
	n.must(err)
	_, err = n.keys.Rotate()
	n.must(err)
	n.step()
	n.must(n.keys.Erase(1))
	n.must(os.Remove(n.deps.SubscribersFile)) // the table has forgotten
	n.must(os.Mkdir(filepath.Dir(n.cfg.Outputs["late"].File), 0o700))
	n.idle(2)
	n.step("quiet 198.51.100.1 alice a@198.51.100.1/32")
	if late, err := os.ReadFile(n.cfg.Outputs["late"].File); bytes.Count(late, []byte(`"subscriber":"alice"`)) != 2 {
		t.Errorf("the late output: got %s, %v, want two events with the name", late, err)
	}
	keys, err := openKeyring(n.deps.KeyFile)
	n.must(err)
	if sealed := before.Queue[0].Account; sealed.Data == nil || keys.open(sealed) != (account{}) {
		t.Errorf("the state from before the rotation: got %+v of %+v, want nothing", keys.open(sealed), sealed)
	}
}
