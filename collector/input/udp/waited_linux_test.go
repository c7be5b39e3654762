package udp_test

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/input/udp"
)

// Waited is never less than the time that a datagram spent in the socket.
func TestWaited(t *testing.T) {
	const stall = 50 * time.Millisecond
	s := open(t, udp.Config{Addresses: []string{"127.0.0.1:0"}, Workers: 1})
	conn, err := net.Dial("udp", s.Addresses()[0].String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	sendAndStall := func() {
		if _, err := conn.Write([]byte("flows")); err != nil {
			t.Fatal(err)
		}
		time.Sleep(stall)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	received := 0
	sendAndStall() // before the start
	err = s.Worker(0).Receive(ctx, func(batch []udp.Packet) {
		if got := batch[0].Waited; got < stall {
			t.Errorf("datagram %d: got %v, want %v or more", received, got, stall)
		}
		if received++; received == 2 {
			cancel()
			return
		}
		sendAndStall() // in the handler
	})
	if err != nil {
		t.Fatal(err)
	}
}
