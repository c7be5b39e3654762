package decode

import (
	"net/netip"

	"github.com/flowhound/flowhound/collector/decode/sequence"
	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/internal/flow"
)

// message is an export message on its way through the decoder, whose counts and
// buffers it uses. Each step that decodes a part of it appends to flows.
type message struct {
	*Decoder
	source netip.Addr
	header
	exporter *exporter
	session  *session
	domain   *domain
	carried
	flows []flow.Record // of the caller, then of the message
}

// carried is what was found in a message until now.
type carried struct {
	records, options        uint32 // data records, and how many of them are options records
	uncertain               bool   // a set without template hides how many records there are
	newTemplates, newFields int    // that were learnt
}

// decode decodes the datagram b. It returns why that was refused, or accepted.
func (m *message) decode(b []byte) Reason {
	body, why := m.readHeader(b)
	if why != accepted {
		return why
	}
	m.accept()
	m.domain = m.session.domain(domainKey{version: m.version, id: m.domainID, agent: m.agent})
	m.readClock()
	before := len(m.flows)
	switch m.version {
	case version5:
		m.netflow5(body)
		m.correctTimes(m.flows[before:])
	case versionSFlow:
		m.samples(body)
		m.correctTimes(m.flows[before:])
	default:
		m.sets(body)
	}
	m.follow()
	return accepted
}

// accept counts a message whose header could be read and finds its exporter.
func (m *message) accept() {
	m.stats.Accepted++
	m.session = m.sessionOf(m.source)
	m.exporter = m.session.exporter
	m.exporter.Packets++
	m.exporter.LastSeenMS = m.receivedMS
	if m.exportMS != 0 {
		m.exporter.ClockSkewMS = m.exportMS - m.receivedMS
	}
	if m.truncated {
		m.exporter.drop(MessageTruncated, 1)
	}
}

// follow takes the message's sequence number into account.
func (m *message) follow() {
	units := uint32(1) // by which the number advances
	if m.version == version5 || m.version == template.IPFIX {
		units = m.records
	}
	m.domain.sequence.Follow(&sequence.Message{
		Version: m.version, Number: m.sequence, UptimeMS: m.uptime, ReceivedMS: m.receivedMS,
		Units: units, Records: m.records, Options: m.options, Count: m.count, Uncertain: m.uncertain, Port: m.port,
	}, &m.exporter.Counts, &m.session.streams)
}
