package report

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// script answers as a detector does, in situations that take a real one hours. The end-to-end
// test of cmd/flowhound has a real one.
type script struct {
	status    api.Status
	list      api.Infected
	exporters []exporters.Status
	harmless  []uint32 // cases
	// attribute returns the list as the detector serves it. Without it, that is the list itself.
	attribute func(api.Infected) api.Infected
	onPage    func() // runs after a page of the list
	refusal   error  // of a request that changes something
	put       []byte // the body of the last one
}

func (s *script) Get(_ context.Context, path string, v any) error {
	var answer any = struct{}{}
	var top, offset int
	switch _, err := fmt.Sscanf(path, "/api/v1/infected?top=%d&offset=%d", &top, &offset); {
	case err == nil:
		page := s.list
		if s.attribute != nil {
			page = s.attribute(page)
		}
		page.HarmlessCases = s.harmless
		page.Total, page.Hosts = len(page.Hosts), page.Hosts[min(offset, len(page.Hosts)):min(offset+2, len(page.Hosts))]
		if answer = page; s.onPage != nil {
			s.onPage()
		}
	case path == "/api/v1/status":
		answer = map[string]any{"ready": true, "roles": map[string]any{"detector": s.status, "collector": struct{}{}}}
	case path == "/api/v1/exporters":
		answer = s.exporters
	}
	text, err := json.Marshal(answer)
	return errors.Join(err, json.Unmarshal(text, v))
}

func (s *script) Open(ctx context.Context, _, path string, body io.Reader) (io.ReadCloser, error) {
	if body != nil {
		s.put, _ = io.ReadAll(body)
		return io.NopCloser(body), s.refusal
	}
	var answer json.RawMessage
	err := s.Get(ctx, path, &answer)
	return io.NopCloser(bytes.NewReader(answer)), err
}

// bench is a key holder's machine with two outputs, of which the directory of "late" is missing.
type bench struct {
	*script
	t    testing.TB
	cfg  Config
	deps Deps
	keys *pseudonym.KeyFile
}

func newBench(t testing.TB) *bench {
	dir := t.TempDir()
	b := &bench{t: t, cfg: DefaultConfig(), script: &script{status: api.Status{Ready: true, SliceSeconds: 300, WindowHeldSeconds: 3600}, list: api.Infected{CustomersKnown: true}}}
	b.list.Epoch.End = time.Date(2026, 12, 17, 10, 5, 0, 0, time.UTC)
	b.cfg.Listen, b.cfg.QuietAfter = "", 10*time.Minute
	b.cfg.Outputs = map[string]output.Config{
		"prompt": {Format: "flowhound", File: filepath.Join(dir, "prompt")}, "late": {Format: "flowhound", File: filepath.Join(dir, "missing", "late")},
	}
	b.deps = Deps{
		Appliance: b.script, Store: StoreIn(dir), KeyFile: filepath.Join(dir, "keys"), AuditFile: filepath.Join(dir, "audit.jsonl"), User: "test",
		Customers: []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24"), netip.MustParsePrefix("2001:db8::/32")}, Logger: slog.New(slog.DiscardHandler),
	}
	peer.WriteKeyFile(t, b.deps.KeyFile, pseudonym.DefaultRealm, 56, 1)
	var err error
	b.keys, err = pseudonym.ReadKeyFile(b.deps.KeyFile)
	b.must(errors.Join(err, os.Mkdir(string(b.deps.Store), 0o700)))
	return b
}

func (b *bench) must(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
}

func (b *bench) name(address string) string {
	p, err := b.keys.Permuter(b.keys.Newest())
	b.must(err)
	return p.Host(flow.AddrFrom(netip.MustParseAddr(address))).Pseudonym.Text(b.keys.Newest())
}

// infect lists hosts, and returns the evidence flow that they share.
func (b *bench) infect(addresses ...string) *flow.Evidence {
	sent := &flow.Evidence{Time: b.list.Epoch.End.Add(-time.Minute), Proto: 6, SrcPort: 51234, DstPort: 23}
	for _, a := range addresses {
		b.list.Hosts = append(b.list.Hosts, api.ListedHost{Pseudonym: b.name(a), Score: 85,
			Findings: []score.Part{{Kind: "scan", Text: "scanned", Count: 8048, Weight: 85, Case: 1, Time: sent.Time, Flow: sent}}})
	}
	return sent
}

