package app

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/internal/problem"
	"github.com/flowhound/flowhound/internal/route"
)

func awaitProblem(t *testing.T, a *App, words string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		var list problem.List
		err := route.Get(t.Context(), a.LocalHandler(), "/api/v1/problems", &list)
		if strings.Contains(fmt.Sprint(list), words) {
			return
		}
		if err != nil || time.Now().After(deadline) {
			t.Fatalf("got %v and %v, want %q", list, err, words)
		}
	}
}

func TestChecklistOfEachRole(t *testing.T) {
	deps := Deps{Logger: slog.New(slog.DiscardHandler)}
	unstarted, err := New(testConfig(t), All, deps)
	if err != nil {
		t.Fatal(err)
	}
	awaitProblem(t, unstarted, "starting")
	awaitProblem(t, runRole(t, testConfig(t), DetectorOnly, deps), "Add a collector")

	cfg := testConfig(t)
	cfg.Log.URL = "nats://" + peer.FreeTCP(t)
	cfg.Collector.Name = "pop"
	cfg.Collector.Keys.File = filepath.Join(t.TempDir(), "keys")
	if _, err := cfg.Collector.Keys.Open(deps.Logger); err != nil {
		t.Fatal(err)
	}
	awaitProblem(t, runRole(t, cfg, CollectorOnly, deps), "contact log is unreachable")
}

func TestChecklistHasExpiredCertificate(t *testing.T) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{NotAfter: time.Date(2020, 2, 3, 0, 0, 0, 0, time.UTC)}
	certificate, certificateErr := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	both := append(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})...)

	cfg, dir := testConfig(t), t.TempDir()
	cfg.HTTP.WebConfig = filepath.Join(dir, "web.yml")
	err := errors.Join(certificateErr, keyErr,
		os.WriteFile(filepath.Join(dir, "web.pem"), both, 0o600),
		os.WriteFile(cfg.HTTP.WebConfig, []byte("tls_server_config: {cert_file: web.pem, key_file: web.pem}\n"), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	awaitProblem(t, run(t, cfg), "expired on 2020-02-03")
}
