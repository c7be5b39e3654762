package wire

import (
	"net/netip"
	"strings"
	"testing"
)

// People write notes, tickets and names, but no address gets into the log.
func TestCheckRemark(t *testing.T) {
	f := func(text string, fine bool) {
		t.Helper()
		if err := CheckRemark(text); (err == nil) != fine {
			t.Errorf("%q: got %v", text, err)
		}
	}
	for _, text := range []string{"", "ticket 2026-117", "NOC-4711: called the customer at 12:30:45", "Zoë, Büro 3", "version 2.1.7", "p1.1.abcdefghijklmnopqrstuvwxyz",
		"see https://tickets.example.org/4711", "2026-12-17 03:10 +01:00", "a: b", "2026-12-17T03:10:00.123+01:00", "17.12.2026 03:10-04:30", "[NOC-4711] 1.2.3[4]", "IPv6: ticket 7", "a :: b"} {
		f(text, true)
	}
	for _, text := range []string{"192.0.2.1", "it is 192.0.2.1.", "192.0.2.1:6881", "(192.0.2.0/24)", "192-0-2-1.dsl.example", "x192_0_2_1", "2001:db8::1", "2001:db8::/32", "at [2001:db8::1]:80",
		"host 2001:db8::1: a bot", "fe80::1%eth0", "02:00:5e:10:00:00", "02-00-5e-10-00-00.", "198[.]51[.]100[.]7", "198.51.100(.)7", "198[dot]51[DOT]100{.}7",
		"2001[:]db8[:][:]1", "2001:db8[::]1", "2001:db8::1:51413", "2001:db8::1.443", "IPv6:2001:db8:1:2:3:4:5:6", "2001:db8:1:2:3:4:5:6:443", "source2001:db8:1:2:3:4:5:6",
		"two\nlines", "\x1b[31m", "\xff", strings.Repeat("a", MaxRemark+1)} {
		f(text, false)
	}
}

// Whose remark is refused hears which word it is, without the word, and how to write what is
// no address.
func TestRefusedRemark(t *testing.T) {
	f := func(text, want string) {
		t.Helper()
		if err := CheckRemark(text); err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "192") {
			t.Errorf("%q: got %v, want %s…", text, err, want)
		}
	}
	f("version 192.3.3.4 of the firmware", "word 2 looks like an address: ")
	f("the  customer at [2001:db8::192]:80", "word 4 looks like an address: ")
	for _, text := range []string{"version 1.2.3 (4) of the firmware", "version 1.2.3(4)"} {
		if err := CheckRemark(text); err != nil {
			t.Errorf("%q: got %v", text, err)
		}
	}
}

// However an address stands in a text, it is found, but for the two colons of nobody's.
func FuzzCheckRemark(f *testing.F) {
	f.Add("ticket ", " is it", []byte{192, 0, 2, 1})
	f.Add("(", ")", netip.MustParseAddr("2001:db8::1").AsSlice())
	f.Fuzz(func(t *testing.T, before, after string, address []byte) {
		a, ok := netip.AddrFromSlice(address)
		if ok && a != netip.IPv6Unspecified() && CheckRemark(before+" "+a.String()+" "+after) == nil {
			t.Errorf("%q is let through between %q and %q", a, before, after)
		}
	})
}
