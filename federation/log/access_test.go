package log

import (
	"context"
	"crypto/tls"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// A log that listens speaks TLS only, and lets in nobody without a certificate of its
// ring.
func TestAccess(t *testing.T) {
	ring := startRing(t)
	other := startRing(t) // somebody else's
	f := func(what string, good bool, options ...nats.Option) {
		t.Helper()
		conn, err := nats.Connect("nats://"+ring.cfg.Listen, options...)
		if good != (err == nil) {
			t.Errorf("%s: %v", what, err)
		}
		if err == nil {
			conn.Close()
		}
	}
	f("a detector", true, ring.remote().identify()...)
	f("a collector", true, ring.pop().identify()...)
	stranger := other.cfg.Identity.TLS(admits)
	stranger.VerifyConnection = nil // trusts everybody
	f("a stranger", false, nats.Secure(stranger))
	f("nobody", false)
	f("no certificate", false, nats.Secure(&tls.Config{InsecureSkipVerify: true}))
	f("a machine that expects another ring", false, other.remote().identify()...)
	if got := ring.cfg.Identity.Refused()[identity.RefusedStranger]; got != 2 {
		t.Errorf("%d strangers refused, want 2", got)
	}
}

// A forwarder whose certificate has expired goes on when it gets a new one, without a
// restart. Nothing that it forwards can be read on the way.
func TestRenewal(t *testing.T) {
	ring, local, dir := startRing(t), open(t, testConfig(t.TempDir())), t.TempDir()
	ring.invite(dir, -time.Minute)
	remote := ring.remote()
	remote.Identity = identityIn(t, dir)
	address, wire := peer.Tap(t, ring.cfg.Listen)
	remote.URL = "nats://" + address
	f := startForwarder(t, local, remote)
	p := startPop(t, local)
	for ring.cfg.Identity.Refused()[identity.RefusedExpired] == 0 {
		time.Sleep(time.Millisecond)
	}
	ring.invite(dir, time.Hour)
	p.flushes(t, 3)
	f.caughtUp()
	same(t, history(t, ring.l), history(t, local))
	if !wire.Has(`"tls_required":true`) || wire.Has(collectorName) {
		t.Error("what is forwarded can be read on the way")
	}
}

// An operator's own NATS server takes part with an invitation as its certificate.
func TestInvitedServer(t *testing.T) {
	ring, dir := startRing(t), t.TempDir()
	invite(t, ring.authority, dir, identity.ID{Role: identity.Detector, Name: "nats1"}, time.Hour)
	file := filepath.Join(dir, "identity.pem")
	opts := &server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, JetStream: true, StoreDir: dir, NoSigs: true, MaxPayload: maxPayload, TLSTimeout: 5}
	var err error
	if opts.TLSConfig, err = server.GenTLSConfig(&server.TLSConfigOpts{CertFile: file, KeyFile: file, CaFile: file, Verify: true}); err != nil {
		t.Fatal(err)
	}
	ns, err := server.NewServer(opts)
	if err != nil {
		t.Fatal(err)
	}
	ns.Start()
	defer ns.Shutdown()
	if !ns.ReadyForConnections(startTimeout) {
		t.Fatal("the server is not ready")
	}
	remote := ring.remote()
	remote.URL = "nats://" + ns.Addr().String()
	add(t, open(t, remote), 0, "close 1")
}

// A collector neither ends a slice nor touches the streams or reads what
// other collectors told. What it may do, the tests of the forwarder show.
func TestCollectorAccess(t *testing.T) {
	ring := startRing(t)
	add(t, ring.l, 0, "contacts.0 secret", "commit.other {}")
	pop := ring.pop()
	conn, err := nats.Connect(pop.URL, pop.identify()...)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	f := func(what string, try func(ctx context.Context) error) {
		t.Helper()
		ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		defer cancel()
		if err := try(ctx); err == nil {
			t.Errorf("%s: no error", what)
		}
	}
	f("close", func(ctx context.Context) error {
		_, err := js.Publish(ctx, subjectPrefix+wire.CloseKey, []byte("x"))
		return err
	})
	f("another's commit", func(ctx context.Context) error {
		_, err := js.Publish(ctx, subjectPrefix+wire.CommitKey("pop-2"), []byte("x"))
		return err
	})
	f("delete", func(ctx context.Context) error { return js.DeleteStream(ctx, streamName) })
	stream, err := js.Stream(limit(t), streamName)
	if err != nil {
		t.Fatal(err)
	}
	f("purge", func(ctx context.Context) error { return stream.Purge(ctx) })
	f("read", func(ctx context.Context) error {
		_, err := stream.GetMsg(ctx, 1)
		return err
	})
	for _, keys := range [][]string{nil, {"contacts.0"}, {"contacts.0", "commit.*"}, {">"}} {
		f(fmt.Sprintf("consume %q", keys), func(ctx context.Context) error {
			_, err := stream.CreateConsumer(ctx, consumerOf(keys))
			return err
		})
	}
	f("listen", func(ctx context.Context) error {
		s, err := conn.SubscribeSync(">")
		if err != nil {
			return err
		}
		add(t, ring.l, 0, "contacts.0 secret", "commit.another {}")
		_, err = s.NextMsgWithContext(ctx)
		return err
	})
}
