package peer

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
)

// Wire is what went over some connections, both ways.
type Wire struct{ Said }

// Has reports whether text went over the wire as it is.
func (w *Wire) Has(text string) bool { return strings.Contains(w.String(), text) }

// Tap listens on loopback and passes every connection on to target. The wire keeps
// what is said on them, both ways.
func Tap(t testing.TB, target string) (address string, wire *Wire) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	wire = &Wire{}
	var tasks sync.WaitGroup
	t.Cleanup(tasks.Wait)
	t.Cleanup(func() { _ = l.Close() })
	tasks.Go(func() {
		for {
			from, err := l.Accept()
			if err != nil {
				return
			}
			to, err := net.Dial("tcp", target)
			if err != nil {
				_ = from.Close()
				continue
			}
			context.AfterFunc(t.Context(), func() { _ = from.Close() }) // a client may keep it open
			tasks.Go(func() { wire.pass(to, from) })
			tasks.Go(func() { wire.pass(from, to) })
		}
	})
	return l.Addr().String(), wire
}

// pass copies until either end closes.
func (w *Wire) pass(to, from net.Conn) {
	_, _ = io.Copy(io.MultiWriter(w, to), from)
	_ = to.Close()
	_ = from.Close()
}
