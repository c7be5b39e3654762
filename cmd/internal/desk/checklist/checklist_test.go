package checklist

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/problem"
)

var (
	now        = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)
	bng        = netip.MustParseAddr("192.0.2.1")
	stranger   = netip.MustParseAddr("203.0.113.9")
	subscriber = netip.MustParseAddr("100.64.0.7")
)

// finished returns the facts of a packaged node that has nothing to do.
func finished() Facts {
	f := Facts{Now: now, Node: Node{Unit: "flowhound", File: "/etc/f.yaml", Packaged: true, PID: 7}}
	f.Settings = Settings{HasOutputs: true, Sends: true, Downloads: true}
	from := []config.Prefix{{Prefix: netip.PrefixFrom(bng, 32)}}
	f.Settings.Collector.Exporters = []exporters.Config{{Name: "edge", From: from}}
	f.Settings.Collector.Customers = []config.Prefix{{Prefix: netip.MustParsePrefix("100.64.0.0/10")}}
	f.Settings.Collector.Subscribers.RADIUS = radius.Config{Listen: ":1813", From: from, Name: "User-Name"}
	edge := exporters.Status{Name: "edge", Configured: true, Packets: 100, Records: 1000, Rate: 1}
	f.Collector = &collector.Diagnosis{
		Status:  collector.Status{Records: 1000, CustomerPrefixes: 1},
		Started: now.Add(-time.Hour), Listening: []string{"[::]:2055", "0.0.0.0:2055", "[::]:4739"},
		Senders:        []exporters.Sender{{Status: edge, Address: bng, Last: now.Add(-time.Minute)}},
		AccountingPort: 1813, LastRecord: now.Add(-time.Minute),
	}
	f.Detector = &Detector{Status: api.Status{SliceSeconds: 300, Epoch: &epoch.Summary{End: now}}}
	f.Tickets.Service.State = api.ReportRunning
	return f
}

func textOf(list problem.List) (text string) {
	for i, p := range list.Problems {
		text += fmt.Sprintf("%d %s %s: %s. %s $ %s\n", i+1, p.Level, p.Topic, p.Title, p.Text, p.Command)
	}
	if text == "" {
		text = "Nothing to do\n"
	}
	if len(list.NotifiedCases) > 0 {
		text += fmt.Sprint("notices sent: ", list.NotifiedCases)
	}
	return text
}

func wantInOrder(t *testing.T, text string, want ...string) {
	t.Helper()
	rest, found := text, false
	for _, w := range want {
		if _, rest, found = strings.Cut(rest, w); !found {
			t.Errorf("want %q of %q in\n%s", w, want, text)
			return
		}
	}
}

// check wants one entry with some words, or none without words. It then resets the facts.
func (f *Facts) check(t *testing.T, want ...string) {
	t.Helper()
	list := Of(*f)
	text := textOf(list)
	if entries := min(1, len(want)); len(list.Problems) != entries {
		t.Errorf("want %d entries, got\n%s", entries, text)
	}
	if strings.Contains(text, subscriber.String()) || strings.Contains(text, "hunter2") {
		t.Errorf("a subscriber or a secret shows in\n%s", text)
	}
	wantInOrder(t, text, want...)
	*f = finished()
}

func TestFlows(t *testing.T) {
	f := finished()
	f.check(t)
	noFlows := func() { f.Collector.Status, f.Collector.Senders = collector.Status{}, nil }
	silent := func() { f.Collector.Senders[0].Silent = true }
	refuse := func(from netip.Addr, isExport bool, packets uint64) {
		f.Collector.Refusals = []exporters.Refusal{{Address: from, Reason: exporters.NotConfigured, IsExport: isExport, Packets: packets, Last: now}}
	}
	misdirect := func(from netip.Addr, ago time.Duration) {
		f.Collector.Mistakes = []radius.Mistake{{Sender: from, Cause: radius.FlowExport, Last: now.Add(-ago)}}
	}

	noFlows()
	f.check(t, "setup flows", "(UDP 2055, 4739)")
	silent()
	f.check(t, "fault flows", "No flows arrive from edge")
	silent()
	f.Collector.Started = now
	f.check(t, "setup flows")

	silent()
	refuse(stranger, true, 3)
	f.check(t, "fault", "203.0.113.9 are refused", "No flows arrive from edge", "$ flowhound setup routers\n")
	refuse(subscriber, true, 1)
	f.check(t, "setup", "an address in collector.customers")
	refuse(stranger, false, 100)
	f.check(t)

	misdirect(bng, 0)
	f.check(t, "fault", "192.0.2.1 arrive at UDP 1813")
	misdirect(bng, 2*time.Minute) // before its last good packet
	f.check(t)
	misdirect(stranger, 0)
	f.check(t)
	noFlows()
	misdirect(subscriber, 0)
	f.check(t, "port for RADIUS")

	f.Collector.Refusals = []exporters.Refusal{{Address: bng, Reason: "unknown_version", Last: now}}
	f.check(t, "fault", "192.0.2.1 (unknown_version)")
	f.Collector.Senders[0].Held, f.Collector.Senders[0].Rate = 3, 0
	f.check(t, "fault", "edge", "without their template")
	f.Collector.Senders = append(f.Collector.Senders, exporters.Sender{Status: exporters.Status{Packets: 1, Held: 1}, Address: stranger})
	f.check(t)
}

