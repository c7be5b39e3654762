package decode

import (
	"encoding/binary"

	"github.com/flowhound/flowhound/collector/template"
)

const (
	setHeader = 4
	setBytes  = 32 // a set of one flow record seldom has less
)

// sets decodes all sets of a message: exporters err in either direction when
// they tell their number (v9) or the message's length (IPFIX).
func (m *message) sets(b []byte) {
	m.stats.StaleForgotten += m.domain.Hear(&template.Message{
		Port: m.port, Number: m.sequence, BootMS: m.bootMS(), UptimeMS: m.uptime, ReceivedMS: m.receivedMS,
	})
	most := max(MaxSets, len(b)/setBytes)
	for n := 0; len(b) >= setHeader; n++ {
		id, length := binary.BigEndian.Uint16(b), int(binary.BigEndian.Uint16(b[2:]))
		if length < setHeader || n == most && m.session.id == 0 {
			if !template.AllZero(b) {
				m.exporter.drop(SetLength, 1)
			}
			break
		}
		if length > len(b) {
			m.exporter.drop(SetTruncated, 1)
			length = len(b)
		}
		m.set(id, b[setHeader:length])
		b = b[length:]
	}
	m.settleTemplates()
}

// set decodes one set.
func (m *message) set(id uint16, body []byte) {
	switch {
	case id >= template.MinID:
		m.stats.DataSets++
		t := m.domain.Lookup(id)
		if t == nil {
			m.uncertain = true
			m.wait(id, body)
			return
		}
		m.dataSet(t, body)
	case m.version == template.V9 && id == 0, m.version == template.IPFIX && id == 2:
		m.templateSet(body, false)
	case m.version == template.V9 && id == 1, m.version == template.IPFIX && id == 3:
		m.templateSet(body, true)
	default:
		m.exporter.drop(SetReserved, 1)
	}
}
