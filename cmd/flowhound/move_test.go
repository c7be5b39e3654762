package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/internal/reportfile"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// trialSettings turn on all that keeps a file in the state directory of one node.
const trialSettings = `services: [report, feeds]
slice: 1s
window: 1h
http: {listen: %q}
log: {listen: %q}
detector: {name: trial, snapshot_slices: 1}
collector:
  listen: [%q]
  flush: 200ms
  grace: 100ms
  customers: [%s]
  subscribers:
    radius: {listen: %q, from: [127.0.0.1], secret_file: $STATE_DIR/secrets/radius}
    lines: $STATE_DIR/lines.csv
  feeds:
    inbox: {role: infected, path: %q}
    c2: {role: c2, path: $STATE_DIR/downloads/c2.txt, url: "%s/{key}", key_file: $STATE_DIR/secrets/c2}
report:
  interval: 100ms
  listen: ""
  outputs:
    desk: {format: flowhound, url: %q}
    wall: {format: flowhound, file: %q, garden: {warning: 1h}}
`

const trialPassword = "a-long-password"

// trialNode is a node as flowhound setup leaves it in a checkout.
type trialNode struct{ *reportedISP }

func startTrialNode(t *testing.T) trialNode {
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	x := trialNode{&reportedISP{bng: exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: "the secret"}, hook: &ticketSystem{open: true}}}
	x.notifyingISP = &notifyingISP{stateDir: t.TempDir(), feed: t.TempDir()}
	x.appliance = &appliance{t: t, http: peer.FreeTCP(t), udp: peer.FreeUDP(t)}
	desk := httptest.NewServer(x.hook)
	t.Cleanup(desk.Close)
	feed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, outsider(45, 7)) }))
	t.Cleanup(feed.Close)
	putFiles(t, x.stateDir, map[string]string{
		"setup.yaml":     fmt.Sprintf(trialSettings, x.http, peer.FreeTCP(t), x.udp, subscriber.Network, x.bng.Server, x.feed, feed.URL, desk.URL, filepath.Join(t.TempDir(), "walled")),
		"secrets/radius": x.bng.Secret,
		"secrets/c2":     "key",
		"lines.csv":      fmt.Sprintf("%s/32,bakery\n%s/32,butcher\n", subscriber.Address(0), subscriber.Address(1)),
	})
	x.runNode()
	return x
}

// prepared returns a command that finds the state directory as under systemd.
func (x trialNode) prepared(args ...string) *exec.Cmd {
	cmd := exec.Command("flowhound", args...)
	cmd.Env = append(os.Environ(), "FLOWHOUND_STATE_DIR="+x.stateDir)
	return cmd
}

func (x trialNode) runNode(flags ...string) {
	x.t.Helper()
	x.start(x.prepared(append([]string{"run"}, flags...)...))
	x.await("readiness", hangTimeout, x.ready)
}

// says runs a command that must succeed and print a text.
func (x trialNode) says(want string, args ...string) string {
	x.t.Helper()
	cmd := x.prepared(args...)
	cmd.Stdin = strings.NewReader(trialPassword)
	said, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(said), want) {
		x.t.Fatalf("%q: got %v and %q, want %q", args, err, said, want)
	}
	return string(said)
}

// work gives the node a login, a session, and a ticket whose case it confirms and returns.
func (x trialNode) work() (number string) {
	x.says("", "login", "add", "anna", "--reveal")
	x.session("alice", subscriber.Address(7), 6, 0)
	stop := x.keepExporting("127.0.0.9", subscriber.Address(0))
	defer stop()
	number = fmt.Sprint(x.hook.await(x.appliance, "notice", &x.hook.accepted, 1)[0].Findings[0].Case)
	x.says("", "judge", number, "botnet", "--note", "seen in the trial")
	return number
}

func (x trialNode) awaitFiles(patterns ...string) {
	x.t.Helper()
	for _, pattern := range patterns {
		x.await(pattern, hangTimeout, func() bool {
			found, _ := filepath.Glob(filepath.Join(x.stateDir, pattern))
			return len(found) > 0
		})
	}
}

