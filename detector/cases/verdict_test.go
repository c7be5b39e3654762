package cases

import (
	"bytes"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

// An address is no name of a family. A verdict in the log that has one holds without it.
func TestFamilyIsNoAddress(t *testing.T) {
	c := New(day)
	c.Step(1, []Group{group("abc")}, nil)
	v := wire.Verdict{Case: 1, Is: Botnet, Family: "198-51-100-7"}
	if c.Check(v) == nil {
		t.Error("a new verdict: got no error")
	}
	if err := c.Judge(1, v); err != nil || c.Find(1).Verdict.Is != Botnet || bytes.Contains(c.Save(), []byte(v.Family)) {
		t.Errorf("one in the log: got %+v, %v; want a botnet without a family", c.Find(1).Verdict, err)
	}
}