// poll lets a new service read an epoch that is some slices later, and deliver what it can.
func (b *bench) poll(later int, contacts uint64) error {
	b.list.Epoch.End, b.status.Contacts = b.list.Epoch.End.Add(time.Duration(later)*5*time.Minute), b.status.Contacts+contacts
	s, err := New(b.cfg, b.deps)
	b.must(err)
	if err := s.update(s.restoreCursors); err != nil {
		return err
	}
	if b.cfg.garden() != "" {
		s.health, err = s.startHealthLog()
		b.must(err)
		defer s.health.notePoll(nil)
	}
	err = s.poll(b.t.Context())
	for _, c := range s.couriers {
		b.drain(c)
	}
	return err
}

// drain delivers until nothing is due, or the output fails.
func (b *bench) drain(c *courier) {
	c.planRetries()
	for len(c.due()) > 0 {
		if _, err := c.deliver(b.t.Context()); err != nil {
			return
		}
	}
}

// events returns what an output has, each as "type address".
func (b *bench) events(name string) (events []string) {
	text, _ := os.ReadFile(b.cfg.Outputs[name].File)
	for line := range bytes.Lines(text) {
		var e struct{ Type, Address, Public string }
		if json.Unmarshal(line, &e) == nil { // else it is being written
			events = append(events, strings.TrimSpace(e.Type+" "+e.Address+" "+e.Public))
		}
	}
	return events
}

// want compares without the order, which is that of random pseudonyms.
func (b *bench) want(name string, events ...string) {
	b.t.Helper()
	got := b.events(name)
	slices.Sort(got)
	if slices.Sort(events); !slices.Equal(got, events) {
		b.t.Fatalf("output %s: got %q, want %q", name, got, events)
	}
}

func TestOnlyCustomersAreRevealed(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.7", "192.0.2.1", "2001:db8:10:ff::1")
	b.infect("100.64.0.7").Public = b.name("203.0.113.9")
	b.must(b.poll(0, 1))
	b.want("prompt", "infected 198.51.100.7", "infected 2001:db8:10::/56", "infected 100.64.0.7 203.0.113.9")
	b.must(b.poll(0, 0)) // the other output is tried again
	audit, err := os.ReadFile(b.deps.AuditFile)
	if err != nil || bytes.Count(audit, []byte(`"revealed"`)) != 4 || bytes.Contains(audit, []byte(b.name("192.0.2.1"))) {
		t.Errorf("got %v and the audit file\n%swant a line for each customer and for the NAT", err, audit)
	}
	b.list.CustomersKnown = false
	if err := b.poll(1, 1); err == nil || !strings.Contains(err.Error(), "collector.customers") {
		t.Errorf("an appliance without customers: got %v", err)
	}
	b.deps.Customers = nil
	if _, err := New(b.cfg, b.deps); !errors.Is(err, ErrNoCustomers) {
		t.Errorf("a configuration without customers: got %v", err)
	}
}

func TestNothingWithoutAuditLine(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.7")
	b.must(os.WriteFile(b.deps.AuditFile, []byte("broken\n"), 0o600))
	if err := b.poll(0, 1); err == nil {
		t.Error("a broken chain is no error")
	}
	b.want("prompt")
	b.must(os.Remove(b.deps.AuditFile))
	b.must(b.poll(0, 0))
	b.want("prompt", "infected 198.51.100.7")
}

// While the state cannot be saved, as on a full disk, nothing is sent and so nothing is audited.
func TestNoAuditLineWithoutEvent(t *testing.T) {
	b := newBench(t)
	b.must(b.poll(0, 1))
	obstacle := b.deps.Store.path(stateName) + atomicfile.TempSuffix
	b.must(os.MkdirAll(filepath.Join(obstacle, "in the way"), 0o700))
	b.infect("198.51.100.7")
	for range 3 {
		if err := b.poll(1, 1); err == nil {
			t.Error("a state that is not saved is no error")
		}
	}
	b.want("prompt")
	b.must(os.RemoveAll(obstacle))
	b.must(b.poll(0, 0))
	b.want("prompt", "infected 198.51.100.7")
	audit, err := os.ReadFile(b.deps.AuditFile)
	if err != nil || bytes.Count(audit, []byte(`"revealed"`)) != 1 {
		t.Errorf("got %v and the audit file\n%swant one line for the one event", err, audit)
	}
}

