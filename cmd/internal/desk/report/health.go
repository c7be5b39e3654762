package report

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"maps"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/again"
)

const healthName = "health.json" // in a [Store]

// pollAllowance is how long a poll may take before the service counts as dead.
const pollAllowance = 2 * time.Minute

// health is what the service says of itself, for flowhound report status and the console. It has
// no address or URL.
type health struct {
	Started  time.Time     `json:"started"`
	Ended    bool          `json:"ended,omitempty"` // by a clean stop
	Interval time.Duration `json:"interval"`
	Polled   time.Time     `json:"polled,omitzero"`
	Error    string        `json:"error,omitempty"` // of the last poll
	// Probation is that of the garden, 0 without one.
	Probation time.Duration `json:"probation,omitempty"`
	// GardenError is why the detector could not be told who is walled.
	GardenError string `json:"garden_error,omitempty"`
	// Outputs has every output. The failure of one that works is zero.
	Outputs map[string]failure `json:"outputs"`
	// AuditFile is where a decision in the console is recorded too.
	AuditFile string `json:"audit_file"`
	// InAppliance says that a [Sender] has the store, and Fault why it runs no service.
	InAppliance bool   `json:"in_appliance,omitempty"`
	Fault       string `json:"fault,omitempty"`
}

// failure is why an output takes no events.
type failure struct {
	Error string    `json:"error,omitempty"`
	Since time.Time `json:"since,omitzero"`
	Gone  bool      `json:"gone,omitempty"`
}

// health returns the zero value if the file is missing or damaged. A service that runs replaces it
// after each poll.
func (s Store) health() health {
	var h health
	text, err := os.ReadFile(s.path(healthName))
	if err != nil || json.Unmarshal(text, &h) != nil {
		return health{}
	}
	return h
}

// isRunning tells a killed service by its missing polls. The lock would tell sooner, but to try it
// would keep a service from starting.
func (h health) isRunning(now time.Time) bool {
	patience := h.Interval + pollAllowance
	isFresh := now.Sub(h.Started) < patience || now.Sub(h.Polled) < patience
	return isFresh && !h.Ended
}

// describe returns the service's health without its outputs. stopped and c are those of the state.
func (h health) describe(stopped time.Time, c clock, now time.Time) api.ReportService {
	s := api.ReportService{Polled: h.Polled, Error: h.Error, Epoch: c.End, Stopped: stopped, Blind: c.Blind}
	s.IntervalSeconds = h.Interval.Seconds()
	s.ProbationSeconds = h.Probation.Seconds()
	who := "flowhound report"
	if h.InAppliance {
		who = "The appliance's sender"
	}
	switch {
	case h.Fault != "":
		s.State = api.ReportNotRunning
		s.Says = "No notices are sent: " + h.Fault + "."
	case !h.isRunning(now):
		s.State = api.ReportNotRunning
		s.Says = who + " is not running, so no notices are sent."
	case h.Error != "":
		s.State = api.ReportCannotPoll
		s.Says = who + " sends no new notices, because its poll fails: " + h.Error
	case !stopped.IsZero():
		s.State = api.ReportStopped
		s.Says = who + " is stopped by its hourly limit, and holds new notices."
	case c.Blind != "":
		s.State = api.ReportBlind
		s.Says = who + " is running, but reports no customer as quiet: " + c.Blind + "."
	default:
		s.State = api.ReportRunning
		s.Says = who + " is running."
	}
	if h.GardenError != "" {
		s.Says += " It walls no line, because it cannot tell the detector: " + h.GardenError
	}
	return s
}

// outputs returns the outputs by name. pending counts the events that one lacks.
func (h health) outputs(pending func(name string) int) []api.ReportOutput {
	outputs := []api.ReportOutput{}
	for _, name := range slices.Sorted(maps.Keys(h.Outputs)) {
		f := h.Outputs[name]
		outputs = append(outputs, api.ReportOutput{Name: name, Pending: pending(name), Error: f.Error, Since: f.Since, Gone: f.Gone})
	}
	return outputs
}

