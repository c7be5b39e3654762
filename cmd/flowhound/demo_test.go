package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench"
)

// A demonstration that is kept says what to type, that works as it is printed, and
// Ctrl-C leaves nothing behind.
func TestDemoKeep(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	dir := t.TempDir()
	out := new(peer.Said)
	cmd := exec.Command("flowhound", "demo", "--keep", "--hosts", "5000")
	cmd.Env = append(os.Environ(), "TMPDIR="+dir)
	cmd.Stdout, cmd.Stderr = out, out
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	a := &appliance{t: t, cmd: cmd}
	defer func() { _ = cmd.Process.Kill() }()
	a.await("last command", hangTimeout, func() bool { return strings.Contains(out.String(), "--reason demonstration\n") })
	_, commands, _ := strings.Cut(out.String(), "\n  export")
	shown, err := exec.Command("sh", "-ec", "export"+commands).CombinedOutput()
	first := regexp.MustCompile(`case \d+`).FindString(commands)
	for _, want := range []string{" open of ", first + ": open", first + ": botnet", "ADDRESS", "SUBSCRIBER", "@example.net (session ", "infected, bot score"} {
		if !strings.Contains(string(shown), want) {
			t.Errorf("want %q, got error %v after%s\n%s", want, err, commands, shown)
		}
	}
	if err := cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Errorf("after SIGINT: %v", err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

// A demonstration with 100,000 hosts shows the infected customers, and a botnet beside harmless
// cases, as an operator sees them, then the truth with its words, and how little of it an ISP's edge sees.
func TestDemoTeaches(t *testing.T) {
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	var out, said peer.Said
	code := cli.Run(t.Context(), newRoot(), []string{"demo", "--hosts", "100000", "--probes", "20", "--web", "5"}, nil, &out, &said)
	want := regexp.MustCompile(`(?s)^The C2 server \S+ which is in no feed, was found.*8 of the 30 customers that use this server on TCP 5976 are scanning TCP 23.*` +
		`\n\nBOT_SCORE .*c2: connected to a C2 server.*likely a botnet[^\n]*exchange little data.*probably harmless: file sharing.*` +
		`This is the ground truth.*` +
		`overlay: a P2P group.*Significance \(gain\) measures.*the botnet was found.*11 of 11 scanners\n +2 of 2 spammers\n +3 of 3 bots that.*` +
		`0 of 22 hidden bots of the unknown C2 server; 22 on the watch list.*\s0 of \d+ benign.*` +
		`its hidden bots are case \d+.*` +
		`edge sees only 1?\d(\.\d)? % of them`)
	if code != 0 || !want.MatchString(out.String()) {
		t.Errorf("exit status %d, want %v in\n%s%s", code, want, out.String(), said.String())
	}
}

// Programs get the measured network, and the move that a second appliance follows.
func TestDemoJSON(t *testing.T) {
	t.Parallel()
	peer.Slow(t, "runs the demo")
	var out, said peer.Said
	code := cli.Run(t.Context(), newRoot(), []string{"demo", "--output", "json", "--hosts", "30000", "--probes", "20", "--web", "5"}, nil, &out, &said)
	var got testbench.DemoResult
	if err := json.Unmarshal([]byte(out.String()), &got); err != nil || code != 0 {
		t.Fatalf("exit status %d, error %v:\n%s%s", code, err, out.String(), said.String())
	}
	if got.Unlisted == nil || got.Unlisted.Move == nil {
		t.Fatalf("no move in %s", out.String())
	}
	move := got.Unlisted.Move
	if move.PoolLeftOut == "" || !strings.Contains(move.Event, "has taken over 30 bots") {
		t.Errorf("got %+v, want the pool left out, and the move in the case's history", move)
	}
	if move.Followed != 30 || move.Accused != 0 {
		t.Errorf("got %+v, want 30 bots followed, and no miner accused", move)
	}
}

// Without prefixes a demonstration shows what it costs to know no customer, so it names none.
func TestDemoWithoutPrefixes(t *testing.T) {
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	var out peer.Said
	cli.Run(t.Context(), newRoot(), []string{"demo", "--no-prefixes", "--hosts", "5000", "--probes", "0", "--web", "0"}, nil, &out, &out)
	got := out.String()
	if !strings.Contains(got, "because no customer prefixes are set") || strings.Contains(got, "RADIUS") {
		t.Errorf("want outside hosts on the infected list, and no subscribers, in\n%s", got)
	}
}
