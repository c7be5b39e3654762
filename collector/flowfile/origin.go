package flowfile

import (
	"bytes"
	"math"
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

// SetDefaultExporter names the exporter of the routers' records for which the file names none.
// Logs of Zeek, Argus and similar meters, and captures of the traffic itself, have no exporter.
func (f *File) SetDefaultExporter(address netip.Addr) { f.defaultExporter = address }

// Unnamed returns for how many of the routers' records the file named no exporter.
func (f *File) Unnamed() int64 { return f.unnamed }

// exporterField is a field that names an exporter, and its address. Most lines repeat the last one.
type exporterField struct {
	text    []byte
	address netip.Addr
}

// exporterOf returns the exporter of a line, the zero address for none.
func (f *File) exporterOf(v *values) netip.Addr {
	if f.program.biflow {
		return netip.Addr{}
	}
	last, text := &f.lastExporter, firstItem(v[exporter])
	if !bytes.Equal(text, last.text) {
		var a flow.Addr
		last.text = append(last.text[:0], text...)
		last.address = netip.Addr{}
		if parseAddress(text, &a) {
			last.address = a.NetIP()
		}
	}
	if !last.address.IsValid() && isSet(text) {
		f.fault(badExporter, text)
	}
	if !isExporter(last.address) {
		f.unnamed++
	}
	return f.orDefault(last.address)
}

// firstItem returns the first value of a JSON array, and any other text as it is. ECS lets a device have
// several addresses.
func firstItem(text []byte) []byte {
	items, isList := bytes.CutPrefix(text, []byte("["))
	if !isList || !bytes.HasPrefix(skipBlanks(items), []byte(`"`)) {
		return text
	}
	item, _, _ := cutValue(items)
	return item
}

// isExporter reports whether an address names an exporter. Programs write 0.0.0.0 for none.
func isExporter(address netip.Addr) bool { return address.IsValid() && !address.IsUnspecified() }

// orDefault returns an address that names an exporter, and the default exporter for any other.
func (f *File) orDefault(address netip.Addr) netip.Addr {
	if isExporter(address) {
		return address
	}
	return f.defaultExporter
}

// interfaceOf returns the SNMP index of an interface, 0 if the field is none.
func interfaceOf(b []byte) uint32 {
	if !isSet(b) {
		return 0
	}
	index, ok := parseCount(b)
	if !ok || index > math.MaxUint32 {
		return 0
	}
	return uint32(index)
}

// meteringOf reads IPFIX element 61 as a number, a letter or a word.
func meteringOf(b []byte) uint8 {
	switch string(bytes.TrimSpace(b)) {
	case "0", "I", "i", "ingress", "Ingress", "INGRESS":
		return flow.Ingress
	case "1", "E", "e", "egress", "Egress", "EGRESS":
		return flow.Egress
	}
	return flow.DirectionUnknown
}
