package feed

import (
	"slices"
	"strings"

	"github.com/flowhound/flowhound/federation/wire"
)

// maxPorts bounds the ports of one record, each of which makes an entry.
const maxPorts = 128

// namedPorts are the services that feeds name in place of a port.
var namedPorts = map[string]string{"http": "80", "https": "443", "ssh": "22", "telnet": "23"}

// parsePorts reads a port, or a list of ports and ranges: "443", "443/tcp", "80, 443", "8000-8010".
// It returns no port for a text that stands for all, and ok is false if the text cannot be read.
func parsePorts(text string) (ports []uint16, ok bool) {
	isSeparator := func(c rune) bool { return strings.ContainsRune(` ,;|/[]{}()"'`, c) }
	for word := range strings.FieldsFuncSeq(strings.ToLower(text), isSeparator) {
		word = strings.TrimPrefix(strings.TrimPrefix(word, "tcp:"), "udp:")
		if number, named := namedPorts[word]; named {
			word = number
		}
		switch word {
		case "tcp", "udp":
			continue
		case "any", "all", "*", "0", "0.0", "-", "none", "null", "nan", "na":
			return nil, true
		}
		from, to, isRange := strings.Cut(strings.Replace(word, ":", "-", 1), "-")
		if !isRange {
			to = from
		}
		first, last := int(port(from)), int(port(to))
		if first == 0 || last < first || len(ports)+last-first >= maxPorts {
			return nil, false
		}
		for n := first; n <= last; n++ {
			ports = append(ports, uint16(n))
		}
	}
	return ports, true
}

// onPorts returns each entry that has no port once for each port in a text. If the text cannot be
// read, the entries are doubted: on all ports they would convict more than the feed means.
func onPorts(entries []Entry, text string) []Entry {
	if text == "" || len(entries)*maxPorts > MaxEntries && port(text) == 0 {
		return doubtPorts(entries, text != "")
	}
	ports, ok := parsePorts(text)
	if len(ports) == 0 {
		return doubtPorts(entries, !ok)
	}
	all := make([]Entry, 0, len(entries))
	for _, e := range entries {
		if e.Port != 0 {
			all = append(all, e)
			continue
		}
		for _, e.Port = range ports {
			all = append(all, e)
		}
	}
	return all
}

// doubtPorts doubts the entries without a port, if one was lost.
func doubtPorts(entries []Entry, lost bool) []Entry {
	for i := range entries {
		if lost && entries[i].Port == 0 {
			doubt(entries[i:i+1], wire.UncertainPort)
		}
	}
	return entries
}

// wordsEndingInPort are no names of ports.
var wordsEndingInPort = strings.Fields(`report support transport export import passport airport`)

// namesPort reports whether a field holds ports: port, dst_port, "C2 Port", ports, port_number.
func namesPort(key string) bool {
	for _, suffix := range []string{"s", "number", "num", "no", "list", "range"} {
		key = strings.TrimSuffix(key, suffix)
	}
	isOtherWord := slices.ContainsFunc(wordsEndingInPort, func(word string) bool { return strings.HasSuffix(key, word) })
	return strings.HasSuffix(key, "port") && !isOtherWord || key == "dpt"
}

// namesClient reports whether a field is about the end that opens a connection.
func namesClient(key string) bool {
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(key, prefix) }
	return key == "sport" || slices.ContainsFunc([]string{"src", "source", "client", "local", "orig", "idorig"}, hasPrefix)
}

// ports returns the server ports of an unknown record whose address is in some fields, between
// commas. unused says that the record has only other ports.
func (r record) ports(address []field) (text string, unused bool) {
	// A client has no server port: dst_port beside src_ip is that of its target.
	isClient := len(address) > 0 && namesClient(address[0].key)
	var values []string
	for _, f := range r {
		switch {
		case f.value == "" || !namesPort(f.key):
		case namesClient(f.key) || isClient && f.key != "port":
			unused = true
		default:
			values = append(values, f.value)
		}
	}
	return strings.Join(values, ","), unused && values == nil
}
