package peer

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"testing"
)

// Tests take their ports from below Linux's ephemeral range, so that no other socket gets
// one while its server has not started yet or is restarting.
const firstPort, ephemeralPort = 20_000, 32_768

// FreeTCP returns an unused TCP address on loopback, as host:port. No other test gets its
// port until this one ends.
func FreeTCP(t testing.TB) string {
	t.Helper()
	return reserve(t, func(address string) (io.Closer, error) { return net.Listen("tcp", address) }).String()
}

// FreeUDP is [FreeTCP] for UDP.
func FreeUDP(t testing.TB) netip.AddrPort {
	t.Helper()
	return reserve(t, func(address string) (io.Closer, error) { return net.ListenPacket("udp", address) })
}

// reserve returns an address at which listen succeeds. An abstract Unix socket, named after
// the port, is the lock between the test binaries that run at the same time.
func reserve(t testing.TB, listen func(address string) (io.Closer, error)) netip.AddrPort {
	t.Helper()
	var err error
	for range 1000 {
		port := uint16(firstPort + rand.IntN(ephemeralPort-firstPort))
		address := netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), port)
		var lock, socket io.Closer
		if lock, err = net.Listen("unix", fmt.Sprint("@flowhound-test-port-", port)); err != nil {
			continue
		}
		t.Cleanup(func() { _ = lock.Close() })
		if socket, err = listen(address.String()); err == nil {
			_ = socket.Close()
			return address
		}
	}
	t.Fatalf("no free port: %v", err)
	return netip.AddrPort{}
}
