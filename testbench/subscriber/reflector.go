package subscriber

// reflector is an open UDP service that answers requests with a victim's forged address.
type reflector struct {
	port          uint16
	replies, size int64 // packets for each request, and their bytes
	fragments     int64 // further ones for each request, which have no ports
	otherPort     bool  // it replies from an ephemeral port, as some SSDP stacks do
}

// play is abused against another victim each hour, for 10 minutes. It gets at least 10 requests a
// second, and sends at least 2,000 packets.
func (r reflector) play(d *day) {
	const minutes, requestBytes = 10, 70
	requests := minutes * max(600, 120_000/(r.replies+r.fragments))
	for after := 0.0; after+hour <= d.seconds(); after += hour {
		d := d.part(after, hour).during(minutes * minute)
		asked := d.from(d.anybody(), r.port)
		answered := asked
		if r.otherPort {
			answered.port = d.ephemeral()
		}
		d.hold(datagrams(udp, requests, requestBytes, 0, 0, 0).reversed(), asked)
		d.hold(datagrams(udp, 0, 0, requests*r.replies, r.size, 0).reversed(), answered)
		d.hold(datagrams(udp, 0, 0, requests*r.fragments, 1300, 0).reversed(), socket{self: d.self, peer: asked.peer})
	}
}
