package app

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/internal/peer/shadowserver"
)

// Each reload takes effect while the server of another feed hangs.
func TestDownloadsFollowReloads(t *testing.T) {
	routes := http.NewServeMux()
	routes.Handle("/", shadowserver.New("k3y", "s3cr3t"))
	routes.Handle("/k3y/c2", shadowserver.Answer(http.StatusOK, "203.0.113.5:443\n"))
	routes.HandleFunc("/hangs", func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)
	cfg, said, dir := testConfig(t), new(peer.Said), t.TempDir()
	cfg.Collector.Feeds = seeds.Feeds{
		"slow":      {Role: wire.C2, Path: filepath.Join(dir, "slow"), URL: server.URL + "/hangs"},
		"threatfox": {Role: wire.C2, Path: filepath.Join(dir, "c2"), URL: server.URL + "/{key}/c2", KeyFile: filepath.Join(dir, "key")},
		"reports": {
			Role: wire.Infected, Path: filepath.Join(dir, "reports"), Source: seeds.Shadowserver,
			URL: server.URL + shadowserver.BasePath, KeyFile: write(t, dir, "pair", "k3y wrong"),
		},
	}
	a := runWith(t, cfg, said, func() (Config, error) { return cfg, nil })
	reload := func(wanted ...string) {
		t.Helper()
		if err := a.reload(t.Context()); err != nil {
			t.Fatal(err)
		}
		shown := func() string {
			_, metrics := request(t, http.DefaultClient, "", "GET", "http://"+a.HTTPAddress()+"/metrics", "")
			_, listed := request(t, http.DefaultClient, "", "GET", "http://"+a.HTTPAddress()+"/api/v1/seeds", "")
			return fmt.Sprint("problems: ", a.downloadProblems(), metrics, listed)
		}
		for _, want := range wanted {
			for begin := time.Now(); !strings.Contains(shown(), want); time.Sleep(10 * time.Millisecond) {
				if time.Since(begin) > time.Minute {
					t.Fatalf("got %v, want %q there, in the metrics or in the seeds", a.downloadProblems(), want)
				}
			}
		}
	}
	if got := a.downloads.States(); len(got) > 0 {
		t.Fatalf("without services: got the downloads %v", got)
	}
	cfg.Services = []string{FeedsService}
	reload("Invalid HMAC", "flowhound setup shadowserver", "no such file", "flowhound setup feed", "failing_downloads 2")
	cfg.Services = nil
	reload("problems: []")
	cfg.Services = []string{FeedsService}
	reload("failing_downloads 2")
	write(t, dir, "key", "k3y")
	write(t, dir, "pair", "k3y s3cr3t")
	reload("lists no report", `"role":"c2"`, "failing_downloads 0")
	for _, unwanted := range []string{"k3y", "need a restart", "level=ERROR"} {
		if strings.Contains(said.String(), unwanted) {
			t.Errorf("the log has %q", unwanted)
		}
	}
}

// A pipe stands for a file that takes long to read.
func TestStopDoesNotWaitForAFeed(t *testing.T) {
	cfg, path := testConfig(t), filepath.Join(t.TempDir(), "c2")
	cfg.Collector.Feeds = seeds.Feeds{"c2": {Role: wire.C2, Path: path}}
	var pipe *os.File
	t.Cleanup(func() { _ = pipe.Close() }) // after the stop
	a := run(t, cfg)
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	a.collector.Load().ReloadFeeds()
	pipe, err := os.OpenFile(path, os.O_WRONLY, 0) // returns once the collector reads
	if err != nil {
		t.Fatal(err)
	}
}
