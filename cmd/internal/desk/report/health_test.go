package report

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
)

func TestErrorsLoseTheirAddresses(t *testing.T) {
	f := func(err error, want string) {
		t.Helper()
		if got := Redact(err); got != want {
			t.Errorf("%v: got %q, want %q", err, got, want)
		}
	}
	same := func(text string) {
		t.Helper()
		f(errors.New(text), text)
	}
	f(nil, "")
	same("post event 8f0c6f0e-5b1d: status 503 Service Unavailable, want 2xx")
	same("open /var/log/flowhound/a.jsonl: permission denied")
	same("the detector is not ready: log: starting")
	f(errors.New("dial tcp 192.0.2.1:443: connect: connection refused"), "dial tcp …: connect: connection refused")
	f(errors.New("read tcp [2001:db8::1]:5000->[fe80::2%eth0]:443: i/o timeout"), "read tcp …->…: i/o timeout")
	f(errors.New("no route to 2001:db8::1 or desk.example:443"), "no route to … or …")
	f(errors.New("query https://desk.example/hook?token=1: EOF"), "query …: EOF")
	f(errors.New(`malformed HTTP response "bad \"anna@isp.example\""`), "malformed HTTP response …")
	f(fmt.Errorf("post: %w", &net.DNSError{Name: "desk.example", Err: "no such host"}), "cannot resolve the host name")
}

func TestKilledServiceIsNotRunning(t *testing.T) {
	start := time.Date(2026, 12, 17, 10, 0, 0, 0, time.UTC)
	h := health{Started: start, Interval: 10 * time.Minute}
	f := func(after time.Duration, want string) {
		t.Helper()
		if got := h.describe(time.Time{}, clock{}, start.Add(after)).State; got != want {
			t.Errorf("%+v after %v: got %s, want %s", h, after, got, want)
		}
	}
	f(time.Minute, api.ReportRunning)
	f(time.Hour, api.ReportNotRunning)
	h.Polled = start.Add(time.Hour)
	f(71*time.Minute, api.ReportRunning)
	f(73*time.Minute, api.ReportNotRunning)
	h = health{}
	f(0, api.ReportNotRunning)
}

func TestHealthOfOutputs(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.7")
	b.listen(func(w http.ResponseWriter, _ int) { w.WriteHeader(http.StatusGone) })
	stop := b.serve()
	const desk, late, prompt = 0, 1, 2
	outputs := b.awaitStatus(func(s *Status) bool {
		o := s.Service.Outputs
		return o[desk].Gone && o[late].Error != "" && o[late].Pending == 1 && o[prompt].Pending == 0
	}).Service.Outputs
	if o := outputs[desk]; !strings.Contains(o.Error, "status 410") || o.Since.IsZero() {
		t.Errorf("got %+v, want the status and its time", o)
	}
	if o := outputs[late]; !strings.Contains(o.Error, "no such file") || o.Gone || outputs[prompt].Error != "" {
		t.Errorf("got %+v, want an error for the missing directory", outputs)
	}
	b.must(os.Mkdir(filepath.Dir(b.cfg.Outputs["late"].File), 0o700))
	b.awaitStatus(func(s *Status) bool { return s.Service.Outputs[late] == api.ReportOutput{Name: "late"} })
	stop()
	status, err := b.deps.Store.Status(b.cfg)
	b.must(err)
	if s := status.Service; s.State != api.ReportNotRunning || !s.Outputs[desk].Gone {
		t.Errorf("after a stop: got %+v", s)
	}
}

func TestHealthOfPolls(t *testing.T) {
	b := newBench(t)
	b.deps.Appliance = query.NewClient(peer.FreeTCP(t), "")
	b.serve()
	s := b.awaitStatus(func(s *Status) bool { return s.Service.State == api.ReportCannotPoll }).Service
	if !strings.Contains(s.Says, "no appliance answers") || strings.Contains(s.Says, "127.0.0.1") {
		t.Errorf("got %q, want the error without the address", s.Says)
	}
}
