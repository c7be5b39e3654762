package files

import (
	"fmt"
	"strings"
	"testing"
)

func TestCustomerLists(t *testing.T) {
	f := func(name, want string, values ...string) {
		t.Run(name, func(t *testing.T) {
			var flags graphFlags
			err := flags.setCustomers(values)
			got := fmt.Sprint(flags.customers)
			if err != nil {
				got = err.Error()
			}
			if !strings.Contains(got, want) {
				t.Errorf("%q: got %s, want %s", values, got, want)
			}
		})
	}
	const both = "[10.2.0.0/24 2001:db8::/32]"
	const commented = "\ufeff# DSL, fibre\r\n\r\n10.2.0.0/24  # north, south\r\n\t2001:db8::/32\r\n"
	f("commas", both, `10.2.0.0/24, "2001:db8::/32"`)
	f("repeated", both, "10.2.0.0/24", "2001:db8::/32")
	f("lines", both, "10.2.0.0/24\n2001:db8::/32")
	f("spaces", both, "10.2.0.0/24 2001:db8::/32")
	f("comments", both, commented)
	f("file", both, writeFile(t, "prefixes.txt", commented))
	const proposal = "# Proposed from 9 links\ncollector:\n  customers:\n    - 10.2.0.0/24   # 60 % of links\n  # - 10.3.0.0/24\n    - 2001:db8::/32 # 40 % of links\n"
	f("proposal", both, writeFile(t, "customers.yaml", proposal))
	f("proposal as the value", both, proposal)
	f("proposal in JSON", both, `{"prefixes":[{"prefix":"10.2.0.0/24","share":0.6},{"prefix":"2001:db8::/32"}],"links":9}`)
	f("other prefixes of a configuration", "needs --config", proposal+"  ignore:\n    - 192.0.2.0/24\n")
	f("other JSON", "no prefix in the list", `{"ignore":["192.0.2.0/24"]}`)
	f("binary", "a.out: binary data", writeFile(t, "a.out", "\x7fELF\x02\x00"))
	f("empty", "[]", "")
	f("only comments", "--customers: no prefix in the list", "# none yet\n")
	f("empty file", "empty.txt: no prefix in the list", writeFile(t, "empty.txt", ""))
	f("bad second line", `--customers: want a prefix without host bits such as 192.0.2.0/24, got "10.1.0.0/33"`, "10.2.0.0/24\n10.1.0.0/33")
}
