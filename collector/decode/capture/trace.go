package capture

import (
	"cmp"
	"encoding/binary"
	"io"
	"net/netip"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/packet"
)

// trace is a capture file that is being read. Its packets name their exporters,
// but the same address may be another exporter in another file: each has a
// decoder of its own.
type trace struct {
	*run
	decoder   *decode.Decoder
	fragments fragments
	pace      *pace // nil once datagrams need not be held back
	isPaced   bool
}

// trace decodes a capture file.
func (r *run) trace(file string, in io.Reader) error {
	c := trace{run: r, decoder: r.newDecoder(), fragments: fragments{incomplete: make(map[fragmentKey]*fragmented)}}
	if r.CorrectClocks {
		c.pace = &pace{first: make(map[netip.Addr]times)}
	}
	err := Frames(in, file, c.frame)
	for _, d := range c.fragments.rest() {
		if r.stopped == nil {
			_ = c.joined(d) // which sets r.stopped
		}
	}
	if r.stopped == nil {
		err = cmp.Or(c.release(), err)
	}
	return err
}

// frame decodes the payload of one captured packet, if it is UDP. Its sender
// is the exporter.
func (c *trace) frame(link packet.Link, b []byte, ms int64) error {
	h, ok := packet.Parse(link, b, 0)
	if !ok || h.Proto != packet.UDP {
		return nil
	}
	if h.Fragment.More || h.Fragment.Offset != 0 {
		if d := c.fragments.add(&h, ms); d != nil {
			return c.joined(d)
		}
		return nil
	}
	if payload := packet.Payload(h.Body); payload != nil {
		return c.take(captured{netip.AddrPortFrom(h.Src.NetIP(), h.SrcPort), payload, ms})
	}
	return nil
}

// joined decodes a datagram of several packets, as far as it came.
func (c *trace) joined(d *fragmented) error {
	body := d.body()
	payload := packet.Payload(body)
	if payload == nil {
		c.counts[c.file].Errors[FragmentError]++
		return nil
	}
	from := netip.AddrPortFrom(d.src.NetIP(), binary.BigEndian.Uint16(body))
	return c.take(captured{from, payload, d.firstMS})
}
