package collector

import (
	"encoding/json"
	"net/http"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/route"
)

// Status is the state of a collector.
type Status struct {
	Name           string          `json:"name"`
	Incarnation    int64           `json:"incarnation"` // Unix time of its start, in milliseconds
	Flush          uint64          `json:"flush"`       // the last one committed
	Ended          flow.Slice      `json:"ended"`       // the last slice committed as over
	Generation     flow.Generation `json:"generation"`  // of new pseudonyms
	Workers        int             `json:"workers"`
	Exporters      int             `json:"exporters"`
	Seeds          int             `json:"seeds"`
	Packets        uint64          `json:"packets"`
	Records        uint64          `json:"records"`
	QueuedFlushes  int             `json:"queued_flushes"`
	QueuedContacts int             `json:"queued_contacts"`
	// LogFailing is for how many seconds the log has not answered, 0 when it
	// does.
	LogFailing float64 `json:"log_failing_seconds"`
	// CustomerPrefixes is the number of prefixes in force. With them, Probes flow records
	// were dropped, and NoCustomer is the share of recent ones with no customer at either end.
	CustomerPrefixes int     `json:"customer_prefixes"`
	Probes           uint64  `json:"probes_dropped"`
	NoCustomer       float64 `json:"no_customer_share"`
	// Accounting is nil without subscribers and port blocks.
	Accounting *Accounting `json:"accounting,omitempty"`
	// RateHistory is nil until a rate has been measured.
	RateHistory *exporters.RateHistory `json:"rate_history,omitempty"`
}

// Status returns the state of the collector.
func (c *Collector) Status() Status {
	commit, stats := c.publisher.State()
	s := Status{Name: c.cfg.Name, Incarnation: commit.StartedMS, Flush: commit.Flush, Ended: commit.Ended,
		QueuedFlushes: stats.QueuedFlushes, QueuedContacts: stats.QueuedContacts}
	if !stats.FailingSince.IsZero() {
		s.LogFailing = time.Since(stats.FailingSince).Seconds()
	}
	s.CustomerPrefixes = c.flusher.pipeline.Customers.Load().Prefixes()
	if !c.running.Load() {
		return s
	}
	s.Accounting = c.accounting()
	s.RateHistory = c.exporters.RateHistory()
	s.NoCustomer = c.noCustomer.of(c.probeCounts)
	for _, n := range c.probeCounts().Dropped {
		s.Probes += n
	}
	s.Seeds, s.Generation, s.Workers = c.known.Len(), c.permuter.Generation(), len(c.flusher.workers)
	for _, w := range c.flusher.workers {
		d := w.decoder.Stats()
		s.Packets += w.read().received
		s.Records += d.Records
		s.Exporters += int(d.Exporters)
	}
	return s
}

// workers returns the workers once they run.
func (c *Collector) workers() []*worker {
	if !c.running.Load() {
		return nil
	}
	return c.flusher.workers
}

// Handler serves GET /api/v1/exporters, a list in JSON, and for scripts of release
// 633de26 GET /api/v1/exporters/refused, which has those of it that are refused.
func (c *Collector) Handler() http.Handler {
	mux := new(route.Mux)
	mux.HandleFunc("GET /api/v1/exporters", func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, c.Exporters()) })
	mux.HandleFunc("GET /api/v1/exporters/refused", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, c.exporters.Refused(c.deps.Now().UnixMilli()))
	})
	return mux
}

func writeJSON(w http.ResponseWriter, v any) {
	b, err := json.Marshal(v)
	if err != nil {
		panic("BUG: status does not encode: " + err.Error())
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(append(b, '\n'))
}

// Exporters returns what is known about each exporter, the busiest first.
func (c *Collector) Exporters() []exporters.Status {
	nowMS := c.deps.Now().UnixMilli()
	return c.exporters.Status(known(c.workers()), c.limited(nowMS), nowMS)
}

// limited returns the exporters that have begun too many contacts.
func (c *Collector) limited(nowMS int64) (limited []netip.Addr) {
	for _, w := range c.workers() {
		limited = w.tables.Limited(limited, nowMS)
	}
	return limited
}

// known returns the exporters that the workers' decoders know.
func known(workers []*worker) []decode.Exporter {
	var all []decode.Exporter
	for _, w := range workers {
		all = w.decoder.Exporters(all)
	}
	return exporters.Merge(all)
}
