package collector

import (
	"net/netip"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/filter"
	"github.com/flowhound/flowhound/collector/input/kafka"
	"github.com/flowhound/flowhound/collector/input/tcp"
	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/collector/probe"
	"github.com/flowhound/flowhound/collector/repeat"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/collector/visit"
)

const counter, gauge = prometheus.CounterValue, prometheus.GaugeValue

func newMetrics(c *Collector) *metrics {
	m := &metrics{c: c, published: prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    name("publish_duration_seconds"),
		Help:    "Time to write a flush to the contact log, from its first batch to its commit.",
		Buckets: prometheus.ExponentialBuckets(0.001, 4, 8),
	})}
	m.inputs()
	m.decoding()
	m.records()
	m.subscribers()
	m.probes()
	m.contacts()
	m.perExporter()
	return m
}

func name(s string) string { return prometheus.BuildFQName("flowhound", "collector", s) }

// add adds a metric without a label.
func (m *metrics) add(kind prometheus.ValueType, n, help string, value func(*reading) float64) {
	m.labelled(kind, n, help, func(r *reading, set setter) { set(value(r)) })
}

// labelled adds a metric with these labels.
func (m *metrics) labelled(kind prometheus.ValueType, n, help string, read func(*reading, setter), labels ...string) {
	m.families = append(m.families, family{prometheus.NewDesc(name(n), help, labels, nil), kind, read})
}

// sum adds up what count returns for each of all.
func sum[T any](all []T, count func(*T) uint64) float64 {
	n := uint64(0)
	for i := range all {
		n += count(&all[i])
	}
	return float64(n)
}

func (m *metrics) inputs() {
	m.add(counter, "datagrams_total", "Export datagrams received, including messages from TCP and TLS sessions and from Kafka.",
		func(r *reading) float64 { return sum(r.workers, func(w *workerCounts) uint64 { return w.received }) })
	m.labelled(counter, "socket_datagrams_total", "Datagrams read from the UDP sockets of a port.", func(r *reading, set setter) {
		for port, sockets := range r.ports {
			set(sum(sockets, func(s *udp.SocketStats) uint64 { return s.Packets }), port)
		}
	}, "listener")
	m.labelled(counter, "socket_kernel_drops_total", "Kernel drops because a socket's receive buffer was full. One drop can be several datagrams from one exporter that the kernel had coalesced.", func(r *reading, set setter) {
		for port, sockets := range r.ports {
			set(sum(sockets, func(s *udp.SocketStats) uint64 { return s.KernelDrops }), port)
		}
	}, "listener")
	m.labelled(counter, "repeat_drops_total", "Datagrams that could not be forwarded to a target of collector.repeat, by reason.", func(r *reading, set setter) {
		for why, n := range r.repeatDrops {
			set(float64(n), repeat.Reason(why).String())
		}
	}, "reason")
	m.labelled(counter, "sessions_refused_total", "IPFIX connections over TCP or TLS that were refused, by reason.", func(r *reading, set setter) {
		for why, n := range r.sessions.Refused {
			set(float64(n), tcp.Refusal(why).String())
		}
	}, "reason")
	m.labelled(counter, "sessions_ended_total", "IPFIX sessions over TCP or TLS that ended, by reason.", func(r *reading, set setter) {
		for why, n := range r.sessions.Ended {
			set(float64(n), tcp.End(why).String())
		}
	}, "reason")
	m.labelled(counter, "kafka_bad_messages_total", "Kafka messages that could not be decoded or used, by reason.", func(r *reading, set setter) {
		for f := kafka.Fine + 1; f < kafka.Faults; f++ {
			set(float64(r.kafka.Bad[f]), f.String())
		}
	}, "reason")
	m.add(gauge, "kafka_lag_messages", "Kafka consumer lag: messages that the collector has not read yet.",
		func(r *reading) float64 { return float64(r.kafka.Lag) })
}

