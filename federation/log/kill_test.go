package log

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/peer"
)

// natsServer is a NATS server as an operator runs it, JetStream on.
func natsServer(dir, port string) error {
	opts := &server.Options{Host: "127.0.0.1", JetStream: true, StoreDir: dir, SyncAlways: true, NoSigs: true, MaxPayload: maxPayload}
	if _, err := fmt.Sscan(port, &opts.Port); err != nil {
		return err
	}
	ns, err := server.NewServer(opts)
	if err != nil {
		return err
	}
	ns.Start()
	if !ns.ReadyForConnections(startTimeout) {
		return errors.New("the server is not ready")
	}
	fmt.Println(ns.Addr())
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
	return nil
}

// spool flushes as fast as it can into a log whose flushes a forwarder moves to
// url, if there is one, and prints each after it was acknowledged.
func spool(dir, url string) error {
	ctx := context.Background()
	l, err := Open(ctx, testConfig(dir), quiet())
	if err != nil {
		return err
	}
	failed := make(<-chan error)
	if url != "" {
		remote := DefaultConfig()
		remote.URL = url
		remote.Identity, _ = identity.Open(dir, quiet().Logger) // where the test made one
		f, err := NewForwarder(l, collectorName, remote, quiet())
		if err != nil {
			return err
		}
		f.Start()
		failed = f.Failed()
	}
	p, err := newPop(ctx, l, collectorName)
	if err != nil {
		return err
	}
	for {
		fmt.Println(fmt.Sprint(p.commit.StartedMS, "/", p.commit.Flush))
		if err := p.flush(ctx, 1+p.rng.IntN(30)); err != nil {
			return err
		}
		select {
		case err := <-failed:
			return err
		default:
		}
	}
}

// checkAcked fails unless every flush that was acknowledged is in a log's history
// once, and in its order.
func checkAcked(t *testing.T, acked, got []string) {
	t.Helper()
	for _, flush := range acked {
		i := slices.Index(got, flush)
		if i < 0 {
			t.Fatalf("flush %s was acknowledged and is gone, or out of order", flush)
		}
		got = got[i+1:]
	}
}

// Whenever the collector, the remote log or both die, no commit lacks a batch, and each
// flush that the local log acknowledged is there and arrives in the remote one: once
// and in order.
func TestKill(t *testing.T) {
	peer.Slow(t, "waits for a server to recover")
	dir, ringDir := t.TempDir(), t.TempDir()
	ring := start(t, nil, "server", ringDir, "-1")
	addr := ring.line(t)
	port := addr[strings.LastIndexByte(addr, ':')+1:]
	seed := peer.Seed(t)
	rng := rand.New(rand.NewPCG(seed, 0))
	pause := func() { time.Sleep(time.Duration(rng.IntN(300)) * time.Millisecond) }
	var acked []string
	for range 12 {
		p := start(t, nil, "spool", dir, "nats://"+addr)
		acked = append(acked, p.line(t))
		pause()
		if rng.IntN(2) == 0 {
			ring.kill()
			pause()
			ring = start(t, nil, "server", ringDir, port)
			ring.line(t)
			pause()
		}
		p.kill()
		for line := range p.lines {
			acked = append(acked, line)
		}
	}
	local := open(t, testConfig(dir))
	checkAcked(t, acked, historyAfterKills(t, local))
	remote := DefaultConfig()
	remote.URL = "nats://" + addr
	startForwarder(t, local, remote).caughtUp()
	got := historyAfterKills(t, open(t, remote))
	if !slices.Equal(got, historyAfterKills(t, local)) {
		t.Errorf("seed %d: the remote log has %d flushes, the local one %d", seed, len(got), len(historyAfterKills(t, local)))
	}
	t.Logf("seed %d: %d flushes, %d acknowledged", seed, len(got), len(acked))
}
