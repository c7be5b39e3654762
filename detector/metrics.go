package detector

import (
	"bytes"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/exchange"
)

// metrics shows a detector to Prometheus. Everything is computed when it is
// scraped, from the published status and epoch, so that one scrape never mixes
// two epochs.
type metrics struct {
	d                      *Detector
	scored, partners, bots topK
}

var descs []*prometheus.Desc // all that desc declared

// desc declares a metric of this component.
func desc(name, help string, labels ...string) *prometheus.Desc {
	descs = append(descs, prometheus.NewDesc("flowhound_detector_"+name, help, labels, nil))
	return descs[len(descs)-1]
}

// Metrics of the state.
var (
	descLag           = desc("log_lag_messages", "Messages in the contact log that the detector has not read yet.")
	descSkipped       = desc("log_skipped_messages_total", "Contact log messages that the detector skipped, by reason: missing (deleted before they were read), cut (part of an incomplete flush), unreadable, or other_keys (from a collector with another key file).", "reason")
	descDrops         = desc("contact_drops_total", "Contacts, or single directions of contacts, that were not added to the graph, by reason.", "reason")
	descCollectors    = desc("collectors", "Collectors, by state. The detector waits for live collectors before it closes a slice. It does not wait for left_out collectors until they catch up.", "state")
	descRecoveries    = desc("cases_recoveries_total", "Times that the cases were restored from the detector's local copy because the contact log had lost their newest checkpoint.")
	descIncomplete    = desc("window_incomplete", "Set to 1 if the window lacks data because the contact log no longer had it or the graph was full, otherwise 0.")
	descLimited       = desc("window_limited", "Set to 1 if the window lacks links that were evicted or refused because the graph was full, otherwise 0.")
	descWindow        = desc("window_seconds", "Configured length of the window.")
	descWindowHeld    = desc("window_held_seconds", "Time span of the traffic in the graph. It is shorter than the window after the first start, and while the oldest slices are evicted.")
	descWindowVisits  = desc("window_visits_seconds", "Deprecated: use flowhound_detector_window_held_seconds, which has the same value.")
	descHosts         = desc("hosts", "Hosts with at least one link in the window.")
	descLinks         = desc("links", "Directed links in the window.")
	descGraphBytes    = desc("graph_bytes", "Memory used to store the graph.")
	descSnapshotFails = desc("snapshot_errors_total", "Snapshots and shard checkpoints that could not be written.")
	descEventErrors   = desc("event_errors_total", "Failed writes of the events file or of the checkpoint of the cases.")
	descRefused       = desc("exchange_refused_total", "Messages from other detectors that were refused, by reason.", "reason")
	descStrange       = desc("greetings_refused_total", "Heartbeats refused from detectors that cannot join this ring, because their name is in use or they are incompatible.")
	descReaders       = desc("readers_refused_total", "API requests for all scores or all links that were refused because too many were already running.")
)

