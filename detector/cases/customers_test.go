package cases

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

// withCustomers returns a group of letters, some of which are customers.
func withCustomers(letters, customers string) Group {
	g := group(letters)
	for i, l := range letters {
		g.Members[i].Customer = strings.ContainsRune(customers, l)
	}
	g.Hosts = len(letters)
	g.SetCustomers(g.Members.customers())
	return g
}

// A checkpoint keeps the customers, former members too, in fields that older releases skip.
func TestCustomersSaved(t *testing.T) {
	c, plain := New(day), New(day)
	for _, letters := range []string{"abcdefghijk", "abcdefghijk", "bcdefghij"} {
		c.Step(c.At+1, []Group{withCustomers(letters, "bijk")}, nil)
		plain.Step(plain.At+1, []Group{group(letters)}, nil)
	}
	f := func(saved []byte, want, breakdown string) {
		t.Helper()
		restored := New(day)
		if err := restored.Restore(saved); err != nil {
			t.Fatal(err)
		}
		x, got := restored.Find(1), ""
		for _, m := range append(x.Members, x.Former...) {
			if m.Customer {
				got += string(rune(m.Host.Shard))
			}
		}
		if got != want || x.Breakdown() != breakdown {
			t.Errorf("got customers %q and %q, want %q and %q", got, x.Breakdown(), want, breakdown)
		}
	}
	f(c.Save(), "bijk", "3 customers, 6 outside hosts")
	f(plain.Save(), "", "")
	f(regexp.MustCompile(`"CustomerBits":"[^"]*"`).ReplaceAll(c.Save(), []byte(`"CustomerBits":"AQ=="`)), "b", "3 customers, 6 outside hosts")
	added := regexp.MustCompile(`,"(customers|outside_hosts|CustomerBits)":[^,]*`)
	if rest := added.ReplaceAll(c.Save(), nil); !bytes.Equal(rest, plain.Save()) {
		t.Errorf("without the new fields: got %s, want %s", rest, plain.Save())
	}
}

// After a key rotation, a customer that is in a group under both pseudonyms counts once.
func TestCustomersRenamed(t *testing.T) {
	g := withCustomers("abcde", "abc")
	g.Members[1].Host.Shard = g.Members[0].Host.Shard
	g.Members[1].Host.Pseudonym[5] = 1
	ns := names{g.Members[1].Host.Pseudonym: wire.Name{Pseudonym: g.Members[0].Host.Pseudonym, Generation: 1}}
	if got, want := ns.rename(g).Breakdown(), "2 customers, 2 outside hosts"; got != want || *g.Customers != 3 {
		t.Errorf("got %q, want %q; the epoch's group has %d customers, want 3", got, want, *g.Customers)
	}
}
