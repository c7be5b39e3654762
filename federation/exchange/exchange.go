// Package exchange carries what the members of the ring tell each other over
// gRPC: the messages of an epoch that they rank together, and questions.
//
//	                 this member                        another member
//	Meet ──► Send ──► stream of this epoch and sender ──► Receive ◄── Meet
//	Ask  ───────────► request … answer ◄───────────────── Config.Answer
//
// In each epoch a member opens one stream to each other member and only writes
// to it. A stream that comes before its epoch has begun here waits unread, so
// that gRPC's flow control holds its sender back. Requests, which come every
// second, reuse their connection.
package exchange

import (
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
)

// Config is how a member speaks with the others.
type Config struct {
	// Identity is what this member shows the others, all connections with which
	// are then encrypted. Default none, for tests on one machine.
	Identity *identity.Identity
	// Admits says who may come, and be asked. Default the detectors of a ring.
	Admits func(identity.ID) bool
	// Answer writes the answer to another member's request. An error after the
	// first bytes tells that member that the answer is not whole.
	Answer func(ctx context.Context, request []byte, answer io.Writer) error
}

const (
	// maxWaiting is how many streams may wait for an epoch to begin here. Each
	// takes at most window bytes.
	maxWaiting = 64
	window     = 1 << 20
	// handshakeTimeout is how long somebody who connects may take to say who it is.
	handshakeTimeout = 5 * time.Second
)

// Exchange is one member's end of all streams. It is safe for concurrent use.
type Exchange struct {
	cfg     Config
	server  *grpc.Server
	refused [Refusals]atomic.Uint64
	waiting chan struct{} // one for each stream whose meeting is awaited
	idle    pool

	mu     sync.Mutex    // guards what follows
	newest *Meeting      // nil before the first
	next   chan struct{} // closed when the next meeting begins
}

// New returns an exchange that listens to nobody yet.
func New(cfg Config) *Exchange {
	if cfg.Admits == nil {
		cfg.Admits = func(id identity.ID) bool { return id.Role == identity.Detector }
	}
	e := &Exchange{cfg: cfg, waiting: make(chan struct{}, maxWaiting), next: make(chan struct{})}
	e.idle.maxAge = maxAge
	e.idle.connections = map[wire.Member]*connection{}
	e.server = grpc.NewServer(
		grpc.Creds(cfg.credentials(cfg.Admits)),
		grpc.ForceServerCodecV2(codec{}),
		grpc.MaxRecvMsgSize(maxFrame),
		grpc.StaticStreamWindowSize(window),
		grpc.StaticConnWindowSize(window),
		grpc.ConnectionTimeout(handshakeTimeout),
		grpc.MaxConcurrentStreams(1), // see connection
		grpc.WaitForHandlers(true),
	)
	e.server.RegisterService(&service, e)
	return e
}

// credentials secure connections with those that admits accepts.
func (c Config) credentials(admits func(identity.ID) bool) credentials.TransportCredentials {
	if c.Identity == nil {
		return insecure.NewCredentials()
	}
	return credentials.NewTLS(c.Identity.TLS(admits))
}

// service is what members may call. On a Send stream bytes go one way; its end
// goes back.
var service = grpc.ServiceDesc{
	ServiceName: "flowhound.Exchange",
	HandlerType: (*any)(nil),
	Streams: []grpc.StreamDesc{
		sendStream: {StreamName: "Send", ClientStreams: true, ServerStreams: true,
			Handler: func(e any, s grpc.ServerStream) error { return e.(*Exchange).receive(s) }},
		askStream: {StreamName: "Ask", ServerStreams: true,
			Handler: func(e any, s grpc.ServerStream) error { return e.(*Exchange).answer(s) }},
	},
}

// Places in service.Streams.
const (
	sendStream = iota
	askStream
)

// Serve accepts the other members' connections until Stop, and closes l.
func (e *Exchange) Serve(l net.Listener) error {
	if err := e.server.Serve(l); err != grpc.ErrServerStopped { // Stop came first
		e.server.Stop() // open connections must not suggest that this member can be reached
		return err
	}
	return nil
}

// Stop ends the meeting, all streams that came, and the idle connections. It may be
// called twice.
func (e *Exchange) Stop() {
	e.mu.Lock()
	if e.newest != nil {
		e.newest.Close()
	}
	e.mu.Unlock()
	e.idle.close()
	e.server.Stop()
}

// Refused returns how many streams were refused or broken off, by reason.
func (e *Exchange) Refused() (counts [Refusals]uint64) {
	for r := range counts {
		counts[r] = e.refused[r].Load()
	}
	return counts
}

// open opens a stream to a member, on a connection of its own that ends with it.
func (e *Exchange) open(ctx context.Context, to wire.Member, stream int, opts ...grpc.CallOption) (grpc.ClientStream, error) {
	c, err := e.dial(to)
	if err != nil {
		return nil, err
	}
	s, err := c.open(ctx, stream, opts...)
	if err != nil {
		c.close()
		return nil, err
	}
	context.AfterFunc(s.Context(), c.close)
	return s, nil
}