// Metrics of the last epoch.
var (
	descEpochs     = desc("epochs_total", "Epochs completed.")
	descEpochTime  = desc("epoch_timestamp_seconds", "Unix time at which the slice of the last epoch ended.")
	descEpochTook  = desc("epoch_duration_seconds", "Duration of the last epoch, by stage.", "stage")
	descMembers    = desc("members", "Detector nodes that took part in the last epoch.")
	descShards     = desc("shards", "Shards of the host graph that this detector owned in the last epoch, out of 256.")
	descSupersteps = desc("supersteps", "PageRank iterations (supersteps) of the last epoch, by weighting. The value for seeds is 0 until a host is queried.", "weight")
	descOneSided   = desc("one_sided_links", "Links left out of the last epoch because only one of the two hosts' detectors had them.")
	descSeeds      = desc("seeds", "Hosts of threat feeds (feed matches) in the window of the last epoch.")
	descSuspects   = desc("suspects", "Suspects (members of cases) in the last epoch.")
	descLeftOut    = desc("suspects_left_out", "Suspects left out of the last epoch because detector.max_suspects was reached.")
	descOpenCases  = desc("open_cases", "Open cases, which wait for triage. A case is a group of hosts that are densely connected, beacon at the same interval, or share a finding.")
	descCaseHosts  = desc("case_hosts", "Hosts in each open case. At most 100 cases are exported, chosen by highest confidence and then by newest.", "case", "kind")
	descCustomers  = desc("case_customers", "Customers in each open case that are not dismissed, for the same cases as case_hosts. Absent unless collector.customers is set.", "case", "kind")
	descCaseGain   = desc("case_gain", "Significance (gain) of each open case, for the same cases as case_hosts. A higher value is less likely to arise by chance. It is 0 for a case based on findings.", "case", "kind")
	descCaseInfo   = desc("case_info", "Confidence (level) and title (says) of each open case, for the same cases as case_hosts. The value is always 1.", "case", "kind", "level", "says")
	descCaseSign   = desc("case_sign", "Indicators for and against a botnet, for the same cases as case_hosts except those that are probably harmless. The value is always 1. Match on id, because the wording of sign can change.", "case", "speaks", "sign", "id")
	descCaseAlarm  = desc("case_alarm_hosts", "Hosts in each case that raises an alert, by severity. Dismissed customers and the target of a flood or c2 case are not counted. The value is 0 once the case has a verdict, or while it has the other severity.", "case", "severity")
	descConfirmed  = desc("confirmed_hosts", "Hosts in each case with the verdict botnet. The series ends when the case has been gone for a day.", "case")
	descExpiring   = desc("confirmed_expiring", "Set to 1 for a confirmed case if the confirmation of a server expires within 3 days while bots remain, otherwise 0.", "case")
	descJoined     = desc("confirmed_new_hosts", "Hosts that joined a confirmed botnet after the verdict and within the last 24 hours. The value is 0 once the case has another verdict.", "case")
	descClusters   = desc("clusters", "Groups found in the last epoch, including benign and triaged ones. Kept for the dashboard of release 0.1.0.")
	descLargest    = desc("largest_cluster_hosts", "Hosts in the largest open case whose confidence is above probably harmless. Kept for the alert rules of release 0.1.0.")
	descListed     = desc("listed_hosts", "Deprecated: use flowhound_detector_infected_hosts and flowhound_detector_watch_list_hosts. It counts the hosts on these two lists, not the hosts in threat feeds.", "list")
	descInfected   = desc("infected_hosts", "Hosts on the infected list.")
	descWatchList  = desc("watch_list_hosts", "Hosts on the watch list.")
	descFindings   = desc("finding_hosts", "Hosts on each list, by kind of finding. A host with several kinds of finding is counted once for each.", "list", "kind")
	descBotScore   = desc("bot_score", "Bot score (50 to 100) of the top hosts on the infected list, by pseudonym. The key detector.top_k sets how many.", "host")
	descTopScore   = desc("suspect_score", "Deprecated: use flowhound_detector_bot_score or flowhound_detector_case_gain. It is the significance (gain) of the top suspects' groups, by pseudonym, and not their bot score.", "host")
	descPartners   = desc("suspect_partners", "Number of peers that a suspect has within its case, by pseudonym. Exported for the suspects with the most peers in the cases that raise an alert.", "host", "case")
)

func newMetrics(d *Detector) *metrics {
	return &metrics{d: d, scored: topK{k: d.cfg.TopK}, partners: topK{k: d.cfg.TopK}, bots: topK{k: d.cfg.TopK}}
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(out chan<- *prometheus.Desc) {
	for _, d := range descs {
		out <- d
	}
}

// emitter sends constant metrics.
type emitter chan<- prometheus.Metric

func (out emitter) gauge(d *prometheus.Desc, v float64, labels ...string) {
	out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
}

func (out emitter) counter(d *prometheus.Desc, v uint64, labels ...string) {
	out <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, float64(v), labels...)
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	out, s := emitter(ch), m.d.status.Load()
	m.collectState(out, s)
	e := m.d.newest.Load()
	if e == nil {
		e = &published{Epoch: &epoch.Epoch{}}
	}
	m.collectEpoch(out, e)
	known := m.d.Cases()
	collectCases(out, known)
	collectConfirmed(out, known)
	if s.Following && s.At >= s.Start.at { // before that the newest verdicts may be missing
		collectAlarms(out, known)
	}
	m.collectScores(out, e.Epoch, m.d.Scores())
	collectFeeds(out, m.d.Feeds().Feeds)
	collectScoreboard(out, &m.d.Cases().Roster)
	for _, s := range m.scored.choose(e.Epoch, e.Suspects) {
		out.gauge(descTopScore, s.Gain, s.Pseudonym)
	}
	for _, s := range m.partners.choose(e.Epoch, called(e.Epoch, known)) {
		out.gauge(descPartners, float64(s.Partners), s.Pseudonym, strconv.FormatUint(uint64(s.Case), 10))
	}
}

