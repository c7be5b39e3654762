package kea

import (
	"encoding/binary"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"
)

// patience bounds every wait: the machine may be busy.
const patience = time.Minute

// home is a customer's router, and the ids that the relay has for its line.
type home struct {
	mac                 []byte
	remoteID, circuitID string
}

// dhcpRelay sends the messages of homes to a server on loopback, as a relay agent does.
type dhcpRelay struct {
	t      *testing.T
	conn   *net.UDPConn
	server netip.AddrPort
}

func newRelay(t *testing.T, loopback netip.Addr) *dhcpRelay {
	listen := func() *net.UDPConn {
		conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(loopback, 0)))
		if err != nil {
			t.Fatal(err)
		}
		return conn
	}
	r := &dhcpRelay{t: t, conn: listen()}
	t.Cleanup(func() { r.conn.Close() })
	free := listen()
	defer free.Close()
	r.server = netip.AddrPortFrom(loopback, portOf(free))
	return r
}

func portOf(conn *net.UDPConn) uint16 { return conn.LocalAddr().(*net.UDPAddr).AddrPort().Port() }

func (r *dhcpRelay) send(message []byte) {
	r.t.Helper()
	if _, err := r.conn.WriteToUDPAddrPort(message, r.server); err != nil {
		r.t.Fatal(err)
	}
}

// ask repeats a message until it gets an answer that accept takes.
func (r *dhcpRelay) ask(message []byte, accept func(answer []byte) bool) {
	r.t.Helper()
	answer := make([]byte, 1500)
	for until := time.Now().Add(patience); time.Now().Before(until); {
		r.send(message)
		_ = r.conn.SetReadDeadline(time.Now().Add(200 * time.Millisecond))
		for {
			n, err := r.conn.Read(answer)
			if err != nil {
				break
			}
			if accept(answer[:n]) {
				return
			}
		}
	}
	r.t.Fatalf("Kea has not answered after %v", patience)
}

// The message types of DHCPv4 (RFC 2132 §9.6) and DHCPv6 (RFC 8415 §7.3).
const (
	request4, decline4, ack4, release4 = 3, 4, 5, 7
	request6, renew6, reply6, release6 = 3, 5, 7, 8
	relayForward                       = 12
)

func option4(code byte, value ...byte) []byte {
	return append([]byte{code, byte(len(value))}, value...)
}

// message4 returns a relayed message (RFC 2131 §2) about an address that the home has, or else wants.
func (h home) message4(kind byte, a netip.Addr, has bool) []byte {
	m := make([]byte, 236)
	copy(m, []byte{1, 1, 6, 1, 0, 0, kind, h.mac[5]}) // a request, Ethernet, one hop, the transaction
	copy(m[24:], []byte{127, 0, 0, 1})                // giaddr
	copy(m[28:], h.mac)
	m = slices.Concat(m, []byte{99, 130, 83, 99}, option4(53, kind), option4(54, 127, 0, 0, 1))
	if has {
		copy(m[12:], a.AsSlice())
	} else {
		m = append(m, option4(50, a.AsSlice()...)...)
	}
	agent := slices.Concat(option4(1, []byte(h.circuitID)...), option4(2, []byte(h.remoteID)...))
	return slices.Concat(m, option4(82, agent...), []byte{255})
}

// lease4 requests or renews an address.
func (r *dhcpRelay) lease4(h home, a netip.Addr, has bool) {
	r.t.Helper()
	r.ask(h.message4(request4, a, has), func(m []byte) bool {
		isForHome := len(m) > 240 && slices.Equal(m[28:34], h.mac)
		return isForHome && slices.Equal(findOption(m[240:], 1, 53), []byte{ack4})
	})
}

func option6(code uint16, parts ...[]byte) []byte {
	value := slices.Concat(parts...)
	head := binary.BigEndian.AppendUint32(nil, uint32(code)<<16|uint32(len(value)))
	return append(head, value...)
}

// message6 returns a message about an address and a prefix, which has passed the home's access node
// and then a router that adds ids of its own.
func (h home) message6(kind byte, a netip.Addr, p netip.Prefix) []byte {
	lifetimes := make([]byte, 8)
	identity := append([]byte{0, 0, 0, 1}, make([]byte, 8)...) // IAID, T1, T2
	m := slices.Concat([]byte{kind, 0, kind, h.mac[5]},
		option6(1, []byte{0, 3, 0, 1}, h.mac),            // the client's DUID-LL
		option6(2, []byte{0, 2, 0, 0, 0x7e, 0xd9, 1, 2}), // the server's DUID-EN
		option6(3, identity, option6(5, a.AsSlice(), lifetimes)),
		option6(25, identity, option6(26, lifetimes, []byte{byte(p.Bits())}, p.Addr().AsSlice())))
	m = forward(m, 0, h.circuitID, h.remoteID)
	return forward(m, 1, "uplink", "router")
}

func forward(m []byte, hops byte, interfaceID, remoteID string) []byte {
	link, sender := netip.MustParseAddr("2001:db8::1"), netip.MustParseAddr("fe80::1")
	broadbandForum := []byte{0, 0, 0x0d, 0xe9}
	return slices.Concat([]byte{relayForward, hops}, link.AsSlice(), sender.AsSlice(),
		option6(18, []byte(interfaceID)), option6(37, broadbandForum, []byte(remoteID)), option6(9, m))
}

// tell6 sends a message of DHCPv6, and waits for the reply.
func (r *dhcpRelay) tell6(h home, kind byte, a netip.Addr, p netip.Prefix) {
	r.t.Helper()
	r.ask(h.message6(kind, a, p), func(m []byte) bool {
		const relayHeader = 34
		for range 2 {
			m = findOption(m[min(relayHeader, len(m)):], 2, 9)
		}
		return len(m) > 4 && slices.Equal(m[:4], []byte{reply6, 0, kind, h.mac[5]})
	})
}