// healthLog keeps the health file of a running service. It is safe for concurrent use.
type healthLog struct {
	deps Deps

	mu     sync.Mutex // guards the rest, and the file
	now    health
	seldom *again.Seldom
}

// startHealthLog replaces what an earlier run has left.
func (s *Service) startHealthLog() (*healthLog, error) {
	cfg, deps := s.cfg, s.deps
	audit, err := filepath.Abs(deps.AuditFile)
	if err != nil {
		return nil, err
	}
	l := &healthLog{deps: deps, seldom: again.Every(10 * time.Minute)}
	l.now = health{Started: time.Now().UTC(), Interval: cfg.Interval, Outputs: map[string]failure{}, AuditFile: audit}
	l.now.InAppliance = s.isInAppliance
	if name := cfg.garden(); name != "" {
		l.now.Probation = cfg.Outputs[name].GardenRules().Probation
	}
	for name := range cfg.Outputs {
		l.now.Outputs[name] = failure{}
	}
	return l, l.write()
}

// saveIdleHealth writes the health of a store that is claimed but has no service, if that is news.
func saveIdleHealth(h health, deps Deps) (err error) {
	before := deps.Store.health()
	h.Ended = true
	h.Polled = before.Polled
	h.Probation = before.Probation
	h.Outputs = before.Outputs // the console tells by them which tickets are undelivered
	if h.AuditFile, err = filepath.Abs(deps.AuditFile); err != nil {
		return err
	}
	if reflect.DeepEqual(h, before) {
		return nil
	}
	l := healthLog{deps: deps, now: h}
	return l.write()
}

func (l *healthLog) write() error {
	text, err := json.Marshal(l.now)
	if err != nil {
		return err
	}
	return l.deps.Store.write(healthName, text)
}

// save writes the file. A failure must not hold up the notices.
func (l *healthLog) save() {
	if err := l.write(); err != nil && l.seldom.Due() {
		l.deps.Logger.Warn("cannot save the health of the service", "err", err)
	}
}

func (l *healthLog) notePoll(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.now.Polled = time.Now().UTC()
	l.now.Error = Redact(err)
	l.save()
}

// noteGarden is part of a poll, whose end saves it.
func (l *healthLog) noteGarden(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.now.GardenError = Redact(err)
}

func (l *healthLog) noteDelivery(name string, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before := l.now.Outputs[name]
	var f failure
	if err != nil {
		f = failure{Error: Redact(err), Since: before.Since, Gone: refusalOf(err).Gone()}
		if before.Error == "" {
			f.Since = time.Now().UTC()
		}
	}
	if f != before {
		l.now.Outputs[name] = f
		l.save()
	}
}

func (l *healthLog) hasGoneOutput() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, f := range l.now.Outputs {
		if f.Gone {
			return true
		}
	}
	return false
}

func (l *healthLog) noteStop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.now.Ended = true
	l.save()
}

// mayBeAddress matches what an error can have of a URL or an address.
var mayBeAddress = regexp.MustCompile(`"(\\.|[^"\\])*"` + // the words of the other side
	"|`[^`]*`" + // a value in a file of http_config, which may be a secret
	`|\w+://[^\s;]*[^\s;:]` +
	`|\[[^\]\s]*:[^\]\s]*\](:\d+)?` + // IPv6 with a port
	`|\b\d+(\.\d+){3}(:\d+)?` +
	`|[\w.-]*(:[\w.]*)+:\w+|[\w.-]+:\d+`) // IPv6, and a name with a port

// Redact returns the text of an error for every reader of the console, "" for nil. The
// service's own log has the whole text.
func Redact(err error) string {
	if err == nil {
		return ""
	}
	// These errors have bare host names.
	if _, ok := errors.AsType[*net.DNSError](err); ok {
		return "cannot resolve the host name"
	}
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return "cannot verify the server's TLS certificate"
	}
	return mayBeAddress.ReplaceAllString(err.Error(), "…")
}