func (m *metrics) collectState(out emitter, s *status) {
	out.gauge(descLag, float64(s.lag()))
	out.counter(descSkipped, s.Ingest.Missing, "missing")
	out.counter(descSkipped, s.Ingest.Cut, "cut")
	out.counter(descSkipped, s.Ingest.Unreadable, "unreadable")
	out.counter(descSkipped, s.Ingest.OtherKeys, "other_keys")
	out.counter(descDrops, s.Ingest.Unheld, "waiting")
	out.counter(descDrops, s.Graph.Probes, "probe")
	for r := range graph.Reasons {
		out.counter(descDrops, s.Graph.Drops[r], r.String())
	}
	leftOut := 0
	for _, c := range s.Collectors {
		if c.LeftOut {
			leftOut++
		}
	}
	out.gauge(descCollectors, float64(len(s.Collectors)-leftOut), "live")
	out.gauge(descCollectors, float64(leftOut), "left_out")
	incomplete := 0.0
	if s.WindowIncomplete {
		incomplete = 1
	}
	out.gauge(descIncomplete, incomplete)
	limited := 0.0
	if s.WindowLimited {
		limited = 1
	}
	out.gauge(descLimited, limited)
	out.gauge(descWindow, m.d.cfg.Window.Seconds())
	out.gauge(descWindowHeld, s.WindowHeld.Seconds())
	out.gauge(descWindowVisits, s.WindowVisits.Seconds())
	out.gauge(descHosts, float64(s.Graph.Hosts))
	out.gauge(descLinks, float64(s.Graph.Links))
	out.gauge(descGraphBytes, float64(s.Graph.Bytes))
	out.counter(descSnapshotFails, m.d.state.Failures.Load())
	out.counter(descRecoveries, m.d.history.recoveries.Load())
	out.counter(descEventErrors, m.d.writeErrors.Load())
	out.counter(descReaders, m.d.api.Refused())
	out.counter(descStrange, m.d.members.strange.Load())
	refused := m.d.members.exchange.Refused()
	for r := range exchange.Refusals {
		out.counter(descRefused, refused[r], r.String())
	}
}

// collectEpoch shows an epoch; number 0 stands for none yet.
func (m *metrics) collectEpoch(out emitter, e *published) {
	end := 0.0
	if e.number > 0 {
		// It ended before it was published, even if the clock was set back since.
		at := m.d.deps.Now().Add(-time.Since(e.at))
		end = float64(min(e.End(e.Slice).UnixMilli(), at.UnixMilli())) / 1000
	}
	out.counter(descEpochs, e.number)
	out.gauge(descEpochTime, end)
	for _, stage := range epoch.Stages {
		out.gauge(descEpochTook, e.Took[stage].Seconds(), stage)
	}
	out.gauge(descMembers, float64(len(e.Ring.Members)))
	out.gauge(descShards, float64(bytes.Count(e.Ring.Owners, []byte{byte(e.Ring.Self)})))
	out.gauge(descSupersteps, float64(e.Ranks.Supersteps), "uniform")
	out.gauge(descSupersteps, float64(e.SeededSupersteps()), "seeds")
	out.gauge(descOneSided, float64(e.OneSided))
	out.gauge(descSeeds, float64(len(e.Bots)))
	out.gauge(descSuspects, float64(len(e.Suspects)))
	out.gauge(descClusters, float64(len(e.Groups)))
	out.gauge(descLeftOut, float64(e.LeftOut))
}