func TestAccounting(t *testing.T) {
	f := finished()
	unheard := func() {
		f.Collector.LastRecord, f.Collector.Silence = time.Time{}, "no accounting"
		f.Collector.Senders[0].SubscriberCoverage = new(0.0)
	}
	unheard()
	f.check(t, "fault", "from 192.0.2.1", "UDP 1813")
	for cause, want := range map[radius.Cause]string{
		radius.OtherSecret: "wrong shared secret", radius.NotListed: "radius.from", radius.AccessRequests: "accounting server only",
		radius.Unreadable: "malformed", radius.NoName: "no User-Name", radius.NoAddress: "Framed-IP-Address",
	} {
		unheard()
		f.Collector.Mistakes = []radius.Mistake{{Sender: bng, Cause: cause}}
		f.check(t, "fault accounting", "192.0.2.1", want)
	}
	strange := []radius.Mistake{{Sender: subscriber, Cause: radius.Stranger}}
	f.Collector.Mistakes = strange
	f.check(t)
	unheard()
	f.Collector.Mistakes = strange
	f.check(t, "has another secret")

	misdirected := []exporters.Refusal{{Address: bng, IsAccounting: true, Last: now.Add(-time.Second)}}
	unheard()
	f.Collector.Refusals = misdirected
	f.check(t, "fault", "arrives at a port for flows", "UDP 1813")
	f.Collector.Refusals, f.Collector.LastRecordOf = misdirected, map[netip.Addr]time.Time{bng: now}
	f.check(t)
}

func TestSetup(t *testing.T) {
	f := finished()
	f.Collector.CustomerPrefixes, f.Settings.Sends, f.Tickets.Service.State = 0, false, api.ReportNotRunning
	f.check(t, "setup customers")
	f.Collector.NoCustomer, f.Collector.Senders[0].ProposedUplinks = 1, []uint32{512}
	f.check(t, "fault customers", "100 %")
	f.Collector.Senders[0].ProposedUplinks = []uint32{512}
	f.check(t, "edge [512]", "setup uplinks")
	f.Collector.Senders[0].Configured = false
	f.check(t, "1 sender", "setup routers")
	f.Web.IsOpen = true
	f.check(t, "setup login")
	f.Web.IsOpen, f.Demo = true, true
	f.check(t)
	f.Settings.HasOutputs = false
	f.check(t, "setup desk")
	f.Settings.Collector.Subscribers = collector.Subscribers{} // declined
	f.check(t)
	f.Settings = Settings{HasOutputs: true}
	f.check(t, "setup accounting")
}

func TestNotices(t *testing.T) {
	f := finished()
	f.Settings.Sends, f.Tickets.Service.State = false, api.ReportNotRunning
	f.check(t, "setup notices", "$ systemctl enable --now flowhound-report")
	f.Settings.Sends, f.Node = false, Node{StateDir: "/my state"}
	f.Tickets.Service = api.ReportService{State: api.ReportNotRunning, Outputs: []api.ReportOutput{{Name: "desk"}}}
	f.check(t, "fault", "$ flowhound report --state-dir '/my state'")
	f.Tickets.Service.State, f.Parts = api.ReportCannotPoll, []problem.Problem{{Level: problem.Fault, Topic: "notices", Text: "Paused."}}
	f.check(t, "Repair the notices. Paused.")
	f.Tickets.Service.Outputs = []api.ReportOutput{{Name: "siem"}, {Name: "desk", Pending: 92, Error: "status 410", Gone: true}}
	f.check(t, "92 events not delivered: status 410", "$ systemctl reload flowhound\n")
	f.Tickets.Service.Outputs = []api.ReportOutput{{Name: "desk", Refused: 2}}
	f.check(t, "refused 2 mails", "$ flowhound report status -c /etc/f.yaml")
	f.Tickets.Service.Stopped = now
	f.check(t, "decision", "hourly limit")
	f.TicketsErr = errors.New("state.json: unexpected EOF")
	f.check(t, "fault", "unexpected EOF")
}

