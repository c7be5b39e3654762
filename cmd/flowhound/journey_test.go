package main

import (
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/keyholder"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// journey is somebody's way from the mail of an alert to the end of a botnet, with an
// appliance whose clock the test turns on.
type journey struct {
	*peer.Browser
	t     *testing.T
	app   *app.App
	ahead atomic.Int64 // of its clock, in nanoseconds
	dir   string       // its state
	log   peer.Said
	base  string // URL
}

// The link in an alert's mail leads to the case; somebody judges it and asks for addresses,
// the holder of the key names them, and the list says whether it is over, until it is for a
// day. Nobody is hindered on the way, by a phone or otherwise.
func TestJourney(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("a day of slices")
	}
	j := &journey{Browser: peer.Browse(t), t: t, dir: t.TempDir()}
	defer j.start()()
	records, _, _ := dayWithOneCase(t)
	router := &appliance{t: t, udp: netip.MustParseAddrPort(j.app.Collector().Listening()[0])}
	for hours := 0; !j.alarmed(); hours++ {
		if hours == 6 { // two rankings in a row raise the alarm
			t.Fatalf("no alarm after %d hours\n%s", hours, j.log.String())
		}
		router.aheadMS = time.Duration(j.ahead.Load()).Milliseconds()
		router.send(t.Context(), "127.0.0.2", slices.Values(records))
		j.pass(1)
	}

	mail := j.mail()
	link := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(j.base) + `(/\S+)$`).FindStringSubmatch(mail.Text)
	if link == nil || !strings.Contains(mail.Subject, "looks like the control traffic of a botnet") {
		t.Fatalf("got mail %q, want one about a botnet with a link to %s", mail, j.base)
	}
	j.Screen(390, 844, "dark")
	j.see(link[1], "likely a botnet", "exchange little data with many peers each", "Request IP addresses")

	j.press("#judge-1")
	j.check("the dialog of the verdict")
	j.Eval(`const f = document.querySelector("#judge form"); f.verdict.value = "botnet reported"; f.verdict.dispatchEvent(new Event("change")); f.by.value = "anna"; f.note.value = "ticket 7"`)
	j.press("#judge .main")
	j.await("Verdict: botnet")
	j.await("Reported. By anna")

	request := j.ask("ticket 7")
	j.await("Not answered yet")
	named := strings.Split(j.reveal(request), "\n")
	j.await("✓ Answered")
	if address, _, _ := strings.Cut(named[1], ","); len(named) < 20 || strings.Contains(j.text(), address) {
		t.Errorf("%q is named on the page, or few of %q", address, named)
	}
	j.await("Addresses revealed")
	j.check("the case with its answer")

	j.see("/cases", "1 confirmed botnet: still active", "active now")
	j.pass(4) // the window is two slices: then nobody has seen it
	j.see("/cases", "1 confirmed botnet: not active now", "before the newest data")
	j.pass(24)
	j.see("/cases", "1 case triaged or gone")
	if text := j.text(); strings.Contains(text, "onfirmed") {
		t.Errorf("it is not over after a day:\n%s", text)
	}
	if len(j.Faults) > 0 {
		t.Errorf("the pages have faults: %q", j.Faults)
	}
}

// start starts the appliance, and returns what ends it.
func (j *journey) start() (stop func()) {
	// Its clock begins just after a full hour, so that no slice ends unless the test says so.
	j.ahead.Store(int64(time.Until(time.Now().Truncate(time.Hour).Add(time.Hour + time.Minute))))
	cfg := app.DefaultConfig()
	cfg.StateDir, cfg.Slice, cfg.Window = j.dir, time.Hour, 2*time.Hour
	cfg.Collector.Flush, cfg.Collector.Grace = 100*time.Millisecond, 0
	cfg.HTTP.Listen, cfg.Collector.Listen = "127.0.0.1:0", []string{"127.0.0.1:0"}
	var err error
	j.app, err = app.New(cfg, app.All, app.Deps{Logger: slog.New(slog.NewTextHandler(&j.log, nil)),
		Now: func() time.Time { return time.Now().Add(time.Duration(j.ahead.Load())) }})
	if err != nil {
		j.t.Fatal(err)
	}
	end, err := j.app.Background(j.t.Context())
	if err != nil {
		j.t.Fatal(err)
	}
	j.base = "http://" + j.app.HTTPAddress()
	return func() {
		if err := end(); err != nil {
			j.t.Error(err)
		}
	}
}