func TestQuietNeedsFlows(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.7")
	b.must(b.poll(0, 1))
	b.must(b.poll(300, 1)) // after an outage: one slice counts
	b.must(b.poll(1, 0))
	b.status.Contacts = 0 // a rebuild
	b.must(b.poll(1, 1))
	b.must(b.poll(-5, 1)) // a restore
	b.status.Collectors = []api.Collector{{Name: "pop", LeftOut: true}}
	b.must(b.poll(1, 1))
	b.status.Collectors = []api.Collector{{Name: "pop", SilentSince: b.list.Epoch.End.Add(time.Hour)}}
	b.must(b.poll(1, 1))
	b.status.Collectors, b.status.Ready = nil, false
	if err := b.poll(1, 1); err == nil {
		t.Error("a detector that is not ready is no error")
	}
	b.want("prompt", "infected 198.51.100.7")
	b.status.Ready = true
	b.must(b.poll(1, 1))
	b.want("prompt", "infected 198.51.100.7", "quiet 198.51.100.7")
}

func TestPagesOfOneEpoch(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.1", "198.51.100.2", "198.51.100.3")
	b.onPage = func() { b.list.Epoch.Seq++ }
	if err := b.poll(0, 1); !errors.Is(err, errListChanged) {
		t.Errorf("got %v, want %v", err, errListChanged)
	}
	b.onPage = sync.OnceFunc(func() {
		b.list.Epoch.Seq++
		b.list.Hosts = []api.ListedHost{b.list.Hosts[2], b.list.Hosts[0], b.list.Hosts[1]}
	})
	b.must(b.poll(0, 1))
	b.want("prompt", "infected 198.51.100.1", "infected 198.51.100.2", "infected 198.51.100.3")
}

func TestKeyRotation(t *testing.T) {
	b := newBench(t)
	b.cfg.QuietAfter = time.Hour
	b.infect("198.51.100.7")
	b.must(b.poll(0, 1))
	_, err := b.keys.Rotate()
	b.must(err)
	b.infect("198.51.100.7") // now under both names
	b.must(b.poll(1, 1))
	b.must(b.keys.Erase(1))
	b.must(os.Mkdir(filepath.Dir(b.cfg.Outputs["late"].File), 0o700))
	b.must(b.poll(1, 1))
	b.want("prompt", "infected 198.51.100.7")
	b.want("late", "infected 198.51.100.7")

	b.list.Hosts[1].Pseudonym = strings.Replace(b.list.Hosts[1].Pseudonym, "p1.2.", "p1.3.", 1)
	if err := b.poll(1, 1); !errors.Is(err, pseudonym.ErrNoGeneration) {
		t.Errorf("a key file that is behind the collectors': got %v", err)
	}
	b.must(os.Remove(b.deps.KeyFile))
	_, err = pseudonym.CreateKeyFile(b.deps.KeyFile, pseudonym.DefaultRealm, 56)
	if b.must(err); !strings.Contains(fmt.Sprint(b.poll(1, 1)), "another key file") {
		t.Error("another key file is no error")
	}
}

func TestLostStateSkipsNoEvent(t *testing.T) {
	b := newBench(t)
	b.infect("198.51.100.7")
	b.must(b.poll(0, 1))
	b.must(os.Remove(b.deps.Store.path(stateName)))
	b.must(b.poll(0, 1))
	b.want("prompt", "infected 198.51.100.7", "infected 198.51.100.7")
}

