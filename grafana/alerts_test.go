package grafana_test

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// Alerts fire on what running appliances tell of their faults, and on nothing
// that healthy ones tell, from their first minute on and after a restart. When the
// faults are mended, every alert ends.
func TestAlerts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several appliances, about a minute")
	}
	peer.Need(t, "promtool")
	n := startNetwork(t)
	n.begin()
	n.botnets()
	n.good.restart(t)
	n.faults()
	n.outage()
	n.recovery()
	n.check()
}

// Prefixes that miss the subscribers raise an alert, and the right ones do not.
func TestRecordsWithoutCustomer(t *testing.T) {
	if testing.Short() {
		t.Skip("runs two appliances, about 10 s")
	}
	peer.Need(t, "promtool")
	const config = "slice: 1s\nwindow: 10m\ncollector: {listen: [LISTEN], flush: 200ms, grace: 0s, customers: [%s]}\n"
	s := newScrapes(t, map[string]*appliance{
		"right": startAppliance(t, "run", fmt.Sprintf(config, "10.0.0.0/16")),
		"wrong": startAppliance(t, "run", fmt.Sprintf(config, "10.1.0.0/16")),
	})
	for _, a := range s.targets {
		a.await(t, "flowhound_collector_customer_prefixes", 0)
	}
	s.take(10)
	for _, a := range s.targets {
		newRouter(t, "127.0.0.1", a).export(clients(200))
		a.await(t, "flowhound_detector_hosts", 0)
	}
	s.take(1)
	s.goOn(70)
	s.want(`group by (instance) (ALERTS{alertname="FlowHoundRecordsWithoutCustomer", alertstate="firing"})`, 1, `instance="wrong"`)
	s.check()
}

// A router that exports no TCP flags raises an alert, and one that exports them does not.
func TestPoorExport(t *testing.T) {
	if testing.Short() {
		t.Skip("runs two appliances, about 10 s")
	}
	peer.Need(t, "promtool")
	const config = "slice: 1s\nwindow: 10m\ncollector: {listen: [LISTEN], flush: 200ms, grace: 0s, customers: [10.0.0.0/16]}\n"
	good := startAppliance(t, "run", config)
	poor := startAppliance(t, "run", config)
	s := newScrapes(t, map[string]*appliance{"good": good, "poor": poor})
	newRouter(t, "127.0.0.1", good).export(clients(200))
	good.await(t, "flowhound_detector_hosts", 0)

	withoutFlags := clients(200)
	for i := range withoutFlags {
		withoutFlags[i].TCPFlags = 0
	}
	r := newRouter(t, "127.0.0.1", poor)
	poor.wait(t, "a weakness", func(sum func(string) float64) bool {
		r.export(withoutFlags)
		return sum("flowhound_collector_exporter_weakness") > 0
	})
	s.take(1)
	s.goOn(20)
	s.want(`group by (instance, kind) (ALERTS{alertname="FlowHoundPoorExport", alertstate="firing"})`, 1, `instance="poor", kind="no_tcp_flags"`)
	s.check()
}

// A router clock that is two days ahead raises an alert. One that is an hour ahead is corrected.
func TestNoticesHeld(t *testing.T) {
	if testing.Short() {
		t.Skip("runs two appliances, about 10 s")
	}
	peer.Need(t, "promtool")
	const config = "slice: 1s\nwindow: 10m\ncollector: {listen: [LISTEN], flush: 200ms, grace: 0s, customers: [10.0.0.0/16]}\n"
	ahead := map[string]time.Duration{"corrected": time.Hour, "held": 48 * time.Hour}
	s := newScrapes(t, map[string]*appliance{
		"corrected": startAppliance(t, "run", config),
		"held":      startAppliance(t, "run", config),
	})
	for _, a := range s.targets {
		a.await(t, "flowhound_collector_customer_prefixes", 0)
	}
	s.take(10)
	for instance, a := range s.targets {
		r := newRouter(t, "127.0.0.1", a)
		r.ahead = ahead[instance]
		a.wait(t, "records with a measured clock", func(sum func(string) float64) bool {
			r.export(clients(200))
			queued := sum(`flowhound_collector_exporter_untrusted_times_total{exporter="unnamed",reason="queued"}`)
			return sum("flowhound_collector_exporter_records_total") > 2*queued
		})
	}
	s.take(1)
	s.goOn(30)
	s.want(`group by (instance) (ALERTS{alertname="FlowHoundNoticesHeld", reason="too_far", alertstate="firing"})`, 1, `instance="held"`)
	s.check()
}