func (m *metrics) decoding() {
	drops := func(r *reading, set setter, from, to decode.Reason) {
		for why := from; why < to; why++ {
			set(sum(r.decoders, func(d *decode.Stats) uint64 { return d.Drops[why] }), why.String())
		}
	}
	m.labelled(counter, "datagrams_dropped_total", "Whole datagrams dropped, by reason. The reason exporter means that the sender is not in collector.exporters.", func(r *reading, set setter) {
		set(sum(r.workers, func(w *workerCounts) uint64 { return w.refused }), exporters.NotConfigured)
		drops(r, set, 0, decode.DatagramReasons)
	}, "reason")
	m.labelled(counter, "decode_drops_total", "Parts of datagrams, such as sets or records, that could not be decoded or used, by reason.", func(r *reading, set setter) {
		drops(r, set, decode.DatagramReasons, decode.Reasons)
	}, "reason")
	m.add(counter, "template_contests_total", "Templates that redefined a known template ID in a message outside the exporter's sequence. Such a template applies only to the out-of-sequence messages.",
		func(r *reading) float64 {
			return sum(r.decoders, func(d *decode.Stats) uint64 { return d.TemplateContests })
		})
	m.add(counter, "sequence_forks_total", "Times that an exporter's sequence numbers jumped back to an earlier sequence. The cause is spoofed packets, or two exporters behind one address.",
		func(r *reading) float64 { return sum(r.decoders, func(d *decode.Stats) uint64 { return d.Forks }) })
	m.labelled(counter, "template_file_errors_total", "Errors on the file that keeps templates across restarts, by operation.", func(r *reading, set setter) {
		for op, n := range r.templateFileErrors {
			set(float64(n), templateFileOps[op])
		}
	}, "operation")
	m.labelled(counter, "evictions_total", "Entries evicted from a full table: exporters, templates or flows (deduplication). For the table ports (CGNAT port blocks and the leases of subscribers), new entries are refused instead.", func(r *reading, set setter) {
		set(sum(r.decoders, func(d *decode.Stats) uint64 { return d.ExportersEvicted }), "exporters")
		set(sum(r.decoders, func(d *decode.Stats) uint64 { return d.TemplateEvicted }), "templates")
		set(float64(m.c.firstCome.Evicted()), "flows")
		set(float64(r.leasesRefused), "ports")
	}, "table")
}

func (m *metrics) records() {
	m.add(counter, "records_total", "Flow records decoded.",
		func(r *reading) float64 { return sum(r.decoders, func(d *decode.Stats) uint64 { return d.Records }) })
	m.labelled(counter, "records_filtered_total", "Flow records left out of the host graph, by reason. The reason new_contacts means that an exporter exceeded its limit, spoofed that a customer's source address entered on an uplink, and ambiguous that two holders fit an address.", func(r *reading, set setter) {
		for why := filter.Unspecified; why < filter.Reasons; why++ {
			dropped := sum(r.workers, func(w *workerCounts) uint64 { return w.filter.Dropped[why] })
			if why == filter.Ambiguous { // the workers decide on ports, the flusher on whole addresses
				dropped += float64(r.ambiguous)
			}
			set(dropped, why.String())
		}
		set(sum(r.tables, func(t *contact.Counts) uint64 { return t.Limited }), "new_contacts")
	}, "reason")
	m.add(gauge, "port_blocks", "CGNAT port blocks that the collector knows, in use or released. TCP and UDP blocks are counted separately.",
		func(r *reading) float64 { return float64(r.portBlocks) })
	m.labelled(counter, "records_clamped_total", "Flow records whose implausible timestamps were replaced by the receive time, by reason.", func(r *reading, set setter) {
		for c := range filter.Corrections {
			set(sum(r.workers, func(w *workerCounts) uint64 { return w.filter.Corrected[c] }), c.String())
		}
	}, "reason")
	m.add(counter, "records_late_total", "Flow records that arrived after their slice ended and were counted in a later slice.",
		func(r *reading) float64 { return sum(r.tables, func(t *contact.Counts) uint64 { return t.Late }) })
}

