package kafka

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/flowhound/flowhound/internal/peer"
)

// The client takes a broker that hangs up on a wrong login for one that is away, and tries again
// for 30 s without a word.
func TestRefusedLoginIsLogged(t *testing.T) {
	b := newBroker(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "flowhound", "geheim"))
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("falsch\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cfg, said := b.config(), new(peer.Said)
	cfg.SASL = SASL{"plain", "flowhound", password}
	c, err := Open(cfg, slog.New(slog.NewTextHandler(said, nil)))
	if err != nil {
		t.Fatal(err)
	}
	r := &reader{Consumer: c, t: t}
	ctx, stop := context.WithCancel(t.Context())
	var receiving sync.WaitGroup
	receiving.Go(func() { _ = c.Receive(ctx, func(Batch) {}) })
	defer c.Close()
	defer receiving.Wait()
	defer stop()
	r.eventually("a warning", func() bool { return said.String() != "" })
	if got := said.String(); !strings.Contains(got, "check kafka.sasl") || strings.Contains(got, "falsch") {
		t.Errorf("got %q, want a hint at the login, without the password", got)
	}
}
