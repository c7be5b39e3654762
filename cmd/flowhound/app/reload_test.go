package app

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/internal/lifecycle"
	"github.com/flowhound/flowhound/internal/peer"
)

// A reload that is refused leaves the roles as they were.
func TestFailedReloadKeepsRoles(t *testing.T) {
	cfg := testConfig(t)
	cfg.HTTP.WebConfig = write(t, t.TempDir(), "web.yml", "basic_auth_users:\n  ben: "+hound+"\n")
	cfg.HTTP.Roles = RolesConfig{Read: []string{"ben"}}
	a := runWith(t, cfg, new(peer.Said), func() (Config, error) { return cfg, nil })
	wantRole := func(role string) {
		t.Helper()
		_, got := request(t, http.DefaultClient, "ben", "GET", "http://"+a.HTTPAddress()+"/api/v1/login", "")
		if !strings.Contains(got, `"role":"`+role+`"`) {
			t.Errorf("got %s, want the role %s", got, role)
		}
	}
	cfg.HTTP.Roles = RolesConfig{Admin: []string{"ben"}}
	cfg.Collector.Subscribers.Lines = filepath.Join(t.TempDir(), "missing.csv")
	if err := a.reload(t.Context()); err == nil || errors.Is(err, lifecycle.ErrPartlyReloaded) {
		t.Fatalf("a missing file of lines: got %v, want a plain refusal", err)
	}
	wantRole("read")

	cfg.Collector.Subscribers.Lines = ""
	ended, cancel := context.WithCancel(t.Context()) // so the log does not answer
	cancel()
	if err := a.reload(ended); !errors.Is(err, lifecycle.ErrPartlyReloaded) {
		t.Fatalf("without the log: got %v, want ErrPartlyReloaded", err)
	}
	wantRole("read")

	if err := a.reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	wantRole("admin")
}

// The section report is another service's. The appliance only shows whether it has an output.
func TestReloadOfReport(t *testing.T) {
	cfg, said := testConfig(t), new(peer.Said)
	a := runWith(t, cfg, said, func() (Config, error) { return cfg, nil })
	url := "http://" + a.HTTPAddress() + "/api/v1/tickets"
	_, before := request(t, http.DefaultClient, "", "GET", url, "")
	cfg.Report.MaxPerHour++
	cfg.Report.Outputs = map[string]output.Config{"siem": {Format: "flowhound", File: filepath.Join(t.TempDir(), "siem")}}
	if err := a.reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(said.String(), "need a restart") {
		t.Error("the section report needs no restart of the appliance")
	}
	if _, after := request(t, http.DefaultClient, "", "GET", url, ""); after == before {
		t.Errorf("got %s with and without an output", after)
	}
}
