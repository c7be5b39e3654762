package lines

import (
	"fmt"
	"strings"
	"testing"
)

func TestRead(t *testing.T) {
	const want = "[{192.0.2.8/29 bakery} {198.51.100.7/32 Müller, Jo} {2001:db8:100::/48 bakery}]"
	for name, file := range map[string]string{
		"plain":       "192.0.2.8/29,bakery\n2001:db8:100::/48,bakery\n198.51.100.7,\"Müller, Jo\"",
		"comments":    "# 192.0.2.9, \"old\nIPv4 or IPv6,account\n\n 192.0.2.8/29 , bakery \n  # more\n2001:DB8:100::/48,bakery\n198.51.100.7, \"Müller, Jo\"\n",
		"spreadsheet": "\ufeffsep=;\r\nStatic lines;;\r\n;;\r\nPrefix;Name;\r\n198.51.100.7;Müller, Jo;\r\n192.0.2.8/29;bakery;\r\n2001:db8:100::/48;bakery;\r\n;;\r\n",
		"quotes":      "\"prefix\",\"name\"\n\"192.0.2.8/29\",\"bakery\"\n\"2001:db8:100::/48\",\"bakery\"\n\"198.51.100.7\",\"Müller, Jo\"\n",
		"Windows":     "192.0.2.8/29;bakery\r\n2001:db8:100::/48;bakery\r\n198.51.100.7;M\xfcller, Jo\r\n",
		"columns":     "note\tname\taddress\tprefix\n\tbakery\tHigh St\t192.0.2.8/29\n\"a\nb\"\tbakery\t\t2001:db8:100::/48\n\tMüller, Jo\t\t198.51.100.7\n",
		"name first":  "bakery,192.0.2.8/29\nbakery,2001:db8:100::/48\n\"Müller, Jo\",198.51.100.7\n",
		"no-break":    "192.0.2.8/29;bakery\n2001:db8:100::/48;bakery\u00a0\n198.51.100.7;Müller,\u00a0Jo\n",
		"nested":      "192.0.2.9,bakery\n192.0.2.8/29,bakery\n192.0.2.8/30,bakery\n192.0.2.8/29,bakery\n2001:db8:100::/48,bakery\n198.51.100.7,\"Müller, Jo\"",
	} {
		lines, err := Read(strings.NewReader(file))
		if got := fmt.Sprint(lines); err != nil || got != want {
			t.Errorf("%s: got %s and %v, want %s", name, got, err, want)
		}
	}
}

func TestNoLines(t *testing.T) {
	for _, file := range []string{"", "\n# none yet\n", "prefix;name\r\n"} {
		if lines, err := Read(strings.NewReader(file)); err != nil || len(lines) > 0 {
			t.Errorf("%q: got %v and %v, want no lines and no error", file, lines, err)
		}
	}
}

func TestErrors(t *testing.T) {
	const first = "# lines\n203.0.113.0/24,alice\n"
	for file, want := range map[string]string{
		first + "198.51.100.1,bob\n203.0.113.7,bob\n":               "lines 2 and 4: the prefixes overlap",
		first + "203.0.113.0/25,alice\n203.0.113.200,bob\n":         "lines 2 and 4: the prefixes overlap",
		first + "203.0.0.0/16,bob\n":                                "lines 2 and 3: the prefixes overlap",
		first + "198.51.100.1/24,bob\n":                             "line 3: want an address",
		first + "198.51.100.1\n":                                    "line 3: no name",
		first + "198.51.100.1,bob, junior\n":                        "line 3: 3 columns, want 2",
		first + "198.51.100.1,\"bob\n198.51.100.2,alice\n":          `line 3: extraneous or missing "`,
		first + "198.51.100.1,\"bob\nalice\"\n":                     "line 3: the name has a line break",
		first + "198.51.100.1," + strings.Repeat("bob", 100) + "\n": "line 3: the name has 300 bytes",
		"203.0.113.300,alice\n198.51.100.1,bob\n":                   "line 1: want an address",
		"2001:db8::g/48,alice\n198.51.100.1,bob\n":                  "line 1: want an address",
		"203.0.113.1 alice\n":                                       "line 1: want an address",
		"\nalice\nbob\n":                                            "line 2: want an address",
		"from,to,owner\n203.0.113.1,203.0.113.9,alice\n":            "the header has more than two columns",
	} {
		lines, err := Read(strings.NewReader(file))
		if err == nil || !strings.HasPrefix(err.Error(), want) || lines != nil {
			t.Errorf("%q: got %v and %v, want %s", file, lines, err, want)
			continue
		}
		for _, private := range []string{"alice", "bob", "203.0", "198.51", "db8"} {
			if strings.Contains(err.Error(), private) {
				t.Errorf("%q: the error quotes the file: %v", file, err)
			}
		}
	}
}

// FuzzRead checks that lines are usable, and that no address has two.
func FuzzRead(f *testing.F) {
	f.Add("192.0.2.8/29,bakery\n192.0.2.9,bakery\n2001:db8::/48,\"a, b\"\n")
	f.Add("\ufeff# x\r\nnote;name;prefix\r\n;a;192.0.2.1\r\n;b;::ffff:192.0.2.2\r\n")
	f.Fuzz(func(t *testing.T, file string) {
		lines, _ := Read(strings.NewReader(file))
		for i, l := range lines {
			if !l.Prefix.IsValid() || l.Prefix != l.Prefix.Masked() || checkName(l.Name) != nil {
				t.Fatalf("got %q", l)
			}
			for _, other := range lines[:i] {
				if other.Prefix.Overlaps(l.Prefix) {
					t.Fatalf("%v overlaps %v", other, l)
				}
			}
		}
	})
}
