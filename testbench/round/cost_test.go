package round

import (
	"strings"
	"testing"
)

// What is reckoned grows with the customers, and names make up most of it.
func TestCost(t *testing.T) {
	small := CostConfig{Operators: 3, Customers: 10_000, Hosts: 50_000, Seed: 1, Named: 200}
	one, err := Measure(small)
	if err != nil {
		t.Fatal(err)
	}
	names := one.Names * 10_000
	if one.Names < 5 || one.Names > 50 || one.Sent < int(names)*4*32 || one.OperatorCPU.Seconds() < names*one.NameCPU.Seconds() || one.OperatorBytes == 0 || one.SearcherBytes == 0 {
		t.Errorf("got %+v", one)
	}
	small.Customers *= 2
	two, err := Measure(small)
	if err != nil || two.Sent < one.Sent*199/100 || two.Sent > one.Sent*201/100 {
		t.Errorf("twice as many customers: %d bytes after %d, %v", two.Sent, one.Sent, err)
	}
	var table strings.Builder
	if err := one.WriteTable(&table); err != nil || !strings.Contains(table.String(), "10000 customers each") {
		t.Errorf("got %v:\n%s", err, table.String())
	}
	if _, err := Measure(CostConfig{Operators: 1}); err == nil {
		t.Error("one operator was taken for a league")
	}
}
