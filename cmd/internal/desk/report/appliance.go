package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

// Appliance is the HTTP API of a detector.
type Appliance interface {
	// Get decodes the JSON answer for a path into v.
	Get(ctx context.Context, path string, v any) error
	// Open returns an answer of any length, which the caller closes.
	Open(ctx context.Context, method, path string, body io.Reader) (io.ReadCloser, error)
}

// reading is what the appliance says at one time.
type reading struct {
	list     api.Infected // with all hosts
	slice    time.Duration
	window   time.Duration
	held     time.Duration // of the window
	contacts uint64        // that the detector has received
	blind    string        // why some flows may be missing, "" if nothing says so
	outage   Outage
}

// status is the part of /api/v1/status that matters here.
type status struct {
	Ready  bool   `json:"ready"`
	Reason string `json:"reason"`
	Roles  struct {
		Collector *struct{}   `json:"collector"`
		Detector  *api.Status `json:"detector"`
	} `json:"roles"`
}

// earlyError is the answer of a detector that has yet to catch up with its log or its configuration.
type earlyError struct{ error }

func (e earlyError) Unwrap() error { return e.error }

func read(ctx context.Context, a Appliance) (*reading, error) {
	var s status
	if err := a.Get(ctx, "/api/v1/status", &s); err != nil {
		return nil, fmt.Errorf("report.server, report.http_config: %w", err)
	}
	d := s.Roles.Detector
	switch {
	case d == nil:
		return nil, errors.New("no detector is running at that port: check report.server")
	case !d.Ready: // while it replays its log, it lacks the newest verdicts
		return nil, earlyError{fmt.Errorf("the detector is not ready: %s", d.Reason)}
	}
	r := &reading{slice: time.Duration(d.SliceSeconds * float64(time.Second)), contacts: d.Contacts}
	r.window = time.Duration(d.WindowSeconds * float64(time.Second))
	r.held = cmp.Or(time.Duration(d.WindowHeldSeconds*float64(time.Second)), r.window)
	var err error
	if r.list, err = readList(ctx, a); err != nil {
		if d.Epoch == nil {
			return nil, earlyError{err}
		}
		return nil, err
	}
	if !r.list.CustomersKnown && slices.ContainsFunc(r.list.Hosts, api.ListedHost.MayBeOutside) {
		err := errors.New("the appliance cannot tell customers from outside hosts: set collector.customers on every collector")
		if isOnlyCollector := s.Roles.Collector != nil && len(d.Collectors) == 1; isOnlyCollector {
			return nil, earlyError{err} // the next analysis has the prefixes
		}
		return nil, err
	}
	r.outage = newestOutage(d.Collectors)
	r.blind, err = whyBlind(ctx, a, &s)
	return r, err
}
