package collector

import (
	"net"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/input/kafka"
	"github.com/flowhound/flowhound/collector/input/tcp"
	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/collector/probe"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/collector/repeat"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/collector/visit"
)

// metrics reads the collector's counts when it is scraped; nothing on the path
// of a datagram touches Prometheus.
type metrics struct {
	c         *Collector
	families  []family
	published prometheus.Histogram // how long flushes take
}

// family is one metric. read calls set for each of its series, with the value of
// the label where it has one.
type family struct {
	desc *prometheus.Desc
	kind prometheus.ValueType
	read func(r *reading, set setter)
}

type setter func(value float64, label ...string)

// reading is what one scrape reads.
type reading struct {
	workers   []workerCounts
	tables    []contact.Counts
	decoders  []decode.Stats
	ports     map[string][]udp.SocketStats
	exporters map[string][]decode.Exporter // by configured name
	sessions  tcp.Stats
	kafka     kafka.Stats
	publish   publish.Stats
	status    Status
	probes    probe.Counts
	visits    visit.Counts
	contacts  uint64 // taken from the tables, one for each pair of hosts
	merged    uint64 // flushes that the tables kept
	waiting   int    // contacts, in flushes and in tables

	ambiguous          uint64 // records in contacts that two holders fit
	holders            holderCounts
	radius             radius.Counts
	leases, portBlocks int
	leasesRefused      uint64

	repeatDrops        [repeat.Reasons]uint64
	templateFileErrors [len(templateFileOps)]uint64
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(ch chan<- *prometheus.Desc) {
	for _, f := range m.families {
		ch <- f.desc
	}
	m.published.Describe(ch)
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	m.published.Collect(ch)
	r := m.c.read()
	for _, f := range m.families {
		f.read(r, func(value float64, label ...string) {
			ch <- prometheus.MustNewConstMetric(f.desc, f.kind, value, label...)
		})
	}
}

// read reads all counts. Those of inputs and workers are zero before they run.
func (c *Collector) read() *reading {
	r := &reading{status: c.Status(), probes: c.probeCounts(), exporters: c.exportersByName()}
	_, r.publish = c.publisher.State()
	r.waiting = r.publish.QueuedContacts
	c.flusher.mu.Lock()
	r.contacts, r.merged = c.flusher.contacts, c.flusher.merged
	r.visits = c.flusher.visitCounts
	r.ambiguous = c.flusher.ambiguous
	c.flusher.mu.Unlock()
	if !c.running.Load() {
		return r
	}
	for _, w := range c.flusher.workers {
		r.workers = append(r.workers, w.read())
		r.tables = append(r.tables, w.tables.Counts())
		if c.publisher.Busy() { // else the next flush takes them at its time
			r.waiting += w.tables.Counts().Contacts
		}
		r.decoders = append(r.decoders, w.decoder.Stats())
	}
	r.repeatDrops = c.repeater.Drops()
	r.ports = socketsByPort(c.sockets.Stats())
	if c.sessions != nil {
		r.sessions = c.sessions.Stats()
	}
	if c.kafka != nil {
		r.kafka = c.kafka.Stats()
	}
	r.holders = c.holders.read()
	r.leases, r.portBlocks, r.leasesRefused = c.holders.Size(), c.holders.Len(), c.holders.Refused()
	if c.holders.radius != nil {
		r.radius = c.holders.radius.Counts()
	}
	r.templateFileErrors = c.templates.failures()
	return r
}

func socketsByPort(sockets []udp.SocketStats) map[string][]udp.SocketStats {
	ports := map[string][]udp.SocketStats{}
	for _, s := range sockets {
		_, port, err := net.SplitHostPort(s.Address)
		if err != nil {
			port = "other"
		}
		ports[port] = append(ports[port], s)
	}
	return ports
}

// exportersByName returns what the decoders know about the exporters of each
// configured name. While none is configured, all have one name.
func (c *Collector) exportersByName() map[string][]decode.Exporter {
	list, names := c.exporters.List(), map[string][]decode.Exporter{}
	if list.Open() {
		names[exporters.Unnamed] = nil
	}
	for _, n := range list.Names() {
		names[n] = nil
	}
	for _, e := range known(c.workers()) {
		if list.Admits(e.Address) { // not since a reload, perhaps
			n := list.Name(e.Address)
			names[n] = append(names[n], e)
		}
	}
	return names
}
