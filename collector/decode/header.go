package decode

import (
	"encoding/binary"
	"hash/maphash"

	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/internal/flow"
)

// Versions of the protocols without templates.
const (
	version5     = 5
	versionSFlow = flow.VersionSFlow // version 5 as well
)

// header is what all records of a message have in common.
type header struct {
	version    uint8
	domainID   uint32 // observation domain, engine (v5) or sub-agent (sFlow)
	sequence   uint32
	uptime     uint32 // ms, not of IPFIX
	exportMS   int64  // Unix ms, 0 for sFlow
	receivedMS int64
	count      uint32 // of records (v5, v9) or samples (sFlow)
	sampling   uint16 // mode and rate (v5)
	agent      uint64 // tells the sFlow agents of one exporter apart; 0 for all others
	truncated  bool   // the datagram is shorter than the header says

	reading clock.Reading // of exportMS, if the decoder corrects times
}

// bootMS returns the start of a v9 exporter's clock, 0 for other versions.
func (h *header) bootMS() int64 {
	if h.version != template.V9 {
		return 0
	}
	return h.exportMS - int64(h.uptime)
}

// readHeader reads the header of the datagram b, and returns what follows it, or why
// the datagram is refused.
func (h *header) readHeader(b []byte) (body []byte, why Reason) {
	if len(b) < 4 {
		return nil, TooShort
	}
	switch version := binary.BigEndian.Uint32(b); {
	case version>>16 == version5:
		return h.readNetFlow5(b)
	case version>>16 == template.V9:
		return h.readNetFlow9(b)
	case version>>16 == template.IPFIX:
		return h.readIPFIX(b)
	case version == 5:
		return h.readSFlow(b)
	}
	return nil, UnknownVersion
}

func (h *header) readNetFlow5(b []byte) ([]byte, Reason) {
	const size = 24
	if len(b) < size {
		return nil, TooShort
	}
	h.version = version5
	h.count = uint32(binary.BigEndian.Uint16(b[2:]))
	h.uptime = binary.BigEndian.Uint32(b[4:])
	h.exportMS = int64(binary.BigEndian.Uint32(b[8:]))*1000 + int64(binary.BigEndian.Uint32(b[12:])/1e6)
	h.sequence = binary.BigEndian.Uint32(b[16:])
	h.domainID = uint32(binary.BigEndian.Uint16(b[20:]))
	h.sampling = binary.BigEndian.Uint16(b[22:])
	h.truncated = size+int(h.count)*record5 > len(b)
	return b[size:], accepted
}

// readNetFlow9 follows RFC 3954 §5.1.
func (h *header) readNetFlow9(b []byte) ([]byte, Reason) {
	const size = 20
	if len(b) < size {
		return nil, TooShort
	}
	h.version = template.V9
	h.count = uint32(binary.BigEndian.Uint16(b[2:]))
	h.uptime = binary.BigEndian.Uint32(b[4:])
	h.exportMS = int64(binary.BigEndian.Uint32(b[8:])) * 1000
	h.sequence = binary.BigEndian.Uint32(b[12:])
	h.domainID = binary.BigEndian.Uint32(b[16:])
	return b[size:], accepted
}

// readIPFIX follows RFC 7011 §3.1.
func (h *header) readIPFIX(b []byte) ([]byte, Reason) {
	const size = 16
	if len(b) < size {
		return nil, TooShort
	}
	h.version = template.IPFIX
	h.truncated = int(binary.BigEndian.Uint16(b[2:])) > len(b)
	h.exportMS = int64(binary.BigEndian.Uint32(b[4:])) * 1000
	h.sequence = binary.BigEndian.Uint32(b[8:])
	h.domainID = binary.BigEndian.Uint32(b[12:])
	return b[size:], accepted
}

// agentSeed makes 64 bits of an agent's address: they only keep its sequence
// apart from other agents' that send from the same exporter.
var agentSeed = maphash.MakeSeed()

// readSFlow follows sFlow version 5, §5: the agent's address is one of IPv4 or of IPv6.
func (h *header) readSFlow(b []byte) ([]byte, Reason) {
	const before, after = 8, 16 // bytes around the address
	if len(b) < before {
		return nil, TooShort
	}
	var address int
	switch binary.BigEndian.Uint32(b[4:]) {
	case 1:
		address = 4
	case 2:
		address = 16
	default:
		return nil, BadAgent
	}
	if len(b) < before+address+after {
		return nil, TooShort
	}
	h.version = versionSFlow
	h.agent = maphash.Bytes(agentSeed, b[before:before+address]) | 1
	b = b[before+address:]
	h.domainID = binary.BigEndian.Uint32(b)
	h.sequence = binary.BigEndian.Uint32(b[4:])
	h.uptime = binary.BigEndian.Uint32(b[8:])
	h.count = binary.BigEndian.Uint32(b[12:])
	return b[after:], accepted
}