// A first start with a long list, with the service's goroutines, and reveal running beside it.
func TestStopAndResume(t *testing.T) {
	b := newBench(t)
	b.cfg.MaxPerHour, b.cfg.Interval = 2, 5*time.Millisecond
	b.infect("198.51.100.1", "198.51.100.2", "198.51.100.3")
	preview, err := DryRun(t.Context(), b.cfg, b.deps)
	if files, _ := os.ReadDir(string(b.deps.Store)); err != nil || len(preview.Held) != 3 || len(files) > 0 {
		t.Fatalf("dry run: got %+v, %v and the files %v", preview, err, files)
	}
	s, err := New(b.cfg, b.deps)
	b.must(err)
	b.must(s.Start(t.Context()))
	defer func() { b.must(s.Stop(t.Context())) }()
	if _, err := b.deps.Store.claim(); err == nil {
		t.Error("a second service can start")
	}
	await := func(done func(*Status) bool) {
		t.Helper()
		for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
			_, err := pseudonym.Reveal(b.keys.Keys, b.deps.AuditFile, pseudonym.Request{User: "a", Case: "b", Reason: "c", Pseudonyms: []string{b.name("198.51.100.9")}})
			b.must(err)
			status, err := b.deps.Store.Status(b.cfg)
			if b.must(err); done(status) {
				return
			} else if time.Now().After(end) {
				t.Fatalf("got %+v", status)
			}
		}
	}
	await(func(s *Status) bool { return len(s.Held) == 3 })
	if _, err := Resume(b.deps, 2); err == nil {
		t.Error("resume releases more than the operator saw")
	}
	b.want("prompt")
	_, err = Resume(b.deps, 3)
	b.must(err)
	await(func(s *Status) bool { return s.Pending["late"] == 3 && s.Pending["prompt"] == 0 })
	b.must(os.Mkdir(filepath.Dir(b.cfg.Outputs["late"].File), 0o700))
	await(func(s *Status) bool { return s.Pending["late"] == 0 })
	b.want("late", "infected 198.51.100.1", "infected 198.51.100.2", "infected 198.51.100.3")
	_, err = pseudonym.VerifyAudit(b.deps.AuditFile)
	b.must(err)
}

// addresses is a network without accounting.
type addresses struct{}

func (addresses) IsSubscriber(string) bool              { return false }
func (addresses) IsOnline(string) finding.Answer        { return finding.AnswerUnknown }
func (addresses) Seal(_, _ *notice.Event) notice.Sealed { return notice.Sealed{} }
func (addresses) Of(_ *notice.Claim, customer string) notice.Holder {
	return notice.Holder{Customer: customer}
}

// Whatever state file is accepted can be shown, stepped and changed, and is accepted again.
func FuzzState(f *testing.F) {
	const findings = `"findings":[{"case":1,"weight":85,"flow":{"time":"2026-12-17T10:03:21Z"}}]`
	f.Add([]byte(`{"version":1,"customers":{"a":{` + findings + `,"held":true}},"seq":1,"queue":[{"seq":1,` + findings + `}]}`))
	f.Add([]byte(`{"version":1,"customers":{"a":{` + findings + `,"held":true,"last":{"type":"quiet",` + findings + `}}}}`))
	f.Add([]byte(`{"version":1,"customers":{"a":null}}`))
	f.Add([]byte(`{"version":1,"customers":{"a":{` + findings + `,"claims":[{"kind":"scan","withdrawn":"feed"}],"released":["scan"]}}}`))
	f.Add([]byte(`{"version":1,"customers":{"a":{` + findings + `,"last":{"type":"infected",` + findings + `},"claims":[{"case":1,"server":"b"}],"review":[{}]}}}`))
	f.Add([]byte(`{"version":1,"customers":{"a":{` + findings + `,"last":{"type":"infected",` + findings + `},"joined":[{"last":null}]}}}`))
	f.Add([]byte(`{"version":1,"customers":{"a":{"held":true}},"moved":{"b":"2026-12-17T10:03:21Z"}}`))
	const claim = `{"finding":{"case":1,"weight":85,"flow":{"time":"2026-12-17T10:03:21Z"}},"stage":`
	f.Add([]byte(`{"version":2,"customers":{"a":{"incidents":[{"claims":[` + claim + `"held"},` + claim + `"sent"}],"last":{"type":"quiet",` + findings + `}}]}}}`))
	f.Add([]byte(`{"version":2,"customers":{"a":{"incidents":[{"claims":[null,{"stage":"discarded"}]},null]}}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		st, err := parseState(text)
		if err != nil {
			return
		}
		statusOf(st)
		st.Discard(2)
		st.Resume()
		st.Step(notice.View{Watched: 48 * time.Hour, Harmless: map[uint32]bool{1: true}, Holders: addresses{}}, DefaultConfig().rules())
		if text, err = json.Marshal(st); err != nil {
			return // a time that JSON reads but does not write
		}
		if _, err := parseState(text); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	})
}
