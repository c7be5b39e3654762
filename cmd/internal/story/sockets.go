package story

import (
	"context"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/input/udp"
)

// socket stands in for a UDP socket: a goroutine that waits for a real one would stop the virtual clock.
// It loses nothing while it is open. It is a [collector.Input] and a [radius.Socket].
type socket struct {
	packets chan udp.Packet
	closed  chan struct{}
	close   func()
}

func newSocket() *socket {
	const buffered = 64 // packets, so that sender and receiver need not take turns for each
	s := &socket{packets: make(chan udp.Packet, buffered), closed: make(chan struct{})}
	s.close = sync.OnceFunc(func() { close(s.closed) })
	return s
}

// send passes on a copy of a datagram.
func (s *socket) send(from netip.Addr, datagram []byte) {
	const port = 50_000
	data := append(make([]byte, 0, len(datagram)+udp.Slack), datagram...)
	select {
	case s.packets <- udp.Packet{From: netip.AddrPortFrom(from, port), Data: data}:
	case <-s.closed:
	}
}

// Close implements both interfaces.
func (s *socket) Close() error {
	s.close()
	return nil
}

// Workers implements [collector.Input].
func (s *socket) Workers() int { return 1 }

// Source implements [collector.Input].
func (s *socket) Source(int) collector.Source { return s }

// Stats implements [collector.Input].
func (s *socket) Stats() []udp.SocketStats { return nil }

// Refused implements [collector.Input].
func (s *socket) Refused() error { return nil }

// Receive implements [collector.Source].
func (s *socket) Receive(ctx context.Context, handle func([]udp.Packet)) error {
	for {
		select {
		case p := <-s.packets:
			handle([]udp.Packet{p})
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// ReadMsgUDPAddrPort implements [radius.Socket].
func (s *socket) ReadMsgUDPAddrPort(b, _ []byte) (n, controlSize, flags int, from netip.AddrPort, err error) {
	select {
	case p := <-s.packets:
		return copy(b, p.Data), 0, 0, p.From, nil
	case <-s.closed:
		return 0, 0, 0, netip.AddrPort{}, os.ErrDeadlineExceeded
	}
}

// WriteMsgUDPAddrPort implements [radius.Socket]. The BNG of a story does not retry, and reads no answer.
func (s *socket) WriteMsgUDPAddrPort(b, _ []byte, _ netip.AddrPort) (n, controlSize int, err error) {
	return len(b), 0, nil
}

// SetReadDeadline implements [radius.Socket], whose server sets one only to end its reading.
func (s *socket) SetReadDeadline(time.Time) error { return s.Close() }

// LocalAddr implements [radius.Socket].
func (s *socket) LocalAddr() net.Addr { return new(net.UDPAddr) }
