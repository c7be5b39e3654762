package flowfile_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
)

// Records with the fields of ipfixcol2's JSON output (src/plugins/output/json/README.rst), formatted and raw.
const (
	ipfixcolFlow = `{"@type":"ipfix.entry","iana:octetDeltaCount":520,"iana:packetDeltaCount":5,` +
		`"iana:flowStartMilliseconds":"2026-09-21T12:00:06.000Z","iana:flowEndMilliseconds":"2026-09-21T12:00:08.000Z",` +
		`"iana:sourceIPv4Address":"10.0.0.1","iana:destinationIPv4Address":"192.0.2.1","iana:protocolIdentifier":"TCP",` +
		`"iana:tcpControlBits":".AP.S.","iana:sourceTransportPort":40000,"iana:destinationTransportPort":443,` +
		`"iana:samplingInterval":0,"ipfix:exportTime":1789992060,"ipfix:srcAddr":"192.0.2.200"}` + "\n"
	ipfixcolBiflow = `{"@type":"ipfix.entry","iana:octetDeltaCount":80,"iana@reverse:octetDeltaCount@reverse":60,` +
		`"iana:packetDeltaCount":1,"iana@reverse:packetDeltaCount@reverse":1,` +
		`"iana:flowStartMicroseconds":1789992006000,"iana:flowEndMicroseconds":1789992006020,` +
		`"iana:sourceIPv6Address":"2001:db8::1","iana:destinationIPv6Address":"2001:db8::2","iana:protocolIdentifier":6,` +
		`"iana:tcpControlBits":2,"iana@reverse:tcpControlBits@reverse":20,` +
		`"iana:sourceTransportPort":40000,"iana:destinationTransportPort":23}` + "\n"
	ipfixcolOthers = `{"@type":"ipfix.template","ipfix:templateId":256,"ipfix:fields":[{"ipfix:elementId":8}]}` + "\n" +
		`{"@type":"ipfix.optionsEntry","iana:sourceIPv4Address":"192.0.2.200","iana:destinationIPv4Address":"192.0.2.10"}` + "\n"
)

func TestIPFIXcol2(t *testing.T) {
	f := func(name, content, want string, wantFaults int) {
		t.Run(name, func(t *testing.T) {
			got, faults, file, err := read(t, content)
			if got != want || err != nil || len(faults) != wantFaults || !strings.Contains(file.String(), "ipfixcol2") {
				t.Errorf("%s\ngot  %s, %q, %v, %v\nwant %s", content, got, faults, err, file, want)
			}
		})
	}
	const sent = "10.0.0.1:40000>192.0.2.1:443/6,520B,1789992006000+2000"
	f("formatted", ipfixcolFlow, sent, 0)
	f("sampled", strings.Replace(ipfixcolFlow, `Interval":0`, `Interval":10`, 1), strings.Replace(sent, "520B", "5200B", 1), 0)
	f("only uptimes", strings.ReplaceAll(ipfixcolFlow, "Milliseconds", "SysUpTime"), "10.0.0.1:40000>192.0.2.1:443/6,520B,1789992060000+0", 0)
	f("templates and options", ipfixcolOthers+ipfixcolFlow, sent, 1)
	f("raw biflow", ipfixcolBiflow,
		"2001:db8::1:40000>2001:db8::2:23/6,80B,1789992006000+20 2001:db8::2:23>2001:db8::1:40000/6,60B,1789992006000+20", 0)
}

func TestIPFIXcol2Flags(t *testing.T) {
	file, err := flowfile.New(strings.NewReader(ipfixcolFlow+ipfixcolBiflow), "f")
	if err != nil {
		t.Fatal(err)
	}
	var got []uint8
	err = file.Read(func(records []flow.Record) error {
		for _, r := range records {
			got = append(got, r.TCPFlags)
		}
		return nil
	})
	want := []uint8{flow.TCPSyn | flow.TCPPsh | flow.TCPAck, flow.TCPSyn, flow.TCPRst | flow.TCPAck}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got flags %v, %v, want %v", got, err, want)
	}
}
