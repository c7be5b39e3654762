package radius

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// said is an attribute in its two forms. The names and numbers are those of FreeRADIUS's dictionaries.
type said struct {
	line string
	avp  *radius.AVP
}

func saidIP(name string, typ radius.Type, a string) said {
	return said{name + " = " + a, attribute(typ, ip(a))}
}

func saidByVendor(line string, vendor uint32, typ byte, value string) said {
	return said{line, attribute(26, integer(vendor)+tlv(typ, value))}
}

func framedAt(a string) said { return saidIP("Framed-IP-Address", 8, a) }
func userName(s string) said { return said{"User-Name = " + strconv.Quote(s), attribute(1, s)} }
func netmask(a string) said  { return saidIP("Framed-IP-Netmask", 9, a) }
func route(s string) said    { return said{"Framed-Route = " + strconv.Quote(s), attribute(22, s)} }
func route6(s string) said   { return said{"Framed-IPv6-Route = " + strconv.Quote(s), attribute(99, s)} }

func nokiaBlocks(s string) said {
	return saidByVendor("Alc-Nat-Port-Range = "+strconv.Quote(s), 6527, 121, s)
}

func huaweiBlock(a string, first, last uint32) []said {
	return []said{
		saidByVendor("Huawei-NAT-Public-Address = "+a, 2011, 161, ip(a)),
		saidByVendor(fmt.Sprint("Huawei-NAT-Start-Port = ", first), 2011, 162, integer(first)),
		saidByVendor(fmt.Sprint("Huawei-NAT-End-Port = ", last), 2011, 163, integer(last)),
	}
}

// heldCase has what a session with the address 10.0.0.9 holds besides.
type heldCase struct {
	attributes []said
	want       string
	invalid    bool
}

func (c heldCase) all() []said {
	return append([]said{userName("alice"), framedAt("10.0.0.9")}, c.attributes...)
}

func (c heldCase) packet() (attributes radius.Attributes) {
	for _, s := range c.all() {
		attributes = append(attributes, s.avp)
	}
	return attributes
}

func (c heldCase) detail() string {
	lines := []string{start}
	for _, s := range c.all() {
		lines = append(lines, s.line)
	}
	return detailOf(lines...)
}

var overPPP = said{"Framed-Protocol = PPP", attribute(7, integer(1))}

