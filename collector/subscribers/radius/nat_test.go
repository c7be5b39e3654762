package radius

import (
	"net/netip"
	"testing"

	"layeh.com/radius"
)

func TestRecordOfANAT(t *testing.T) {
	const inside, none = "100.64.0.2", ""
	framed, block := framedAt(inside), nokiaBlocks("192.0.2.1 1024-2047 router base")
	f := func(what, nameAttribute, want string, all ...said) {
		t.Run(what, func(t *testing.T) {
			var attributes radius.Attributes
			lines := []string{"Acct-Status-Type = Start", `Acct-Session-Id = "s"`}
			for _, s := range all {
				attributes = append(attributes, s.avp)
				lines = append(lines, s.line)
			}
			name, _ := parseName(nameAttribute)
			r := decodeStart(t, &decoder{name: name}, attributes...)
			wanted, _ := netip.ParseAddr(want)
			if got := r.updates[0].Inside; got != wanted {
				t.Errorf("got the inside address %v, want %q", got, want)
			}
			if want == none {
				return
			}
			if r.unnamed || r.updates[0].Prefixes != nil {
				t.Errorf("got %+v, want no lack of a name, and no prefix", r)
			}
			if read, err := readDetail(detailOf(lines...), nameAttribute); err != nil || read[0].Inside != wanted {
				t.Errorf("file: got %v (%v), want %s", read, err, want)
			}
		})
	}
	f("LSN44", "", inside, userName("LSN44@"+inside), framed, block)
	f("LSN44 and nothing else", "", inside, userName("LSN44@"+inside))
	f("DS-Lite", "", "2001:db8:5::1", userName("DS-lite@2001:db8:5::1"), framedAt("192.0.0.2"), block)
	f("NAT64", "", "2001:db8::1", userName("NAT64@2001:0db8:0000:0000:0000:0000:0000:0001"), block)
	f("its own address", "", inside, userName("pool7_"+inside+"@vrf"), framed, block)
	f("only an address", "", inside, userName(inside), block)
	f("no name", "", inside, framed, block)
	f("lines are named by their circuit", "Agent-Circuit-Id", inside, userName("LSN44@"+inside), framed, block)

	f("subscriber-aware", "", none, userName("alice"), framed, block)
	f("a realm", "", none, userName("alice@10.0.0.1"), framed, block)
	f("a realm, and no address", "", none, userName("nat@10.0.0.1"), block)
	f("another address", "", none, userName("10.0.0.1"), framed, block)
	f("a BNG with addresses as logins", "", none, userName(inside), framed)
	f("a BNG without names", "", none, framed)
	f("a line without its circuit", "Agent-Circuit-Id", none, userName("alice"), framed, block)
	f("a line with a route", "", none, framed, route("192.0.2.8/29"), block)
	f("the address of all softwires", "", none, framedAt("192.0.0.2"), block)
	f("no host", "", none, userName("NAT64@ff02::1"), block)
}