// wantWholeBackup compares a backup with the files that are there both before and after it.
func (x trialNode) wantWholeBackup() {
	x.t.Helper()
	var names []string
	_ = fs.WalkDir(os.DirFS(x.stateDir), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !strings.HasSuffix(name, atomicfile.TempSuffix) {
			names = append(names, name)
		}
		return nil
	})
	archive := filepath.Join(x.t.TempDir(), "backup.tar")
	x.says("keys and secrets", "backup", archive)
	made, err := backup.Check(x.t.Context(), strings.NewReader(textOf(archive)))
	if err != nil {
		x.t.Fatal(err)
	}
	for _, name := range names {
		_, err := os.Stat(filepath.Join(x.stateDir, name))
		if err == nil && made.Files[name] == "" && made.WhyOmitted(name) == "" {
			x.t.Errorf("%s is not in the backup: add it to the layout in cmd/internal/backup", name)
		}
	}
	if made.Files["downloads/c2.txt"] != "" {
		x.t.Error("a download is in the backup")
	}
}

func TestBackupForgetsNoFile(t *testing.T) {
	t.Parallel()
	x := startTrialNode(t)
	number := x.work()
	x.keepExporting("127.0.0.9", subscriber.Address(0))
	x.drop("today", sinkholed(subscriber.Address(7), 40000, 2))
	x.says("rib add", "reveal", "--case", number, "--only", "customers", "--reason", "test", "--output", "gobgp")
	networks := filepath.Join(t.TempDir(), "networks")
	putFiles(t, "", map[string]string{networks: "45.9.0.0/16\n"})
	x.says("", "league", "card", "--name", "trial", "--address", "127.0.0.1:1", "--networks", networks)
	cleanup := fmt.Sprintf(`{"customer": %q, "note": "reset"}`, subscriber.Address(7)) // it waits for accounting
	answer, err := http.Post("http://anna:"+trialPassword+"@"+x.http+"/api/v1/cleanups", "application/json", strings.NewReader(cleanup))
	if err != nil || answer.Body.Close() != nil {
		t.Fatal(err)
	}
	x.says("", "keys", "rotate")
	x.awaitFiles("downloads/c2.txt", "cleanups/*", "subscribers-reports", "snapshots/*.snapshot", "cases.copy", "templates.exporters")
	x.stop() // some files are written only now
	x.wantWholeBackup()
	x.runNode()
	x.wantWholeBackup()
}