// A C2 feed whose newest entry is old raises an alert, and a living one does not.
func TestFeedStale(t *testing.T) {
	if testing.Short() {
		t.Skip("runs an appliance, about 5 s")
	}
	peer.Need(t, "promtool")
	dir := t.TempDir()
	for name, text := range map[string]string{"frozen": "ip,first_seen\n192.0.2.1,2022-01-01\n", "living": "192.0.2.2\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const config = "slice: 1s\nwindow: 10m\ncollector: {listen: [LISTEN], feeds: {frozen: {path: %[1]s/frozen, role: c2}, living: {path: %[1]s/living, role: c2}}}\n"
	a := startAppliance(t, "run", fmt.Sprintf(config, dir))
	s := newScrapes(t, map[string]*appliance{"box": a})
	a.await(t, "flowhound_detector_feed_state", 0)
	s.take(1)
	s.goOn(130)
	s.want(`group by (feed) (ALERTS{alertname="FlowHoundFeedStale", alertstate="firing"})`, 1, `feed="frozen"`)
	s.check()
}

// The alert names the file, and says why it was not read.
func TestReportUnread(t *testing.T) {
	peer.Need(t, "promtool")
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "failed.csv"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	const config = "slice: 1s\nwindow: 10m\ncollector: {listen: [LISTEN], flush: 200ms, feeds: {inbox: {path: %s, role: infected}}}\n"
	a := startAppliance(t, "run", fmt.Sprintf(config, dir))
	s := newScrapes(t, map[string]*appliance{"box": a})
	a.await(t, "flowhound_detector_feed_bad_file_info", 0)
	s.take(1)
	s.goOn(5)
	s.want(`group by (file, problem) (ALERTS{alertname="FlowHoundReportUnread", alertstate="firing"})`, 1, `file="failed.csv", problem="an empty file"`)
	s.check()
}

// network is three appliances on one log: good is a whole one, pop collects for
// it, and bad has whatever can go wrong within seconds.
type network struct {
	*scrapes
	log                       string // URL
	good, pop, bad            *appliance
	lab, edge, core, stranger *router // lab exports to good, edge to pop, the others to bad
	clients                   []flow.Record
}

const (
	badConfig = `
slice: 1s
window: 10m
collector: {name: bad, listen: [LISTEN], workers: 1, flush: 200ms, grace: 0s, receive_buffer: 20000, queue: 1000, exporters: [{name: core, from: [127.0.0.1]}, {name: spare, from: [127.0.0.2]}, {name: large, from: [127.0.0.4], new_contacts: 1}]}
detector: {patience: 2s, snapshot_slices: 1, max_out_degree: 50, max_suspects: 10}
log: {url: %q}
`
	healedConfig = `
slice: 1s
window: 10m
collector: {name: bad, listen: [LISTEN], flush: 200ms, grace: 0s, exporters: [{name: core, from: [127.0.0.1]}]}
detector: {patience: 2s}
log: {url: %q}
`
	popConfig = `
slice: 1s
window: 10m
collector: {name: pop, listen: [LISTEN], flush: 200ms, grace: 0s}
log: {url: %q}
`
)

func startNetwork(t *testing.T) *network {
	t.Helper()
	n := &network{clients: clients(2000)}
	n.good, n.pop, n.log = startPair(t, "patience: 2s")
	n.bad = startAppliance(t, "run", fmt.Sprintf(badConfig, n.log))
	n.good.admit(t, n.bad, identity.ID{Role: identity.Detector, Name: "bad"})
	n.lab, n.edge = newRouter(t, "127.0.0.1", n.good), newRouter(t, "127.0.0.1", n.pop)
	n.core, n.stranger = newRouter(t, "127.0.0.1", n.bad), newRouter(t, "127.0.0.3", n.bad)
	n.scrapes = newScrapes(t, map[string]*appliance{"good": n.good, "pop": n.pop, "bad": n.bad})
	return n
}

// begin has nothing but a start: the first slice ends after minutes.
func (n *network) begin() {
	n.take(1)
	n.pass(8)
	for instance := range n.targets {
		n.alerted(instance)
	}
}

// botnets brings two botnets that are there from the first flow on, then a smaller one
// beside them. Each has an alert of its own.
func (n *network) botnets() {
	alert := func(hosts int) {
		n.want(fmt.Sprintf(`group(flowhound_detector_case_alarm_hosts{instance="good"} == %d
			and on (instance, case) count_over_time(ALERTS{alertname="FlowHoundNewBotnet", alertstate="firing"}[1d]))`, hosts), 1, "")
	}
	n.edge.export(n.clients[:200])
	n.lab.export(clients(10_000))
	n.lab.appear(peers(0, 300, 7999, 700), 300)
	n.lab.appear(peers(1, 200, 7999, 700), 200)
	n.good.await(n.t, "flowhound_detector_case_alarm_hosts", 499)
	n.take(8)
	alert(300)
	alert(200)
	n.minutes(20, func() { n.edge.export(n.clients[:200]) })
	n.alerted("good")
	n.alerted("pop")
	n.alerted("bad", "AlarmBudgetExceeded", "GraphCapped", "ExporterSilent")

	n.lab.appear(peers(2, 150, 7999, 700), 150)
	n.good.await(n.t, "flowhound_detector_case_alarm_hosts", 649)
	n.take(8)
	alert(150)
}

// faults stops the collector at the POP. At bad the snapshots' directory is
// gone, a router goes beyond its limit, another one loses packets and sends nonsense,
// and a stranger fills the receive buffer.
func (n *network) faults() {
	n.pop.stop()
	if err := os.RemoveAll(filepath.Join(n.bad.dir, "snapshots")); err != nil {
		n.t.Fatal(err)
	}
	for _, a := range []*appliance{n.good, n.bad} {
		a.await(n.t, `flowhound_detector_collectors{state="left_out"}`, 0)
	}
	large := newRouter(n.t, "127.0.0.4", n.bad)
	n.bad.wait(n.t, "records beyond a router's limit", func(sum func(string) float64) bool {
		large.export(n.clients[:20])
		return sum(`flowhound_collector_records_filtered_total{reason="new_contacts"}`) > 0
	})
	n.core.lossy = true
	n.minutes(35, func() {
		n.core.send([]byte("\x00\x4d is no version of NetFlow"))
		n.bad.signal(n.t, syscall.SIGSTOP)
		for range 100 {
			n.stranger.send(make([]byte, 1400))
		}
		n.bad.signal(n.t, syscall.SIGCONT)
	})
	n.alerted("good", "CollectorLeftOut")
	n.alerted("pop", "Down")
	n.alerted("bad", "AlarmBudgetExceeded", "GraphCapped", "ExporterSilent", "CollectorLeftOut",
		"SnapshotFails", "ExportLost", "DecodeDrops", "KernelDrops", "UnknownExporter", "ExporterLimited")
}

// outage takes the log away, and then all traffic.
func (n *network) outage() {
	n.good.stop()
	n.pop.restart(n.t)
	n.core.lossy = false
	n.bad.wait(n.t, "contacts to be dropped", func(sum func(string) float64) bool {
		n.core.export(n.clients) // it takes three flushes, and what comes between two of them merges
		return sum("flowhound_collector_dropped_contacts_total") > 0
	})
	n.bad.await(n.t, "flowhound_collector_log_failing_seconds", 0)
	n.take(1)
	n.bad.signal(n.t, syscall.SIGKILL) // its stop would wait for the log
	n.pass(45)                         // 10 until the last ranking is old, and 30 more
	n.alerted("good", "CollectorLeftOut", "Down")
	n.alerted("pop", "Down", "SpoolStuck", "ExporterSilent")
	n.alerted("bad", "AlarmBudgetExceeded", "GraphCapped", "ExporterSilent", "CollectorLeftOut",
		"SnapshotFails", "ExportLost", "DecodeDrops", "KernelDrops", "UnknownExporter", "ExporterLimited",
		"ContactsDropped", "LogNotAnswering", "RankingStale")
}

// recovery brings everything back, and every alert ends. On the way the POP learns that
// it was alone for longer than its spool keeps, and its certificate has to be renewed.
func (n *network) recovery() {
	n.edge.export(n.clients)
	n.pop.await(n.t, "flowhound_log_spool_lag_seconds", 0)
	n.take(1)
	n.pop.stop()
	n.pop.expire(n.t)
	pop := identity.ID{Role: identity.Collector, Name: "pop"}
	n.good.invite(n.t, n.pop, pop, 10*24*time.Hour)
	n.good.restart(n.t)
	n.pop.restart(n.t)
	n.pop.await(n.t, "flowhound_log_spool_lost_flushes_total", 0)
	n.take(1)
	n.pass(11)
	n.alerted("pop", "Down", "SpoolStuck", "ExporterSilent", "SpoolLost", "CertificateExpires")

	n.good.invite(n.t, n.pop, pop, identity.Life)
	n.bad.configure(n.t, fmt.Sprintf(healedConfig, n.log))
	n.bad.restart(n.t)
	for _, a := range []*appliance{n.good, n.bad} {
		a.wait(n.t, "all collectors to be back", func(sum func(string) float64) bool {
			hasCaughtUp := sum("flowhound_detector_epochs_total") > 0 && sum("flowhound_detector_log_lag_messages") == 0
			return hasCaughtUp && sum(`flowhound_detector_collectors{state="left_out"}`) == 0
		})
	}
	n.minutes(11, func() { n.edge.export(n.clients[:200]) })
	n.goOn(130)
	n.want(`ALERTS{alertstate="firing", alertname!="FlowHoundNewBotnet"}`, 0) // nobody judged the cases
}

// minutes lets minutes pass in which two routers export, and each runs. A slice
// has ten of them.
func (n *network) minutes(count int, each func()) {
	n.t.Helper()
	for i := range count {
		if i%10 == 0 {
			n.good.await(n.t, "flowhound_detector_epochs_total", n.good.metrics()["flowhound_detector_epochs_total"])
		}
		n.lab.export(n.clients[:200])
		n.core.export(n.clients[:200])
		each()
		n.take(1)
	}
}