var heldCases = map[string]heldCase{
	"routes":               {[]said{route("192.0.2.8/29 0.0.0.0 1"), route("192.0.2.64/26 10.0.0.9 10 tag 3 pref 100")}, "192.0.2.8/29 192.0.2.64/26", false},
	"only a prefix":        {[]said{route("192.0.2.9/29\x00"), route("192.0.2.8/29")}, "192.0.2.8/29", false},
	"route with a netmask": {[]said{route("192.0.2.8 255.255.255.248 0.0.0.0 1")}, "192.0.2.8/29", false},
	"route without length": {[]said{route("192.0.2.8 0.0.0.0 1")}, "192.0.2.8/32", false},
	"IPv6 routes":          {[]said{route6("2001:db8:7::/48 :: 1"), route6("2001:db8:8::/56 fe80::1 1")}, "2001:db8:7::/48 2001:db8:8::/56", false},
	"default routes":       {[]said{route("0.0.0.0/0 0.0.0.0 1"), route("0.0.0.0 0.0.0.0 10.0.0.9"), route6("::/0 :: 1")}, "", true},
	"wide routes":          {[]said{route("128.0.0.0/1"), route("100.64.0.0/10"), route("198.18.0.0 255.255.0.0"), route6("2001:db8::/32")}, "", true},
	"another's gateway":    {[]said{route("192.0.2.8/29 10.0.0.77 1")}, "", true},
	"no route":             {[]said{route("vrf blue 192.0.2.8 255.255.255.248"), route("192.0.2.8/33"), route("")}, "", true},

	"netmask":            {[]said{netmask("255.255.255.248")}, "10.0.0.8/29", false},
	"netmask of PPP":     {[]said{netmask("255.255.255.240"), overPPP}, "10.0.0.0/28", false},
	"netmask of IPoE":    {[]said{netmask("255.255.255.240"), {"Framed-Protocol = GPRS-PDP-Context", attribute(7, integer(7))}}, "", false},
	"netmask of a pool":  {[]said{netmask("255.255.255.0"), overPPP}, "", false},
	"netmasks of a host": {[]said{netmask("255.255.255.255"), netmask("0.0.0.0"), netmask("255.0.255.248")}, "", false},

	"Huawei":             {append(huaweiBlock("192.0.2.1", 1024, 2047), huaweiBlock("192.0.2.2", 4096, 5119)...), "192.0.2.1:1024-2047 192.0.2.2:4096-5119", false},
	"Huawei's release":   {append(huaweiBlock("192.0.2.1", 1024, 2047), saidByVendor("Huawei-NAT-Port-Range-Update = 1", 2011, 165, integer(1))), "-192.0.2.1:1024-2047", false},
	"Huawei's extension": {append(huaweiBlock("192.0.2.1", 1024, 2047), saidByVendor("Huawei-NAT-Port-Range-Update = 0", 2011, 165, integer(0))), "192.0.2.1:1024-2047", false},
	"no block":           {append(huaweiBlock("0.0.0.0", 0, 0), huaweiBlock("192.0.2.1", 0, 0)...), "", false},
	"no last port":       {huaweiBlock("192.0.2.1", 1024, 2047)[:2], "", true},
	"no address":         {huaweiBlock("192.0.2.1", 1024, 2047)[1:], "", true},
	"beyond the ports":   {huaweiBlock("192.0.2.1", 1024, 1<<16+2047), "", true},
	"H3C": {[]said{
		saidByVendor("H3C-NAT-IP-Address = 192.0.2.1", 25506, 32, ip("192.0.2.1")),
		saidByVendor("H3C-NAT-Start-Port = 1024", 25506, 33, integer(1024)),
		saidByVendor("Attr-26.25506.34 = 0x000007ff", 25506, 34, integer(2047)),
	}, "192.0.2.1:1024-2047", false},
	"netElastic": {[]said{
		saidByVendor("NetElastic-NAT-Public-Address = 192.0.2.1", 54268, 161, ip("192.0.2.1")),
		saidByVendor("NetElastic-NAT-Start-Port = 1024", 54268, 162, integer(1024)),
		saidByVendor("Attr-26.54268.163 = 0x000007ff", 54268, 163, integer(2047)),
		saidByVendor("Attr-26.54268.165 = 0x00000001", 54268, 165, integer(1)),
	}, "-192.0.2.1:1024-2047", false},
	"Nokia": {[]said{
		nokiaBlocks("192.0.2.1 1024-2047,4096-5119 router base"), nokiaBlocks("192.0.2.2 1024-1055, 2000-2031 vprn 10-20 pol1"),
		saidByVendor("Alc-Acct-Triggered-Reason = regular", 6527, 163, integer(1)),
	}, "192.0.2.1:1024-2047 192.0.2.1:4096-5119 192.0.2.2:1024-1055 192.0.2.2:2000-2031", false},
	"Nokia's release": {[]said{nokiaBlocks("192.0.2.1 1024-2047 router base"), saidByVendor("Alc-Acct-Triggered-Reason = 19", 6527, 163, integer(19))}, "-192.0.2.1:1024-2047", false},
	"bad Nokia":       {[]said{nokiaBlocks("192.0.2.1 2047-1024 router base"), nokiaBlocks("1024-2047"), nokiaBlocks("192.0.2.1 router base")}, "", true},
	"a shared route":  {[]said{route("192.0.2.0/29"), nokiaBlocks("192.0.2.1 1024-2047 router base")}, "192.0.2.1:1024-2047", false},
}

func heldText(u subscribers.Update) string {
	var all []string
	for _, p := range u.Prefixes {
		all = append(all, p.String())
	}
	for _, p := range u.Ports {
		sign := map[bool]string{true: "-"}[p.Released]
		all = append(all, fmt.Sprintf("%s%s:%d-%d", sign, p.Addr, p.First, p.Last))
	}
	return strings.Join(all, " ")
}

func TestRoutesAndBlocksInPacketsAndFiles(t *testing.T) {
	for name, c := range heldCases {
		t.Run(name, func(t *testing.T) {
			want := strings.TrimSpace("10.0.0.9/32 " + c.want)
			r := decodeStart(t, new(decoder), c.packet()...)
			if got := heldText(r.updates[0]); got != want || r.invalid != c.invalid {
				t.Errorf("packet: got %q and invalid %v, want %q and %v", got, r.invalid, want, c.invalid)
			}
			updates, err := readDetail(c.detail(), "")
			if err != nil || len(updates) != 1 || heldText(updates[0]) != want {
				t.Errorf("file: got %v (%v), want %q", updates, err, want)
			}
		})
	}
}

func TestNetmaskGivesNoUnspecifiedNetwork(t *testing.T) {
	var r record
	prefixes, _ := r.holdings(radius.Attributes{framedAt("0.0.0.1").avp, netmask("255.255.255.248").avp})
	if got, want := fmt.Sprint(prefixes), "[0.0.0.1/32]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
