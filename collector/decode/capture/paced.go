package capture

import (
	"bytes"
	"net/netip"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/clock"
)

const (
	// mostHeldBytes bounds the datagrams that wait until the pace is known; heldOverhead is what each
	// counts for besides its payload.
	mostHeldBytes = 64 << 20
	heldOverhead  = 128
)

// captured is one datagram of a capture file.
type captured struct {
	from    netip.AddrPort
	payload []byte
	ms      int64 // its timestamp
}

// pace holds the first datagrams of a capture back, until they show whether its timestamps are
// receive times. Those of a fast replay or of a converted file are not, and cannot correct a clock.
type pace struct {
	held  []captured
	bytes int
	first map[netip.Addr]times // of each exporter
}

// times are the two times of a datagram.
type times struct{ exportMS, capturedMS int64 }

// hold keeps a datagram, and reports whether the capture is paced if that is decided now.
func (p *pace) hold(d captured) (isPaced, isDecided bool) {
	d.payload = bytes.Clone(d.payload)
	p.held = append(p.held, d)
	p.bytes += len(d.payload) + heldOverhead
	if p.bytes > mostHeldBytes {
		return false, true
	}
	now := times{exportMS: decode.ExportMS(d.payload), capturedMS: d.ms}
	if now.exportMS == 0 {
		return false, false
	}
	first, ok := p.first[d.from.Addr()]
	if !ok {
		p.first[d.from.Addr()] = now
		return false, false
	}
	elapsedMS := now.capturedMS - first.capturedMS
	driftMS := now.exportMS - first.exportMS - elapsedMS
	return clock.Pace(elapsedMS, driftMS)
}

// take decodes a datagram, or holds it back until the pace is known.
func (c *trace) take(d captured) error {
	if c.pace == nil {
		c.decoder.SetPort(d.from.Port())
		err := c.datagram(c.decoder, d.from.Addr(), d.payload, d.ms)
		c.tellClocks(d)
		return err
	}
	isPaced, isDecided := c.pace.hold(d)
	if !isDecided {
		return nil
	}
	c.isPaced = isPaced
	if isPaced {
		c.decoder.SetReceipt(clock.Receipt{Recorded: true})
	}
	return c.release()
}

func (c *trace) tellClocks(d captured) {
	if !c.isPaced || c.Clocks == nil {
		return
	}
	if exportMS := decode.ExportMS(d.payload); exportMS != 0 {
		c.Clocks.Exported(d.from.Addr(), exportMS, d.ms, c.decoder.CorrectionMS())
	}
}

// release decodes the datagrams that were held back.
func (c *trace) release() error {
	if c.pace == nil {
		return nil
	}
	held := c.pace.held
	c.pace = nil
	for _, d := range held {
		if err := c.take(d); err != nil {
			return err
		}
	}
	return nil
}
