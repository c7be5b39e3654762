package quality

import "github.com/flowhound/flowhound/internal/flow"

const handshake = flow.TCPSyn | flow.TCPAck

// readAllFlags takes the flags from the records that contradict themselves: SYNs that were never
// answered, in packets that are full of data.
func readAllFlags(records []flow.Record) {
	const leastData = 80 // bytes of a packet; it only spares most records the exact test
	for i := range records {
		r := &records[i]
		// Half of an edge's records are SYNs, so a branch on the flags alone would often be mispredicted.
		isSmall := (r.Bytes - leastData*r.Packets - 1) >> 63
		if uint64(r.TCPFlags&handshake^flow.TCPSyn)|isSmall == 0 && contradicts(r) {
			r.TCPFlags = 0
		}
	}
}

// contradicts reports whether a record without an ACK has several packets with data.
func contradicts(r *flow.Record) bool {
	return r.Proto == tcp && r.TCPFlags&handshake == flow.TCPSyn && r.CarriesData() && !r.Single()
}

// readFirstFlags corrects records whose flags may be those of the first packet only. Such flags hold for
// the whole record only if its other packets are copies of the first.
func readFirstFlags(records []flow.Record, flags Flags) {
	for i := range records {
		r := &records[i]
		if r.Single() || !mayHideMore(r) {
			continue
		}
		counted := r.Packets > 0 && r.Bytes > 0
		switch {
		case !counted && mayBeRetries(r):
		case !counted && r.TCPFlags == flow.TCPSyn:
			r.TCPFlags = 0
		case !counted:
		case !r.Repeats(), r.TCPFlags == handshake && r.CarriesData():
			r.TCPFlags |= flow.TCPAck | flow.TCPPsh // the connection went on
		case contradicts(r):
			r.TCPFlags = 0
		case mayBeDownload(r, flags):
			r.TCPFlags |= flow.TCPUnseen
		}
	}
}

// mayBeDownload reports whether the many packets of a SYN's record may be the ACKs that followed it.
func mayBeDownload(r *flow.Record, flags Flags) bool {
	const mostRetries = 20
	if r.TCPFlags&handshake != flow.TCPSyn || r.Packets <= mostRetries {
		return false
	}
	// Sampled flows seldom show which flags their exporter has, and as seldom begin with a download's SYN.
	return flags == FirstFlags || r.Sampling <= 1
}

// mayHideMore reports whether the flags of a TCP record are those of one packet that neither carries data
// nor ends the connection.
func mayHideMore(r *flow.Record) bool {
	const others = flow.TCPPsh | flow.TCPFin | flow.TCPRst
	return r.TCPFlags&others == 0 && r.TCPFlags&handshake != 0 && r.Proto == tcp
}

// mayBeRetries reports whether a record that lacks a counter is small enough for a SYN and its retries.
func mayBeRetries(r *flow.Record) bool {
	const synBytes = 80
	return r.Packets <= flow.ProbePackets && r.Bytes <= flow.ProbePackets*synBytes
}

// assumeReset reads bare packets of the size of a TCP reset as resets. A scanner's raw SYN has that size too.
// The two differ only in whether a probe came first, and this exporter does not show that. Another one may,
// but if that one has flags, the probe is dropped before the two records meet.
func assumeReset(r *flow.Record) {
	const padded4, bare6 = 46, 60 // bytes; Ethernet pads the 40 of IPv4
	if !r.Bare() {
		return
	}
	size := r.Bytes / max(r.Packets, 1)
	if r.Src.Is4() && (size == 40 || size == padded4) || !r.Src.Is4() && size == bare6 {
		r.TCPFlags = flow.TCPRst
	}
}
