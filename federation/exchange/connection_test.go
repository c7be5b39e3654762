package exchange

import (
	"context"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/credentials"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// port is a listener that counts its connections, and can cut them off.
type port struct {
	net.Listener
	accepted atomic.Int64
	cutOff   atomic.Int64 // so many of the first connections send nothing any more
}

func (p *port) Accept() (net.Conn, error) {
	conn, err := p.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &line{Conn: conn, port: p, number: p.accepted.Add(1)}, nil
}

type line struct {
	net.Conn
	port   *port
	number int64
}

func (l *line) Write(b []byte) (int, error) {
	if l.number <= l.port.cutOff.Load() {
		return len(b), nil
	}
	return l.Conn.Write(b)
}

// node is a detector with a certificate.
type node struct {
	*Exchange
	wire.Member
	dir  string
	port *port
	// asked, if set, is called for each request.
	asked atomic.Pointer[func()]
}

func newNode(t testing.TB, authority, name string) *node {
	t.Helper()
	n := &node{dir: t.TempDir(), Member: wire.Member{Name: name, Address: peer.FreeTCP(t)}}
	n.certify(t, authority)
	n.start(t)
	return n
}

// certify gives the node a new certificate, as an operator does.
func (n *node) certify(t testing.TB, authority string) {
	t.Helper()
	invitation, err := identity.Invite(authority, identity.ID{Role: identity.Detector, Name: n.Name}, "", time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(n.dir, "identity.pem"), invitation, 0o600); err != nil {
		t.Fatal(err)
	}
}

func (n *node) start(t testing.TB) {
	t.Helper()
	own, err := identity.Open(n.dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", n.Address)
	if err != nil {
		t.Fatal(err)
	}
	n.port = &port{Listener: l}
	n.Exchange = start(t, n.port, Config{Identity: own, Answer: n.reply})
	n.idle.maxAge = time.Hour
}

func (n *node) reply(context.Context, []byte, io.Writer) error {
	if asked := n.asked.Load(); asked != nil {
		(*asked)()
	}
	return nil
}

// hears fails the test unless a gets an answer from b, which has then had so many connections.
func hears(t *testing.T, what string, a, b *node, connections int64) {
	t.Helper()
	if err := asks(t, a.Exchange, b.Member); err != nil {
		t.Fatalf("%s: %v", what, err)
	}
	if got := b.port.accepted.Load(); got != connections {
		t.Fatalf("%s: got %d connections, want %d", what, got, connections)
	}
}

// twoNodes returns two nodes of which the first has a connection to the second.
func twoNodes(t *testing.T) (ring string, a, b *node) {
	t.Helper()
	ring = authority(t)
	a = newNode(t, ring, "a")
	b = newNode(t, ring, "b")
	hears(t, "first request", a, b, 1)
	return ring, a, b
}

func TestConnectionIsKept(t *testing.T) {
	_, a, b := twoNodes(t)
	for range 256 {
		hears(t, "next request", a, b, 1)
	}
	a.idle.expire(a.idle.connections[b.Member])
	hears(t, "after it expired", a, b, 2)
	a.idle.maxAge = 0
	hears(t, "last request of an old connection", a, b, 2)
	hears(t, "first request of the next one", a, b, 3)
}

// A request does not wait for another one's answer.
func TestConnectionIsBusy(t *testing.T) {
	_, a, b := twoNodes(t)
	var arrived sync.WaitGroup
	arrived.Add(3)
	meet := func() {
		arrived.Done()
		arrived.Wait()
	}
	b.asked.Store(&meet)
	var asking sync.WaitGroup
	for range 3 {
		asking.Go(func() {
			if err := asks(t, a.Exchange, b.Member); err != nil {
				t.Error(err)
			}
		})
	}
	asking.Wait()
	b.asked.Store(nil)
	hears(t, "afterwards", a, b, 3)
}

// A member that starts again is reached at once, without a backoff.
func TestConnectionAfterRestart(t *testing.T) {
	_, a, b := twoNodes(t)
	b.Stop()
	for range 3 {
		if asks(t, a.Exchange, b.Member) == nil {
			t.Fatal("a stopped member answers")
		}
	}
	b.start(t)
	hears(t, "after the restart", a, b, 1)
}

// A connection that has gone silent costs one request.
func TestConnectionAfterPartition(t *testing.T) {
	_, a, b := twoNodes(t)
	ctx, giveUp := context.WithCancel(deadline(t))
	b.asked.Store((*func())(&giveUp))
	b.port.cutOff.Store(1)
	answer, err := a.Ask(ctx, b.Member, []byte(question))
	if err == nil {
		_, err = io.ReadAll(answer)
	}
	if err == nil {
		t.Fatal("a member that is cut off answers")
	}
	hears(t, "next request", a, b, 2)
}

// A renewal at either end fails no request, and no connection outlives its certificates.
func TestConnectionAfterRenewal(t *testing.T) {
	ring, a, b := twoNodes(t)
	a.certify(t, ring)
	hears(t, "the client renewed", a, b, 2)
	b.certify(t, ring)
	hears(t, "the server renewed", a, b, 2)
	shown := a.idle.connections[b.Member].peer.AuthInfo.(credentials.TLSInfo)
	shown.State.PeerCertificates[0].NotAfter = time.Now().Add(-time.Hour)
	hears(t, "the server's old certificate expired", a, b, 3)
}

// A node with a new authority neither answers nor asks the nodes of the old one.
func TestConnectionAfterRevocation(t *testing.T) {
	for _, who := range []string{"client", "server"} {
		_, a, b := twoNodes(t)
		answered := func() { t.Errorf("the %s has a new authority, and a request got through", who) }
		b.asked.Store(&answered)
		changed := map[string]*node{"client": a, "server": b}[who]
		changed.certify(t, authority(t))
		if asks(t, a.Exchange, b.Member) == nil {
			t.Errorf("the %s has a new authority: got no error", who)
		}
		if got := changed.cfg.Identity.Refused()[identity.RefusedStranger]; got == 0 {
			t.Errorf("the %s counts no refused certificate", who)
		}
	}
}

// BenchmarkHeartbeat measures both ends of a request without an answer.
func BenchmarkHeartbeat(b *testing.B) {
	ring := authority(b)
	from := newNode(b, ring, "a")
	to := newNode(b, ring, "b")
	for b.Loop() {
		answer, err := from.Ask(b.Context(), to.Member, []byte("hello"))
		if err == nil {
			_, err = io.Copy(io.Discard, answer)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
}
