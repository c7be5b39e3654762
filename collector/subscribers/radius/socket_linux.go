package radius

import (
	"net"

	"golang.org/x/sys/unix"
)

// tune asks for a large receive buffer, and for the destination address of each request. The server
// works without either, so errors are ignored.
func tune(conn *net.UDPConn) {
	_ = conn.SetReadBuffer(receiveBuffer)
	raw, err := conn.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Control(func(socket uintptr) {
		fd := int(socket)
		// Without CAP_NET_ADMIN the size stays cut to rmem_max.
		_ = unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, receiveBuffer)
		if unix.SetsockoptInt(fd, unix.IPPROTO_IPV6, unix.IPV6_RECVPKTINFO, 1) != nil {
			_ = unix.SetsockoptInt(fd, unix.IPPROTO_IP, unix.IP_PKTINFO, 1)
		}
	})
}

// replyControl returns the control message that sends a response from the address to which the request
// went, as clients accept no other. The routing table still chooses the interface.
func replyControl(received []byte) []byte {
	if len(received) < unix.SizeofCmsghdr {
		return nil
	}
	header, data, _, err := unix.ParseOneSocketControlMessage(received)
	switch {
	case err != nil:
	case header.Level == unix.IPPROTO_IP && len(data) == unix.SizeofInet4Pktinfo:
		return unix.PktInfo4(&unix.Inet4Pktinfo{Spec_dst: [4]byte(data[4:8])})
	case header.Level == unix.IPPROTO_IPV6 && len(data) == unix.SizeofInet6Pktinfo:
		return unix.PktInfo6(&unix.Inet6Pktinfo{Addr: [16]byte(data[:16])})
	}
	return nil
}
