package abuse

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// detail is a field that tells more of the infected device.
type detail uint8

const (
	vendor detail = iota + 1
	model
	deviceType
	deviceName
	userAgent
	requestedHost
	destination

	details
)

// detailKeys has the fields of all formats, as [KeyOf] spells them.
var detailKeys = map[string]detail{
	"devicevendor": vendor, "productvendor": vendor, "extradevicevendor": vendor,
	"devicemodel": model, "productname": model, "extradevicemodel": model,
	"devicetype": deviceType, "extradevicetype": deviceType,
	"machinename": deviceName, "extramachinename": deviceName, "sourcelocalhostname": deviceName,
	"httpagent": userAgent, "useragent": userAgent, "agent": userAgent, "extrahttpagent": userAgent, "extrauseragent": userAgent,
	"httphost": requestedHost, "sslservername": requestedHost, "extrasslservername": requestedHost, "destinationfqdn": requestedHost,
	"dsthost": requestedHost, "ccdns": requestedHost, "domain": requestedHost,
	"dstip": destination, "destinationip": destination, "reportdestinationip": destination, "dip": destination,
	"destaddr": destination, "dstaddr": destination, "remoteip": destination, "ccip": destination,
}

// detailsOf returns the details of a record, nil if it has none. Rows with the same ones share them.
func (r *reader) detailsOf(record Record) *reportfile.Details {
	var stated [details]string
	for i := range record {
		if f := &record[i]; f.Value != "" {
			if which := detailKeys[f.Key]; which != 0 && stated[which] == "" && isStated(f.Value) {
				stated[which] = f.Value
			}
		}
	}
	if known, ok := r.details[stated]; ok || stated == [details]string{} {
		return known
	}
	device := slices.DeleteFunc([]string{stated[vendor], stated[model], stated[deviceType]}, func(s string) bool { return s == "" })
	d := &reportfile.Details{
		Device: plain(strings.Join(device, " ")), DeviceName: plain(stated[deviceName]),
		UserAgent: plain(stated[userAgent]), RequestedHost: plain(stated[requestedHost]),
	}
	if a, ok := ParseAddr(Arm(stated[destination])); ok {
		d.Destination = a
	}
	if len(r.details) == mostRemembered {
		clear(r.details)
	}
	r.details[stated] = d
	return d
}

// plain returns a short, printable copy of a text that a bot may have chosen.
func plain(text string) string {
	const longest = 200
	var b strings.Builder
	for i, c := range strings.ToValidUTF8(text, "") {
		if i >= longest {
			break
		}
		if unicode.IsPrint(c) {
			b.WriteRune(c)
		}
	}
	return b.String()
}

// mostRemembered bounds the caches of a reader.
const mostRemembered = 1 << 12

// platform is the prefix of Malpedia's and Maltrail's names, as in win.emotet and "elf mirai".
var platform = regexp.MustCompile(`^((win|elf|apk|osx|ios|js|jar|ps1|py|php|vbs)\.|(elf|android|osx) )`)

// FamilyName returns the name of a family in the form of [wire.NameOf], without its platform.
func FamilyName(text string) string {
	const longest = 64 // a longer text is no name
	if len(text) > longest || strings.HasPrefix(strings.ToLower(text), "unknown") {
		return ""
	}
	return strings.Clone(wire.NameOf(platform.ReplaceAllString(text, "")))
}

// names remembers what a function makes of texts, which repeat from row to row.
type names struct {
	name  func(string) string
	known map[string]string
}

func (n *names) of(text string) string {
	name, known := n.known[text]
	if known {
		return name
	}
	if n.known == nil || len(n.known) == mostRemembered {
		n.known = map[string]string{}
	}
	name = strings.Clone(n.name(text))
	n.known[strings.Clone(text)] = name
	return name
}