// The steps of "Move a trial to the package" in docs/manual/backup.md.
func TestTrialMovesToThePackage(t *testing.T) {
	t.Parallel()
	x := startTrialNode(t)
	trial, installed := x.stateDir, t.TempDir()
	archive, config := filepath.Join(t.TempDir(), "trial.tar"), filepath.Join(t.TempDir(), "flowhound.yaml")
	number := x.work()
	startAppliance(t, installed).stop()
	x.await("record of the delivery", hangTimeout, func() bool {
		return !slices.Contains([]string{"", "0"}, strings.TrimSpace(textOf(filepath.Join(trial, "report", "desk.delivered"))))
	})
	x.stop()

	x.stateDir = installed
	x.says("secrets; the configuration", "backup", archive, "--state-dir", trial)
	putFiles(t, "", map[string]string{config: textOf(filepath.Join(trial, "setup.yaml"))})
	x.says("flowhound report resume", "restore", "--replace", archive, "-c", config)
	x.runNode("-c", config)
	for _, name := range []string{"keys", "logins.json", "secrets/radius", "secrets/c2"} {
		if got := textOf(filepath.Join(installed, name)); got == "" || got != textOf(filepath.Join(trial, name)) {
			t.Errorf("%s is not that of the trial", name)
		}
	}
	x.says("alice", "lookup", subscriber.Address(7).String(), "-c", config)
	x.session("bob", subscriber.Address(8), 1, 0)
	x.keepExporting("127.0.0.9", subscribers(0, 2)...)
	x.await("second bot", hangTimeout, func() bool {
		var list struct{ Infected int }
		said, _ := x.prepared("infected", "--output", "json", "-c", config).Output()
		_ = json.Unmarshal(said, &list) // there is no list before the first slice
		return list.Infected == 2
	})
	x.says("seen in the trial", "case", number, "-c", config)
	x.says("paused", "report", "status", "-c", config)
	if sent := x.hook.await(x.appliance, "notice", &x.hook.accepted, 1); len(sent) != 1 {
		t.Fatalf("before the resume: got %+v, want only the trial's notice", sent)
	}

	x.says("", "report", "resume", "-c", config)
	x.hook.await(x.appliance, "notice after the resume", &x.hook.accepted, 2)
	x.says("", "judge", number, "harmless", "--reason", "measurement", "-c", config)
	var story []string
	for _, e := range x.hook.await(x.appliance, "retractions", &x.hook.accepted, 4) {
		if e.Address == subscriber.Address(0).String() {
			story = append(story, e.Type, e.Incident)
		}
	}
	if want := []string{"infected", story[1], "retracted", story[1]}; !slices.Equal(story, want) {
		t.Errorf("the trial's ticket: got %q, want %q", story, want)
	}
}

// A report in local time is refused for a row from the future. It stays refused on a new machine,
// when that time has passed: its other rows would accuse the wrong subscribers.
func TestRestoreRemembersRefusedReport(t *testing.T) {
	t.Parallel()
	x := startTrialNode(t)
	past := sinkholed(subscriber.Address(7), 40000, 2)
	x.drop("today", sinkholed(subscriber.Address(7), 40000, -3))
	file := reportfile.Writer{Path: filepath.Join(x.stateDir, "subscribers-reports"), Generation: 1}
	keys, err := pseudonym.ReadKeyFile(filepath.Join(x.stateDir, "keys"))
	if err != nil {
		t.Fatal(err)
	}
	x.await("refusal", hangTimeout, func() bool {
		content, err := reportfile.Read(file.Path, keys.Keys)
		return err == nil && len(content.Discredited) == 1
	})

	// Five hours pass, for the report and for its refusal.
	x.stop()
	content, errRead := reportfile.Read(file.Path, keys.Keys)
	content.Discredited[0].Time, _ = time.Parse(time.DateTime, past[:len(time.DateTime)])
	file.Cipher, err = keys.Cipher(file.Generation)
	if err := errors.Join(errRead, err, file.Write(content)); err != nil {
		t.Fatal(err)
	}
	x.drop("today", past)
	x.runNode()

	archive := filepath.Join(t.TempDir(), "backup.tar")
	x.says("", "backup", archive)
	x.stop()
	x.stateDir = t.TempDir()
	x.says("flowhound report resume", "restore", archive)
	x.drop("copy", past) // the restored log still counts the first file
	x.runNode()
	x.await("refusal of both files", hangTimeout, func() bool { return strings.Contains(string(x.get("/api/v1/feeds")), `"bad_files":2`) })
}

// The command that restore prints puts the backup's configuration in place.
func TestRestoreNamesTheConfiguration(t *testing.T) {
	t.Parallel()
	saved := mistake{yaml: "services: [report]\n"}.write(t)
	fresh, _, _ := writeConfig(t, t.TempDir())
	archive := filepath.Join(t.TempDir(), "the backup.tar")
	invoke(t, "backup", archive, "-c", saved)
	_, said := invoke(t, "restore", archive, "-c", fresh)
	peer.Need(t, "tar")
	err := exec.Command("sh", "-c", regexp.MustCompile(`tar -x.*`).FindString(said)).Run()
	if err != nil || textOf(fresh) != textOf(saved) {
		t.Errorf("after %q: got %v and %q", said, err, textOf(fresh))
	}
}