// maxCaseSeries bounds the cases that become series.
const maxCaseSeries = 100

// collectCases shows the open cases. Where there are too many the least suspect ones are
// left out, then the older ones, for alerts are about the new ones.
func collectCases(out emitter, c *cases.Cases) {
	out.gauge(descOpenCases, float64(c.CountOpen()))
	type judged struct {
		*cases.Case
		finding.Judgement
	}
	var open []judged
	for i := range slices.Backward(c.All()) {
		if x := &c.All()[i]; x.Open() {
			open = append(open, judged{x, x.Judge()})
		}
	}
	slices.SortStableFunc(open, func(a, b judged) int { return a.Compare(&b.Judgement) })
	largest := 0
	for _, x := range open {
		if x.Level != finding.Harmless {
			largest = max(largest, x.Hosts)
		}
	}
	out.gauge(descLargest, float64(largest))
	for _, x := range open[:min(maxCaseSeries, len(open))] {
		number := numberOf(x.Case)
		out.gauge(descCaseHosts, float64(x.Hosts), number, x.Kind)
		if n := x.Case.Customers; n != nil {
			out.gauge(descCustomers, float64(*n-x.Case.Dismissed), number, x.Kind)
		}
		out.gauge(descCaseGain, x.Gain, number, x.Kind)
		if x.Surest == "" {
			continue // an earlier release saw it last, and knew no signs: it would be news
		}
		out.gauge(descCaseInfo, 1, number, x.Kind, string(x.Level), x.Always)
		if x.Level == finding.Harmless {
			continue
		}
		for _, s := range x.Signs {
			out.gauge(descCaseSign, 1, number, speaks[s.For], s.Always, s.ID)
		}
	}
}

var speaks = map[bool]string{true: "for", false: "against"}

// collectConfirmed shows the botnets that a person confirmed. One that is none any more has
// 0 new hosts, for the alert rule believes what was said last while nothing is said.
func collectConfirmed(out emitter, c *cases.Cases) {
	shown := 0
	for i := range slices.Backward(c.All()) {
		if x := &c.All()[i]; c.Confirmed(x) && shown < maxCaseSeries {
			out.gauge(descConfirmed, float64(x.Hosts), numberOf(x))
			out.gauge(descJoined, float64(c.JoinedConfirmed(x)), numberOf(x))
			shown++
		} else if !c.Confirmed(x) && c.WasConfirmed(x) {
			out.gauge(descJoined, 0, numberOf(x))
		}
		if x := &c.All()[i]; x.Lapse > c.At { // afterwards the case itself alerts
			out.gauge(descExpiring, 1, numberOf(x))
		} else if c.Confirmed(x) && shown < maxCaseSeries {
			out.gauge(descExpiring, 0, numberOf(x))
		}
	}
}

// severities are those of alerts, by the level of a case.
var severities = map[finding.Level]string{finding.Likely: "critical", finding.Maybe: "warning", finding.Unclear: "warning"}

// collectAlarms shows to which cases a person is called: all likely botnets, and of the
// others the surest, then the oldest, so that a flood of new ones ends no alert. A case that
// was judged says 0, for the alert rules believe what was said last while nothing is said.
func collectAlarms(out emitter, c *cases.Cases) {
	calls := map[finding.Level][]*cases.Case{}
	for i := range c.All() {
		x := &c.All()[i]
		if level, ok := c.Calls(x); ok {
			calls[level] = append(calls[level], x)
		}
	}
	shown := 0
	for _, level := range finding.Levels {
		for _, x := range calls[level] {
			hosts := map[string]float64{}
			if level != finding.Likely {
				shown++
			}
			if shown <= maxCaseSeries {
				hosts[severities[level]] = float64(max(1, x.Alerted()-x.Dismissed))
			}
			for _, severity := range []string{"critical", "warning"} {
				out.gauge(descCaseAlarm, hosts[severity], numberOf(x), severity)
			}
		}
	}
}

func numberOf(x *cases.Case) string { return strconv.FormatUint(uint64(x.Number), 10) }