func TestFeeds(t *testing.T) {
	f := finished()
	use := func(feed wire.Feed) {
		feed.Name = "fox"
		f.Feeds = []api.Feed{{Feed: feed, State: feed.State(now)}}
	}
	awaited := wire.Feed{Downloaded: true, Problem: "/fox: not downloaded yet"}
	use(awaited)
	f.check(t, "setup", "first download")
	use(awaited)
	f.Settings.Downloads = false
	f.check(t, "setup", "flowhound-feeds.timer")
	use(awaited)
	f.Parts = []problem.Problem{{Level: problem.Fault, Topic: "feeds", Text: "The feed fox gets status 401."}}
	f.check(t, "status 401")
	use(wire.Feed{Problem: "gone"})
	f.Files = []File{{Key: "collector.feeds.fox", Path: "/fox", Err: fs.ErrNotExist}}
	f.check(t, "/fox (collector.feeds.fox) cannot be read", "$ systemctl reload flowhound")
	use(wire.Feed{Role: wire.C2, Newest: now.AddDate(0, 0, -9)})
	f.check(t, "fault", "stale", "9 days ago")
	use(wire.Feed{Role: wire.Infected, Inbox: true})
	f.check(t)
	use(wire.Feed{Role: wire.Infected, Inbox: true})
	f.Feeds[0].Rows = &wire.Rows{BadFiles: 1, Unread: []wire.Unread{{File: "a.csv", Problem: "no header"}}}
	f.check(t, "decision", "a.csv", "no header")
}

func TestNode(t *testing.T) {
	f := finished()
	f.Disk, f.Collector.LogFailing = Disk{Free: 50 << 20, Size: 1 << 30}, 9
	f.check(t, "fault disk", "50 MiB")
	f.Disk = Disk{Free: 50 << 30, Size: 1 << 40}
	f.check(t)
	f.Web.Expires = now.AddDate(0, 0, -1)
	f.check(t, "fault", "expired on 2026-12-16", "setup console")
	f.Web.Expires = now.AddDate(0, 0, 3)
	f.check(t, "setup", "expires on")
	f.Files, f.Collector.TableProblem = []File{{Path: "/leases", Err: fs.ErrNotExist}}, "open /leases: gone"
	f.check(t, "fault files")
	f.Edits.Err = errors.New(`f.yaml:3:1: unknown key "exmpt", "hunter2" or smtp://a:hunter2@b for 100.64.0.7` + "\n3 | hunter2")
	f.check(t, "fault config", `f.yaml:3:1: unknown key "exmpt"`)
	f.Detector.Epoch.Seconds, f.Detector.Lag = map[string]float64{"rank": 200, "group": 200}, 5000
	f.check(t, "fault analysis", "falling behind")
	f.Detector, f.Spool = nil, &log.SpoolStatus{Reason: "refused", LagSeconds: 900}
	f.check(t, "fault log", "unreachable: refused")
	f.Collector, f.Detector.Collectors = nil, []api.Collector{{Name: "pop", LeftOut: true}}
	f.check(t, "fault", "collector pop")
	f.Collector, f.Detector, f.NotReady = nil, nil, errors.New("log: starting")
	f.check(t, "not ready", "starting")
}

func TestOrderOfLevels(t *testing.T) {
	f := finished()
	f.Edits.Reload = []string{"collector.customers"}
	f.Parts = []problem.Problem{{Level: problem.Decision}, {Level: problem.Fault}}
	wantInOrder(t, textOf(Of(f)), "1 fault", "2 setup", "3 decision")
}

func TestSettingsThatHideTraffic(t *testing.T) {
	f := finished()
	uplinks := func(spoofed uint64, listed ...uint32) {
		s := &f.Collector.Senders[0]
		s.Uplinks, s.SeenUplinks, s.Spoofed = listed, []uint32{512}, spoofed
	}
	uplinks(0, 511)
	f.check(t, "[511], but traffic from the Internet enters on [512]")
	uplinks(500, 7, 512)
	f.check(t, "fault", "50 % of its flows", "[7]")
	uplinks(5, 512, 513) // a standby link
	f.check(t)

	f.Settings.Collector.Ignore = f.Settings.Collector.Customers
	f.check(t, "fault", "collector.ignore covers all")
	f.Settings.Collector.Ignore = []config.Prefix{{Prefix: netip.MustParsePrefix("100.64.0.0/24")}}
	f.check(t)
}

func TestTakenPortExplainsSilence(t *testing.T) {
	f := finished()
	f.NotReady = errors.New("collector.listen: address already in use")
	f.Collector.SocketErr = f.NotReady
	f.Collector.Senders[0].Silent = true
	f.check(t, "Free the port", "perhaps for this reason", "$ systemctl restart flowhound")
}