func (m *metrics) subscribers() {
	m.add(gauge, "leases", "Leases in the table of subscribers: one for each address, prefix or port block and each of its recent holders.",
		func(r *reading) float64 { return float64(r.leases) })
	m.add(gauge, "conflicting_leases", "Leases on an address or port block that another subscriber holds at the same time. Their flows count for the address.",
		func(r *reading) float64 { return float64(r.holders.conflicts) })
	m.add(gauge, "silent_subscriber_sources", "NASes whose interim updates have stopped, and DHCP lease files that get no more leases.",
		func(r *reading) float64 { return float64(len(r.holders.silentNASes) + len(r.holders.silentFiles)) })
	m.add(counter, "radius_records_total", "RADIUS accounting records that were saved and acknowledged.",
		func(r *reading) float64 { return float64(r.radius.Accepted) })
	m.labelled(counter, "radius_refused_total", "RADIUS packets that were not acknowledged, by reason.", func(r *reading, set setter) {
		for _, why := range radius.Reasons {
			set(float64(r.radius.Refused[why]), string(why))
		}
	}, "reason")
	m.labelled(counter, "subscriber_errors_total", "Errors in keeping the table of subscribers, by reason: save (the file cannot be written), kea_file and kea_row (also of ISC dhcpd), lines_row (a fault in the file of static lines), radius_attribute (an invalid one was left out) and radius_name (a session lacks the attribute that names a line).", func(r *reading, set setter) {
		set(float64(r.holders.saveErrors), "save")
		set(float64(r.holders.keaErrors), "kea_file")
		set(float64(r.holders.keaSkipped), "kea_row")
		set(float64(r.holders.lineFaults), "lines_row")
		set(float64(r.radius.Invalid), "radius_attribute")
		set(float64(r.radius.Unnamed), "radius_name")
	}, "reason")
}

func (m *metrics) probes() {
	m.labelled(counter, "probes_dropped_total", "Flow records dropped as scan probes or replies to probes, by reason. The reason thinned counts probes from customers who scan.", func(r *reading, set setter) {
		for why, n := range r.probes.Dropped {
			set(float64(n), probe.Reason(why).String())
		}
	}, "reason")
	m.add(counter, "records_without_customer_total", "Flow records with neither address in collector.customers, if that key is set. The cause is transit traffic or a missing prefix.",
		func(r *reading) float64 { return float64(r.probes.NoCustomer) })
	m.add(gauge, "customer_prefixes", "Prefixes in collector.customers.",
		func(r *reading) float64 { return float64(r.status.CustomerPrefixes) })
}

func (m *metrics) contacts() {
	m.labelled(counter, "visit_records_total", "Unsampled flow records between customers and outside web servers, by result: folded into counts, kept as possible evidence, or kept because the collector has no room to track them.", func(r *reading, set setter) {
		for result, n := range r.visits {
			set(float64(n), visit.Result(result).String())
		}
	}, "result")
	m.add(counter, "contacts_total", "Contacts flushed from the collector's tables, each counted once.",
		func(r *reading) float64 { return float64(r.contacts) })
	m.add(counter, "committed_contacts_total", "Contacts written to the contact log, each counted twice: once for each of its two hosts.",
		func(r *reading) float64 { return float64(r.publish.Contacts) })
	m.add(counter, "dropped_contacts_total", "Contacts dropped because the contact log did not accept them in time.",
		func(r *reading) float64 { return float64(r.publish.DroppedContacts) })
	m.add(counter, "merged_flushes_total", "Flushes merged with the next one because the previous flush was still being written to the contact log.",
		func(r *reading) float64 { return float64(r.merged) })
	m.add(gauge, "queue_contacts", "Contacts waiting to be written to the contact log. While the log is busy, this includes the contacts in the collector's tables.",
		func(r *reading) float64 { return float64(r.waiting) })
	m.add(gauge, "table_fill_ratio", "Fill ratio of the fullest contact table. At 0.75 the collector flushes early, or grows the table if the contact log is busy.",
		func(r *reading) (fill float64) {
			for _, t := range r.tables {
				fill = max(fill, t.Fill)
			}
			return fill
		})
	m.add(gauge, "seeds_stale", "Set to 1 if a threat feed cannot be read, so that it keeps its previous entries, otherwise 0.",
		func(*reading) float64 {
			if m.c.seedsUnread() != "" {
				return 1
			}
			return 0
		})
	m.add(gauge, "log_failing_seconds", "Time for which the contact log has not responded, or 0 if it responds.",
		func(r *reading) float64 { return r.status.LogFailing })
}

