package exchange

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
)

// maxAge is how long a connection is reused. A firewall that closes a port lets open
// connections pass, but the next meeting needs a new one: heartbeats must notice that.
const maxAge = 30 * time.Second

// connection leads to one member, and carries one stream at a time: a heartbeat never
// waits behind a long answer.
//
//	dial ──► in use ──► whole answer ──► idle ──► next request ──► in use
//	            │ error, or the caller     │ maxAge, a new or expired
//	            ▼ gives up                 ▼ certificate, Stop
//	          closed                     closed
//
// So a connection to a member that has died, hangs or is cut off costs one request.
type connection struct {
	*grpc.ClientConn
	to       wire.Member
	dialed   time.Time
	revision identity.Revision // of this member's identity, before the handshake
	peer     peer.Peer         // who gave the last answer
	expiry   *time.Timer       // runs while it is idle
}

// dial returns a new connection to a member. Its first stream connects it.
func (e *Exchange) dial(to wire.Member) (*connection, error) {
	isMeant := func(id identity.ID) bool { return id.Name == to.Name && e.cfg.Admits(id) }
	revision := e.revision()
	conn, err := grpc.NewClient("passthrough:///"+to.Address,
		grpc.WithTransportCredentials(e.cfg.credentials(isMeant)),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(codec{}), grpc.MaxCallRecvMsgSize(maxFrame)),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 2, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: 5 * time.Second,
		}),
		grpc.WithNoProxy(),
	)
	if err != nil {
		return nil, err
	}
	return &connection{ClientConn: conn, to: to, dialed: time.Now(), revision: revision}, nil
}

// connect returns the idle connection to a member, or else a new one.
func (e *Exchange) connect(to wire.Member) (*connection, error) {
	c := e.idle.take(to)
	if c == nil {
		return e.dial(to)
	}
	isRenewed := c.revision != e.revision()
	if isRenewed || c.hasExpired() {
		c.close()
		return e.dial(to)
	}
	return c, nil
}

func (e *Exchange) revision() identity.Revision {
	if e.cfg.Identity == nil {
		return identity.Revision{}
	}
	return e.cfg.Identity.Revision()
}

// open opens a stream, by its place in service.Streams.
func (c *connection) open(ctx context.Context, stream int, opts ...grpc.CallOption) (grpc.ClientStream, error) {
	desc := &service.Streams[stream]
	return c.NewStream(ctx, desc, "/"+service.ServiceName+"/"+desc.StreamName, opts...)
}

// hasExpired reports whether the certificate that the member showed is no longer valid.
func (c *connection) hasExpired() bool {
	info, isEncrypted := c.peer.AuthInfo.(credentials.TLSInfo)
	return isEncrypted && time.Now().After(info.State.PeerCertificates[0].NotAfter)
}

func (c *connection) close() { _ = c.Close() } // fails only if it is closed

// pool holds at most one idle connection to each member. It is safe for concurrent use.
type pool struct {
	maxAge time.Duration // [maxAge], unless a test sets another

	mu          sync.Mutex                  // guards what follows
	connections map[wire.Member]*connection // nil after close
}

// take removes the connection to a member and returns it, nil if there is none.
func (p *pool) take(to wire.Member) *connection {
	p.mu.Lock()
	defer p.mu.Unlock()
	c := p.connections[to]
	if c == nil {
		return nil
	}
	delete(p.connections, to)
	c.expiry.Stop()
	return c
}

// put keeps a connection for the next request, or closes it.
func (p *pool) put(c *connection) {
	p.mu.Lock()
	defer p.mu.Unlock()
	isClosed := p.connections == nil
	remaining := p.maxAge - time.Since(c.dialed)
	if isClosed || remaining <= 0 || p.connections[c.to] != nil {
		c.close()
		return
	}
	p.connections[c.to] = c
	c.expiry = time.AfterFunc(remaining, func() { p.expire(c) })
}

// expire closes a connection, unless it is in use again.
func (p *pool) expire(c *connection) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.connections[c.to] == c {
		delete(p.connections, c.to)
		c.close()
	}
}

// close closes the idle connections, and all that are put later.
func (p *pool) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.connections {
		c.expiry.Stop()
		c.close()
	}
	p.connections = nil
}
