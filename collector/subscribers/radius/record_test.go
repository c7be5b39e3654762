package radius

import (
	"encoding/binary"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

var proxy = netip.MustParseAddr("192.0.2.200")

func attribute(typ radius.Type, value string) *radius.AVP {
	return &radius.AVP{Type: typ, Attribute: []byte(value)}
}

func ip(s string) string { return string(netip.MustParseAddr(s).AsSlice()) }

func integer(n uint32) string { return string(binary.BigEndian.AppendUint32(nil, n)) }

func tlv(typ byte, value string) string { return string([]byte{typ, byte(2 + len(value))}) + value }

func status(n uint32) *radius.AVP { return attribute(typeStatus, integer(n)) }

func encode(t testing.TB, attributes ...*radius.AVP) []byte {
	t.Helper()
	p := radius.Packet{Code: radius.CodeAccountingRequest, Secret: []byte(secret), Attributes: attributes}
	b, err := p.Encode()
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// decodeStart decodes a Start with these attributes.
func decodeStart(t *testing.T, d *decoder, attributes ...*radius.AVP) record {
	t.Helper()
	r, err := d.decode(append(attributes, status(1), attribute(typeSessionID, "s")), proxy, arrival)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestHoldings(t *testing.T) {
	type attributes = radius.Attributes
	type ports = []subscribers.Ports
	public := netip.MustParseAddr("198.51.100.7")
	framed := func(s string) *radius.AVP { return attribute(8, ip(s)) }
	portRange := func(tlvs ...string) *radius.AVP { return attribute(241, "\x06"+strings.Join(tlvs, "")) }
	alloc, dealloc, udp, external := tlv(8, integer(1)), tlv(8, integer(2)), tlv(1, integer(17)), tlv(3, ip("198.51.100.7"))
	low, high := tlv(9, integer(1024))+tlv(10, integer(2047)), tlv(9, integer(4096))+tlv(10, integer(5119))
	lowPorts, highPorts := subscribers.Ports{Addr: public, First: 1024, Last: 2047}, subscribers.Ports{Addr: public, First: 4096, Last: 5119}
	const doc = "\x20\x01\x0d\xb8"

	for name, c := range map[string]struct {
		attributes attributes
		prefixes   []netip.Prefix
		ports      ports
		invalid    bool
	}{
		"placeholders": {attributes: attributes{
			framed("0.0.0.0"), framed("255.255.255.254"), framed("255.255.255.255"),
			attribute(97, "\x00\x00"), attribute(97, "\x00\x40"+ip("fe80::")), attribute(168, ip("::")),
		}},
		"short, long and repeated prefixes": {
			attributes: attributes{
				attribute(97, "\x00\x40"+ip("2001:db8:0:1::5")), attribute(123, "\x00\x30"+doc+"\x00\x01"),
				attribute(123, "\x00\x3c"+doc+"\x00\x02\x00\x10"), attribute(123, "\x00\x30"+ip("2001:db8:1::")),
			},
			prefixes: prefixes("2001:db8:0:1::/64", "2001:db8:1::/48", "2001:db8:2:10::/60"),
		},
		"a prefix with too few bytes": {attributes: attributes{attribute(97, "\x00\x40"+doc), framed("10.0.0.1")}, prefixes: prefixes("10.0.0.1/32"), invalid: true},
		"a prefix of 129 bits":        {attributes: attributes{attribute(97, "\x00\x81"+ip("2001:db8::"))}, invalid: true},
		"a prefix that no line has":   {attributes: attributes{attribute(123, "\x00\x03\x20")}, invalid: true},
		"an address of three bytes":   {attributes: attributes{attribute(8, "\x0a\x00\x00")}, invalid: true},

		"ports of a NAT":      {attributes{framed("100.64.0.1"), portRange(alloc, low, external)}, prefixes("100.64.0.1/32"), ports{lowPorts}, false},
		"ports of the framed": {attributes: attributes{portRange(alloc, low), framed("198.51.100.7")}, ports: ports{lowPorts}},
		"external is framed":  {attributes: attributes{framed("198.51.100.7"), portRange(external, alloc, low)}, ports: ports{lowPorts}},
		"two ranges, one for UDP": {
			attributes: attributes{portRange(alloc, low, external), portRange(udp, dealloc, high, external)},
			ports:      ports{lowPorts, {Addr: public, First: 4096, Last: 5119, Proto: 17, Released: true}},
		},
		"two ranges in one attribute": {attributes: attributes{portRange(external, alloc, low, external, alloc, high)}, ports: ports{lowPorts, highPorts}},
		"ranges cut up by a proxy": {
			attributes: attributes{portRange(alloc, low), portRange(external, alloc, high), portRange(external)},
			ports:      ports{lowPorts, highPorts},
		},
		"all ports released":        {attributes: attributes{portRange(dealloc, external)}, ports: ports{{Addr: public, Last: 65535, Released: true}}},
		"an allocation of no ports": {attributes: attributes{framed("198.51.100.7"), portRange(alloc)}, invalid: true},
		"ports of no address":       {attributes: attributes{portRange(alloc, low)}, invalid: true},
		"a port beyond 65535":       {attributes: attributes{framed("198.51.100.7"), portRange(alloc, tlv(9, integer(1)), tlv(10, integer(65537)))}, invalid: true},
		"a range backwards":         {attributes: attributes{framed("198.51.100.7"), portRange(alloc, tlv(9, integer(9)), tlv(10, integer(8)))}, invalid: true},
		"a TLV cut off":             {attributes: attributes{framed("198.51.100.7"), portRange(alloc, low[:9])}, invalid: true},
		"a port limit is no range":  {attributes: attributes{framed("10.0.0.1"), attribute(241, "\x05"+tlv(2, integer(500)))}, prefixes: prefixes("10.0.0.1/32")},
	} {
		t.Run(name, func(t *testing.T) {
			r := decodeStart(t, &decoder{}, append(c.attributes, userName("alice").avp)...)
			if u := r.updates[0]; !slices.Equal(u.Prefixes, c.prefixes) || !slices.Equal(u.Ports, c.ports) || r.invalid != c.invalid {
				t.Errorf("got %v %v invalid=%t, want %v %v invalid=%t", u.Prefixes, u.Ports, r.invalid, c.prefixes, c.ports, c.invalid)
			}
		})
	}
}

func TestNames(t *testing.T) {
	attributes := radius.Attributes{
		attribute(1, "jürgen@example.net\x00"), attribute(25, "\x01\xff"), attribute(25, "second"), attribute(31, "line\nbreak"),
		attribute(87, "ge-0/0/1.7"), attribute(89, "\x00"), attribute(200, "other"), attribute(241, "\x09extended"),
		attribute(26, integer(9)+tlv(1, "cisco")), attribute(26, integer(3561)+tlv(2, "\x00\x11\x22")+tlv(1, "olt1 eth 1/2")),
	}
	for name, want := range map[string]string{
		"": "jürgen@example.net", "user-name": "jürgen@example.net", "Class": "0x01ff", "Calling-Station-Id": "0x6c696e650a627265616b",
		"NAS-Port-Id": "ge-0/0/1.7", "Chargeable-User-Identity": "", "Agent-Circuit-Id": "olt1 eth 1/2", "ADSL-Agent-Remote-Id": "0x001122",
		"200": "other", "Attr-26.9.1": "cisco", "26.9.2": "", "241.9": "extended",
	} {
		n, err := parseName(name)
		if err != nil {
			t.Fatal(err)
		}
		r := decodeStart(t, &decoder{name: n}, attributes...)
		if got := r.updates[0].Name; got != want || r.unnamed != (want == "") {
			t.Errorf("%q: got %q, unnamed=%t, want %q", name, got, r.unnamed, want)
		}
	}
}

func TestLongBinaryNamesStayDistinct(t *testing.T) {
	common := strings.Repeat("\xff", 252)
	a, b := text([]byte(common+"a")), text([]byte(common+"b"))
	if a == b || len(a) > subscribers.MaxText {
		t.Errorf("got %q and %q, want two names of at most %d bytes", a, b, subscribers.MaxText)
	}
}

func TestRestartFindsTheSessionsOfItsNAS(t *testing.T) {
	type attributes = radius.Attributes
	v4, other, v6 := attribute(4, ip("192.0.2.1")), attribute(4, ip("192.0.2.2")), attribute(95, ip("2001:db8::1"))
	id := attribute(32, "bng1")
	for name, c := range map[string]struct {
		sessions []attributes
		restart  attributes
		ends     []bool
	}{
		"by address":                    {[]attributes{{v4, id}, {other, id}, {}}, attributes{v4, id}, []bool{true, false, false}},
		"restart with the identifier":   {[]attributes{{v4, id}, {other}}, attributes{id}, []bool{true, false}},
		"sessions with the identifier":  {[]attributes{{id}, {other}}, attributes{v4, id}, []bool{true, false}},
		"sessions with IPv6":            {[]attributes{{v6}}, attributes{v4, v6}, []bool{true}},
		"an identifier of two routers":  {[]attributes{{v4, id}, {other, id}, {v4, id}}, attributes{id}, []bool{false, false, false}},
		"an address that many may have": {[]attributes{{attribute(4, ip("127.0.0.1")), id}}, attributes{attribute(4, ip("127.0.0.1")), attribute(32, "bng2")}, []bool{false}},
		"by source":                     {[]attributes{{}, {v4}}, attributes{attribute(4, ip("0.0.0.0"))}, []bool{true, false}},
	} {
		t.Run(name, func(t *testing.T) {
			var d decoder
			var routers []string
			for _, s := range c.sessions {
				routers = append(routers, decodeStart(t, &d, s...).updates[0].NAS)
			}
			const accountingOff = 8
			r, err := d.decode(append(c.restart, status(accountingOff)), proxy, arrival)
			var ends []bool
			for _, nas := range routers {
				restart := subscribers.Update{Kind: subscribers.Restart, NAS: nas, Source: proxy, Time: arrival}
				ends = append(ends, slices.ContainsFunc(r.updates, func(u subscribers.Update) bool { return reflect.DeepEqual(u, restart) }))
			}
			if err != nil || !slices.Equal(ends, c.ends) {
				t.Errorf("%v (%v) ends the sessions of %q: %v, want %v", r.updates, err, routers, ends, c.ends)
			}
		})
	}
}
