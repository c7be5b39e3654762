package report

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/metric"
)

// Metrics are those of the service. They have counts only.
type Metrics struct {
	all []prometheus.Collector

	events, errors                       *prometheus.CounterVec
	watched, dropped                     prometheus.Counter
	customers, skipped, pending, refused *prometheus.GaugeVec
	stages                               *prometheus.GaugeVec
	stopped, held                        prometheus.Gauge
}

var skipReasons = []string{noFlow, outside, erasedKey, unconfirmed, disputed}

// NewMetrics returns the metrics of a service with the named outputs, all at zero.
func NewMetrics(outputs ...string) *Metrics {
	m := new(Metrics)
	m.events = m.counter("events_total", "Events that flowhound report queued for its outputs.", "type")
	m.errors = m.counter("delivery_errors_total", "Failed attempts to deliver events.", "output")
	m.watched = m.counter("watched_seconds_total", "Time during which the service followed the infected list and flows arrived.").WithLabelValues()
	m.dropped = m.counter("dropped_total", "Tracked customers and queued events that were dropped, by reason.", "reason").WithLabelValues(erasedKey)
	m.customers = m.gauge("customers", "Customers who were last reported as infected or as quiet, those in the walled garden, and those with findings that wait for review.", "state")
	m.stages = m.gauge("stage_customers", "Customers of the last 30 days at each stage from infected to verified, as on the console's Overview. Stages overlap, so do not sum them.", "stage")
	m.skipped = m.gauge("skipped_hosts", "Hosts on the infected list that cannot be reported.", "reason")
	m.pending = m.gauge("pending_events", "Events that an output has not accepted yet.", "output")
	m.refused = m.gauge("refused_mails", "Mails that the SMTP server has refused for good, and that are set aside.", "output")
	m.stopped = m.gauge("stopped", "Set to 1 if notices are stopped because report.max_per_hour was exceeded, otherwise 0.").WithLabelValues()
	m.held = m.gauge("held_notices", "Notices held until you run flowhound report resume.").WithLabelValues()
	for _, t := range notice.Types {
		m.events.WithLabelValues(string(t))
	}
	for _, name := range outputs {
		m.errors.WithLabelValues(name)
		m.pending.WithLabelValues(name)
		m.refused.WithLabelValues(name)
	}
	m.count(progress{})
	m.show(new(state), 0)
	return m
}

const prefix = metric.Prefix + "report_"

func (m *Metrics) counter(name, help string, labels ...string) *prometheus.CounterVec {
	c := prometheus.NewCounterVec(prometheus.CounterOpts{Name: prefix + name, Help: help}, labels)
	m.all = append(m.all, c)
	return c
}

func (m *Metrics) gauge(name, help string, labels ...string) *prometheus.GaugeVec {
	g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: prefix + name, Help: help}, labels)
	m.all = append(m.all, g)
	return g
}

// Register adds the metrics to a registry that does not have them yet.
func (m *Metrics) Register(r prometheus.Registerer) { r.MustRegister(m.all...) }

func (m *Metrics) count(p progress) {
	for _, e := range p.events {
		if !e.IsPartial() {
			m.events.WithLabelValues(string(e.Type)).Inc()
		}
	}
	for _, reason := range skipReasons {
		m.skipped.WithLabelValues(reason).Set(float64(p.skipped[reason]))
	}
	m.watched.Add(p.watched.Seconds())
}

func (m *Metrics) show(st *state, dropped int) {
	s, stopped := statusOf(st), 0.0
	if !s.Stopped.IsZero() {
		stopped = 1
	}
	m.held.Set(float64(len(s.Held)))
	m.stopped.Set(stopped)
	m.customers.WithLabelValues(string(notice.Infected)).Set(float64(s.Infected))
	m.customers.WithLabelValues(string(notice.Quiet)).Set(float64(s.Quiet))
	m.customers.WithLabelValues(api.TicketReview).Set(float64(len(s.Review)))
	m.customers.WithLabelValues(api.GardenWalled).Set(float64(s.Walled))
	for stage, customers := range countStages(st, time.Now()) {
		m.stages.WithLabelValues(stage).Set(float64(customers))
	}
	m.dropped.Add(float64(dropped))
}

func (s *Service) serveMetrics() error {
	if s.cfg.Listen == "" {
		return nil
	}
	if s.isInAppliance {
		s.spawn("metrics", s.awaitMetricsPort)
		return nil
	}
	l, err := net.Listen("tcp", s.cfg.Listen)
	if err != nil {
		return fmt.Errorf("report.listen: %w", err)
	}
	s.spawn("metrics", func(ctx context.Context) error { return s.serveMetricsOn(ctx, l) })
	return nil
}

// awaitMetricsPort serves the metrics once their port is free. The notices do not wait for that.
func (s *Service) awaitMetricsPort(ctx context.Context) error {
	seldom := again.Every(time.Hour)
	for {
		l, err := net.Listen("tcp", s.cfg.Listen)
		s.metricsFault.Store(&err)
		if err == nil {
			return s.serveMetricsOn(ctx, l)
		}
		if seldom.Due() {
			s.deps.Logger.Warn("cannot serve the metrics of notices at report.listen, will retry", "err", err)
		}
		if err := again.Sleep(ctx, firstRetry); err != nil {
			return err
		}
	}
}

func (s *Service) serveMetricsOn(ctx context.Context, l net.Listener) error {
	registry, mux := metric.NewRegistry(), http.NewServeMux()
	s.metrics.Register(registry)
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{MaxRequestsInFlight: 4}))
	server := &http.Server{Handler: mux, ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second, IdleTimeout: 5 * time.Minute}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	return server.Serve(l)
}
