package app

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/detector"
	"github.com/flowhound/flowhound/internal/metric"
)

// healthy returns an error if the detector is stuck.
func (a *App) healthy() error {
	if d := a.detector.Load(); d != nil {
		return d.Alive()
	}
	return nil
}

// alive is what the watchdog asks: whether the process is healthy and every part tells its
// state, for which its locks must be free.
func (a *App) alive(ctx context.Context) error {
	if err := a.healthy(); err != nil {
		return err
	}
	told := make(chan struct{})
	go func() {
		a.status()
		close(told)
	}()
	select {
	case <-told:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Ready returns nil once every role works on new data, else what is missing.
func (a *App) Ready() error {
	log, d, c := a.log.Load(), a.detector.Load(), a.collector.Load()
	switch {
	case log == nil && a.deps.Enclosure == nil:
		return errors.New("log: starting")
	case a.role != CollectorOnly && d == nil:
		return errors.New("detector: starting")
	case a.role != DetectorOnly && c == nil:
		return errors.New("collector: starting")
	}
	if d != nil {
		if err := d.Ready(); err != nil {
			return err
		}
	}
	if c != nil {
		if err := c.Ready(); err != nil {
			return err
		}
	}
	if a.deps.Enclosure != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return log.Health(ctx)
}

// notices returns what an operator should know of a role that works.
func (a *App) notices() []string {
	notices := []string{}
	if l := a.log.Load(); l != nil && l.Notice() != "" {
		notices = append(notices, "log: "+l.Notice())
	}
	if c := a.collector.Load(); c != nil && c.Notice() != "" {
		notices = append(notices, "collector: "+c.Notice())
	}
	if d := a.detector.Load(); d != nil && d.Notice() != "" {
		notices = append(notices, "detector: "+d.Notice())
	}
	return notices
}

// status is what /api/v1/status shows.
func (a *App) status() any {
	type answer struct {
		Version string         `json:"version"`
		Ready   bool           `json:"ready"`
		Reason  string         `json:"reason,omitempty"`
		Notices []string       `json:"notices"`
		Roles   map[string]any `json:"roles"`
		Spool   any            `json:"spool,omitempty"`
	}
	s := answer{Version: metric.BuildInfo().Version, Ready: true, Notices: a.notices(), Roles: map[string]any{}}
	if err := a.Ready(); err != nil {
		s.Ready, s.Reason = false, err.Error()
	}
	if c := a.collector.Load(); c != nil {
		s.Roles["collector"] = c.Status()
	}
	if d := a.detector.Load(); d != nil {
		s.Roles["detector"] = d.Status()
	}
	if f := a.forwarder.Load(); f != nil {
		s.Spool = f.Status(context.Background())
	}
	return s
}

// component serves a part that may not have started yet, or is not of this
// role.
func (a *App) component(handler func() http.Handler, name string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := handler()
		if h == nil {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprintf(w, "{\"error\":%q}\n", "the "+name+" is not running on this node, or is still starting")
			return
		}
		h.ServeHTTP(w, r)
	})
}

func (a *App) collectorHandler() http.Handler {
	if c := a.collector.Load(); c != nil {
		return c.Handler()
	}
	return nil
}

func (a *App) detectorHandler() http.Handler {
	if d := a.detector.Load(); d != nil {
		return d.Handler()
	}
	return nil
}

// Collector returns the running collector, nil before its start.
func (a *App) Collector() *collector.Collector { return a.collector.Load() }

// Detector returns the detector, nil before its start.
func (a *App) Detector() *detector.Detector { return a.detector.Load() }

// HTTPAddress returns where HTTP listens, host:port, once it does.
func (a *App) HTTPAddress() string {
	if a.http.listener == nil {
		return ""
	}
	return a.http.listener.Addr().String()
}