// alarmed reports whether a person is called to the first case.
func (j *journey) alarmed() bool {
	known := j.app.Detector().Cases()
	if len(known.All()) == 0 {
		return false
	}
	level, _ := known.Calls(&known.All()[0])
	return level == finding.Likely
}

// pass lets so many hours pass, a slice each. A clock that went by two at once would have
// been set.
func (j *journey) pass(hours int) {
	j.t.Helper()
	last := j.awaitEpoch(0)
	for range hours {
		j.ahead.Add(int64(time.Hour))
		last = j.awaitEpoch(last)
	}
}

// awaitEpoch waits for an epoch after a slice, and returns that of the newest.
func (j *journey) awaitEpoch(after flow.Slice) flow.Slice {
	j.t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if e, _ := j.app.Detector().Epoch(); e != nil && e.Slice > after {
			return e.Slice
		}
	}
	j.t.Fatalf("no epoch within a minute after that of slice %d\n%s", after, j.log.String())
	return 0
}

func (j *journey) text() string { return j.Eval("document.querySelector('main').innerText").(string) }

func (j *journey) await(text string) {
	j.t.Helper()
	j.Await(fmt.Sprintf("document.querySelector('main').innerText.includes(%q)", text))
}

// see opens a page, waits for what it has to say, and checks it.
func (j *journey) see(path string, texts ...string) {
	j.t.Helper()
	j.Open(j.base + path)
	for _, text := range texts {
		j.await(text)
	}
	j.check(path)
}

func (j *journey) check(what string) {
	j.t.Helper()
	if j.Eval("document.documentElement.scrollWidth > innerWidth") == true {
		j.t.Errorf("%s: wider than the screen", what)
	}
	if found := j.Axe(); found != "" {
		j.t.Errorf("%s: axe finds\n%s", what, found)
	}
}

func (j *journey) press(selector string) {
	j.t.Helper()
	j.Await(fmt.Sprintf("document.querySelector(%q)", selector))
	j.Eval(fmt.Sprintf("document.querySelector(%q).click()", selector))
}

// ask asks for all addresses, and returns the file that the page saves.
func (j *journey) ask(reason string) (file string) {
	j.t.Helper()
	j.Eval(`URL.createObjectURL = (blob) => { blob.text().then((text) => { window.saved = text; }); return "#"; }`)
	j.press("#ask")
	j.Eval(fmt.Sprintf("document.querySelector('#request input').value = %q", reason))
	j.press("#request .main")
	j.Await("window.saved && !document.querySelector('#handed').hidden")
	j.check("what to do with the request")
	j.press("#handed button")
	file = filepath.Join(j.t.TempDir(), "flowhound-case-1.json")
	if err := os.WriteFile(file, []byte(j.Eval("saved").(string)), 0o600); err != nil {
		j.t.Fatal(err)
	}
	return file
}

// reveal answers a request, as the holder of the key does.
func (j *journey) reveal(request string) string {
	j.t.Helper()
	cmd, out := keyholder.NewRevealCommand(), new(strings.Builder)
	cmd.SetOut(out)
	cmd.SetErr(io.Discard)
	cmd.SetArgs([]string{"--request", request, "--key", app.KeyFileIn(j.dir), "--server", j.base, "--output", "csv"})
	if err := cmd.Execute(); err != nil {
		j.t.Fatal(err)
	}
	return out.String()
}
