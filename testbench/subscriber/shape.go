package subscriber

import "github.com/flowhound/flowhound/internal/flow"

// IANA's protocol numbers, and ICMP's types as routers export them in the destination port.
const (
	icmp, tcp, udp, esp = 1, 6, 17, 50

	echoRequest, echoReply, portUnreachable = 8 << 8, 0, 3<<8 | 3
)

const (
	syn, ack, psh, fin, rst = flow.TCPSyn, flow.TCPAck, flow.TCPPsh, flow.TCPFin, flow.TCPRst

	synBytes, ackBytes, rstBytes = 60, 52, 40 // with IPv4 and the usual options
	segmentBytes                 = 1448
)

// packets are some packets that are alike.
type packets struct {
	n, size int64
	flags   uint8
}

// half is one direction of a connection. The packets of open come at its start, those of close at
// its end, and the others evenly in between.
type half struct{ open, data, acks, close packets }

func (h *half) packets() int64 { return h.open.n + h.data.n + h.acks.n + h.close.n }

// shape is a connection without its ends and its start. out is what the subscriber sends.
type shape struct {
	proto   uint8
	tookMS  int64
	out, in half
	inbound bool // the peer begins
}

// socket are the ends of a connection. With ICMP the ports are the types that each end receives.
type socket struct {
	self, peer     flow.Addr
	port, peerPort uint16
}

// reversed returns the same connection, opened by the peer.
func (s shape) reversed() shape {
	s.out, s.in, s.inbound = s.in, s.out, !s.inbound
	return s
}

// segments returns the packets that carry a payload in at least so many writes.
func segments(payload, writes int64) packets {
	n := max(writes, (payload+segmentBytes-1)/segmentBytes)
	if payload == 0 {
		return packets{}
	}
	return packets{n, ackBytes + payload/n, psh | ack}
}

// session returns a whole TCP connection: bytes sent and received in so many requests. Every second
// segment is acknowledged by a packet of its own.
func session(sent, received, requests int64, seconds float64) shape {
	up, down := segments(sent, requests), segments(received, requests)
	end := packets{1, ackBytes, fin | ack}
	return shape{
		proto: tcp, tookMS: int64(seconds * 1000),
		out: half{packets{1, synBytes, syn}, up, packets{2 + down.n/2, ackBytes, ack}, end},
		in:  half{packets{1, synBytes, syn | ack}, down, packets{1 + up.n/2, ackBytes, ack}, end},
	}
}

// ignored returns a TCP connection whose SYNs get no answer. They are repeated after 1, 2, 4 … s.
func ignored(syns int64) shape {
	return shape{proto: tcp, tookMS: (1<<(syns-1) - 1) * 1000, out: half{data: packets{syns, synBytes, syn}}}
}

// refused returns a TCP connection to a closed port.
func refused() shape {
	s := ignored(1)
	s.in.close = packets{1, rstBytes, rst | ack}
	return s
}

// halfOpen returns a SYN from a raw socket to an open port: the sender's kernel resets the answer.
func halfOpen() shape {
	return shape{
		proto: tcp, tookMS: 2 * answerMS,
		out: half{open: packets{1, rstBytes, syn}, close: packets{1, rstBytes, rst}},
		in:  half{open: packets{1, 44, syn | ack}},
	}
}

// datagrams returns an exchange without TCP: packets and their size in each direction.
func datagrams(proto uint8, sent, sentSize, received, receivedSize int64, seconds float64) shape {
	return shape{
		proto: proto, tookMS: int64(seconds * 1000),
		out: half{data: packets{n: sent, size: sentSize}}, in: half{data: packets{n: received, size: receivedSize}},
	}
}

// halfOf guesses the packets of an unsampled record from its counters and the union of its flags.
func halfOf(r *flow.Record) (h half) {
	n, bytes, flags := int64(r.Packets), int64(r.Bytes), r.TCPFlags
	if n == 0 {
		return half{}
	}
	if r.Proto != tcp {
		const stream = 1000 // packets
		var larger int64
		if n >= stream { // one size would make a transfer look crafted; two keep its sum
			larger = bytes % n
		}
		return half{data: packets{n: n - larger, size: bytes / n}, acks: packets{n: larger, size: bytes/n + 1}}
	}
	answer := uint8(0)
	if r.Direction == flow.ToCaller {
		answer = ack
	}
	if flags&syn != 0 {
		h.open = packets{1, min(synBytes, bytes/n), syn | answer}
	}
	if flags&(fin|rst) != 0 && n > h.open.n {
		h.close = packets{1, min(ackBytes, bytes/n), flags&(fin|rst|ack) | answer}
	}
	n, bytes = n-h.open.n-h.close.n, bytes-h.open.size-h.close.size
	switch payload := bytes - n*ackBytes; {
	case n == 0:
	case flags&ack == 0 && flags&syn != 0, flags == syn|ack && answer != 0 && bytes <= n*synBytes: // repeated
		h.data = packets{n, bytes / n, h.open.flags}
	case flags&ack == 0:
		h.data = packets{n, bytes / n, flags}
	case payload <= 0:
		h.acks = packets{n, bytes / n, ack}
	default:
		h.data = segments(payload, min(payload/100+1, (n+1)/2))
		h.data.n = min(h.data.n, n)
		h.data.size = ackBytes + payload/h.data.n
		h.acks = packets{n - h.data.n, ackBytes, ack}
	}
	return h
}
