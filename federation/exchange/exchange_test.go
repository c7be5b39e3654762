package exchange

import (
	"context"
	"fmt"
	"net"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/flowhound/flowhound/federation/wire"
)

func TestMain(m *testing.M) {
	if say := os.Getenv(echoVariable); say != "" {
		fmt.Fprintln(os.Stderr, echo(say))
		os.Exit(1)
	}
	goleak.VerifyTestMain(m)
}

// names are the members' names by place.
const names = "abcdefgh"

// ring starts the exchanges of n members on loopback.
func ring(t testing.TB, n int, cfg Config) (all []*Exchange, members []wire.Member) {
	t.Helper()
	for i := range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		members = append(members, wire.Member{Name: names[i : i+1], Address: l.Addr().String()})
		all = append(all, start(t, l, cfg))
	}
	return all, members
}

// start starts an exchange that the end of the test stops.
func start(t testing.TB, l net.Listener, cfg Config) *Exchange {
	e := New(cfg)
	served := make(chan error)
	go func() { served <- e.Serve(l) }()
	t.Cleanup(func() {
		e.Stop()
		if err := <-served; err != nil {
			t.Errorf("Serve: %v", err)
		}
	})
	return e
}

// deadline bounds what would otherwise hang when it is broken.
func deadline(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// An exchange that is stopped before it serves, and twice, ends without an error.
func TestStopFirst(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	e := New(Config{})
	e.Stop()
	e.Stop()
	if err := e.Serve(l); err != nil {
		t.Errorf("Serve: %v", err)
	}
}