func (m *metrics) perExporter() {
	count := func(n, help string, count func(*decode.Exporter) uint64) {
		m.labelled(counter, n, help, func(r *reading, set setter) {
			for name, known := range r.exporters {
				set(sum(known, count), name)
			}
		}, "exporter")
	}
	count("exporter_records_total", "Flow records decoded from an exporter.",
		func(e *decode.Exporter) uint64 { return e.Records })
	count("exporter_lost_total", "Export loss, estimated from sequence numbers. The unit is flow records for NetFlow v5 and IPFIX, and datagrams for NetFlow v9 and sFlow.",
		func(e *decode.Exporter) uint64 { return e.Lost })
	count("exporter_arrived_total", "Flow records or datagrams received from an exporter, in the same unit as exporter_lost_total.",
		func(e *decode.Exporter) uint64 { return e.Arrived })
	m.labelled(counter, "exporter_untrusted_times_total", "Flow records from an exporter that cannot be evidence flows because their time is not trusted, by reason.", untrustedTimes, "exporter", "reason")
	m.labelled(gauge, "exporter_last_seen_timestamp_seconds", "Unix time of the last datagram from an exporter, or 0 if there was none.", func(r *reading, set setter) {
		for name, known := range r.exporters {
			seen := 0.0
			for _, e := range known {
				seen = max(seen, float64(e.LastSeenMS)/1000)
			}
			set(seen, name)
		}
	}, "exporter")
	m.labelled(gauge, "exporter_reverse_flows_ratio", "Fraction of an exporter's recent TCP flows whose reverse flow is reported by any exporter. Below 0.2, only one direction is exported. Absent until known.", m.lowestShares((*exporters.Registry).ReverseShare), "exporter")
	m.labelled(gauge, "exporter_subscriber_coverage_ratio", "Fraction of an exporter's recent flows from customers whose subscriber is known. Absent without collector.subscribers, and until enough flows were seen.", m.lowestShares((*exporters.Registry).Coverage), "exporter")
	m.labelled(gauge, "exporter_weakness", "Set to 1 if an exporter's records have a weakness that its settings do not accept, otherwise 0. flowhound exporters says what it costs and how to mend it.", m.weaknesses, "exporter", "kind")
}

// weaknesses sets 1 for each kind that an address of a name has.
func (m *metrics) weaknesses(r *reading, set setter) {
	nowMS := m.c.deps.Now().UnixMilli()
	for name, known := range r.exporters {
		has := map[string]float64{}
		for _, e := range known {
			for _, w := range m.c.exporters.Weaknesses(e.Address, nowMS) {
				if !w.Accepted {
					has[w.Kind] = 1
				}
			}
		}
		for _, kind := range exporters.WeaknessKinds {
			set(has[kind], name, kind)
		}
	}
}

// lowestShares returns what sets the lowest of a share among the addresses of each name.
func (m *metrics) lowestShares(shareOf func(*exporters.Registry, netip.Addr, int64) (float64, bool)) func(*reading, setter) {
	return func(r *reading, set setter) {
		nowMS := m.c.deps.Now().UnixMilli()
		for name, known := range r.exporters {
			var shares []float64
			for _, e := range known {
				if share, ok := shareOf(m.c.exporters, e.Address, nowMS); ok {
					shares = append(shares, share)
				}
			}
			if len(shares) > 0 {
				set(slices.Min(shares), name)
			}
		}
	}
}
