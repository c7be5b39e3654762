package decode

import (
	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/internal/flow"
)

// SetReceipt says what the receive times of the datagrams that follow are worth. From the first
// call on, the decoder corrects flow times for the error of the exporter's clock, and marks the
// records whose time cannot be trusted as Untimed. Without a call, times stay as exported.
func (d *Decoder) SetReceipt(r clock.Receipt) {
	d.receipt = r
	d.corrects = true
}

// SetRelayed says when another collector received the record that Adopt takes next, in Unix
// milliseconds, 0 if that is not known. Adopt marks a record whose times do not fit as Untimed. It
// corrects none, because the record has lost its export time.
func (d *Decoder) SetRelayed(receivedMS int64) { d.relayedMS = receivedMS }

// CorrectionMS returns what the decoder has taken for the error of the last accepted datagram's clock. Unlike
// [Decoder.ClockSkewMS], it leaves out a delay on the way.
func (d *Decoder) CorrectionMS() int64 { return d.message.reading.SkewMS() }

// readClock measures the exporter's clock by the message's header.
func (m *message) readClock() {
	if m.corrects {
		m.domain.clock.Read(&m.reading, m.exportMS, m.receivedMS, m.receipt)
	}
}

// correctTimes corrects the times of some records of the message, which have one template.
func (m *message) correctTimes(flows []flow.Record) {
	if m.corrects {
		m.domain.clock.Correct(flows, &m.reading, &m.exporter.Clock)
	}
}

// checkRelayed checks the times of records that another collector has decoded.
func (m *message) checkRelayed(flows []flow.Record) {
	if m.relayedMS == 0 {
		return
	}
	m.exporter.relayed.Read(&m.reading, 0, m.relayedMS, clock.Receipt{})
	m.exporter.relayed.Correct(flows, &m.reading, &m.exporter.Clock)
}

// ExportMS returns the export time in the header of a datagram, in Unix milliseconds. It returns 0
// for sFlow, which has none, and for a datagram that is no export.
func ExportMS(datagram []byte) int64 {
	var h header
	if _, why := h.readHeader(datagram); why != accepted {
		return 0
	}
	return h.exportMS
}
