package exchange

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
)

// Ask sends a request of at most 1 MiB to a member and returns its answer, which
// ends with io.EOF if it is whole. A member that cannot be reached is an error
// at once, here or from the first Read. The caller ends ctx when it wants no
// more.
func (e *Exchange) Ask(ctx context.Context, member wire.Member, request []byte) (io.Reader, error) {
	c, err := e.connect(member)
	if err != nil {
		return nil, err
	}
	s, err := c.ask(ctx, request)
	if err != nil {
		c.close()
		return nil, err
	}
	claim := context.AfterFunc(ctx, c.close)
	return &response{reader: reader{stream: s}, connection: c, idle: &e.idle, claim: claim}, nil
}

// ask sends a request, and returns the stream of its answer.
func (c *connection) ask(ctx context.Context, request []byte) (grpc.ClientStream, error) {
	s, err := c.open(ctx, askStream, grpc.Peer(&c.peer))
	if err != nil {
		return nil, err
	}
	if err := s.SendMsg(request); err != nil && err != io.EOF { // Read tells why it ended
		return nil, err
	}
	return s, s.CloseSend()
}

// response reads an answer, and keeps the connection if the answer is whole.
type response struct {
	reader
	connection *connection
	idle       *pool
	claim      func() bool // true once, unless the caller's context has closed the connection
}

// Read implements io.Reader.
func (r *response) Read(p []byte) (int, error) {
	n, err := r.reader.Read(p)
	if err == nil || !r.claim() {
		return n, err
	}
	if err == io.EOF {
		r.idle.put(r.connection)
	} else {
		r.connection.close()
	}
	return n, err
}

// Asker returns who asks, from the context that Config.Answer gets: by its certificate, nobody
// where connections are not encrypted.
func Asker(ctx context.Context) identity.ID {
	state, isEncrypted := handshake(ctx)
	if !isEncrypted {
		return identity.ID{}
	}
	return identity.Of(state)
}

// handshake returns the TLS state of the connection on which a stream came.
func handshake(ctx context.Context) (state tls.ConnectionState, isEncrypted bool) {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return state, false
	}
	info, isEncrypted := p.AuthInfo.(credentials.TLSInfo)
	return info.State, isEncrypted
}

// recheck refuses a stream whose sender has lost its right since the handshake.
func (e *Exchange) recheck(s grpc.ServerStream) error {
	state, isEncrypted := handshake(s.Context())
	if !isEncrypted {
		return nil
	}
	if e.cfg.Identity.Recheck(state, e.cfg.Admits) != nil { // the reason is for this node's log
		return status.Error(codes.Unauthenticated, "bad certificate")
	}
	return nil
}

// answer handles another member's request.
func (e *Exchange) answer(s grpc.ServerStream) error {
	if err := e.recheck(s); err != nil {
		return err
	}
	var request mem.Reader
	if err := s.RecvMsg(&request); err != nil {
		return err
	}
	b, err := io.ReadAll(&request)
	if err != nil {
		return err
	}
	if e.cfg.Answer == nil {
		return status.Error(codes.Unimplemented, "this node answers no requests")
	}
	return e.cfg.Answer(s.Context(), b, writer{s})
}

// writer writes an answer to a stream.
type writer struct{ stream stream }

// Write implements io.Writer. It copies p, which gRPC would read later.
func (w writer) Write(p []byte) (int, error) {
	if err := send(w.stream, bytes.Clone(p)); err != nil {
		return 0, err
	}
	return len(p), nil
}
