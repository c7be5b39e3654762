package flow

// SetICMP puts type<<8 | code where [Record.ICMPType] reads it. It changes only ICMP and ICMPv6 records.
func (r *Record) SetICMP(typeCode uint16) {
	if r.Proto != protoICMP && r.Proto != protoICMP6 {
		return
	}
	// Some exporters leave their ICMP field empty and use the destination port.
	isInPort := typeCode == 0 && r.SrcPort == 0
	if isInPort {
		return
	}
	r.SrcPort = 0
	r.DstPort = typeCode
}
