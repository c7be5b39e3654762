package decode

import (
	"cmp"

	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/internal/flow"
)

// readICMP moves the ICMP type and code of a chunk's records from their own fields to the ports.
// The fields of the other IP version count too: some exporters use one field for both.
func (s *dataSet) readICMP(flows []flow.Record) {
	const icmp4, icmp6 = 1, 58
	for i := range flows {
		switch r := &flows[i]; r.Proto {
		case icmp4:
			r.SetICMP(cmp.Or(s.typeCode4(i), s.typeCode6(i)))
		case icmp6:
			r.SetICMP(cmp.Or(s.typeCode6(i), s.typeCode4(i)))
		}
	}
}

func (s *dataSet) typeCode4(i int) uint16 {
	return s.typeCode(template.ICMPTypeCode4, template.ICMPType4, template.ICMPCode4, i)
}

func (s *dataSet) typeCode6(i int) uint16 {
	return s.typeCode(template.ICMPTypeCode6, template.ICMPType6, template.ICMPCode6, i)
}

// typeCode returns type<<8 | code of record i of the chunk, from one field or from two.
func (s *dataSet) typeCode(both, icmpType, code template.Slot, i int) uint16 {
	joined := uint16(s.value(icmpType, i))<<8 | uint16(uint8(s.value(code, i)))
	return cmp.Or(uint16(s.value(both, i)), joined)
}
