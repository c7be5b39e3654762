package peer

import (
	"bytes"
	"net"
	"os"
	"testing"
	"time"
)

// Drain returns the datagrams that a loopback socket has received from senders that have finished. None
// of them may be empty.
func Drain(t testing.TB, conn *net.UDPConn) (datagrams [][]byte) {
	t.Helper()
	buf := make([]byte, 1<<16)
	isMarked := false
	for limit := 100 * time.Millisecond; ; {
		if err := conn.SetReadDeadline(time.Now().Add(limit)); err != nil {
			t.Fatal(err)
		}
		n, err := conn.Read(buf)
		switch {
		case os.IsTimeout(err) && !isMarked:
			// A deadline also passes while this process does not run. An empty datagram marks the true end.
			if _, err := conn.WriteTo(nil, conn.LocalAddr()); err != nil {
				t.Fatal(err)
			}
			isMarked = true
			limit = time.Minute
		case err != nil:
			t.Fatal(err)
		case n == 0:
			return datagrams
		default:
			datagrams = append(datagrams, bytes.Clone(buf[:n]))
		}
	}
}
