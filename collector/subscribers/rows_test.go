package subscribers

import (
	"fmt"
	"net/netip"
	"path/filepath"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	cgnAddress  = "203.0.113.1"
	poolAddress = "198.51.100.9"
)

func rowOfLine(name, address string) Row { return Row{Line: Line{prefix(address), name}} }

// rowOfBlock takes a name or an inside address.
func rowOfBlock(holder string, first, last uint16) Row {
	r := Row{Line: Line{prefix(cgnAddress), holder}, FirstPort: first, LastPort: last}
	if inside, err := netip.ParseAddr(holder); err == nil {
		r.Name, r.Inside = "", inside
	}
	return r
}

func (r Row) closed(from, until string) Row {
	r.From, r.Seen, r.Until = at(from), at(until), at(until)
	return r
}

func (r Row) open(from, seen string) Row {
	r.From, r.Seen = at(from), at(seen)
	return r
}

func (r Row) since(from string) Row {
	r.From = at(from)
	return r
}

// reportedAs returns whom a report names, with a tilde if that is only assumed.
func reportedAs(table *Table, s Sighting) string {
	s.IsReport = true
	switch a := table.Attribute(s, at("200h")); {
	case a.Proof == flow.Assumed:
		return a.Name + "~"
	case a.Proof > flow.Assumed:
		return a.Name
	}
	return nobody
}

// wantReported takes times, each followed by whom a report about a port names.
func wantReported(t *testing.T, table *Table, address string, port uint16, timesAndNames ...string) {
	t.Helper()
	for i := 0; i < len(timesAndNames); i += 2 {
		when, want := timesAndNames[i], timesAndNames[i+1]
		for _, proto := range []uint8{0, tcp} {
			s := Sighting{Addr: netip.MustParseAddr(address), Proto: proto, Port: port, Time: at(when), Precision: wire.ToTheSecond}
			if got := reportedAs(table, s); got != want {
				t.Errorf("%s:%d, protocol %d, at %s: got %s, want %s", address, port, proto, when, got, want)
			}
		}
	}
}

func TestBlockThatChangedBeforeTheReload(t *testing.T) {
	table := newTable(t)
	table.SetRows([]Row{rowOfBlock("anna", 1024, 2047)}, at("0s"), at("0s"))
	table.SetRows([]Row{rowOfBlock("ben", 1024, 2047)}, at("2h"), at("4h"))
	wantReported(t, table, cgnAddress, 1500, "1h", "anna", "3h", nobody, "5h", "ben")
}

func TestFixedBlocks(t *testing.T) {
	table := newTable(t)
	table.SetRows([]Row{rowOfLine("bakery", poolAddress)}, at("0s"), at("0s"))
	table.Apply(accounting(Start, "ben", "1", "0s", "100.64.0.2"), accounting(Stop, "ben", "1", "5h", "100.64.0.2"))
	table.SetRows([]Row{rowOfBlock("anna", 0, 2047), rowOfBlock("100.64.0.2", 2048, 3071)}, at("2h"), at("2h"))
	wantReported(t, table, cgnAddress, 2047, "1h", "anna~", "3h", "anna")
	wantReported(t, table, cgnAddress, 2048, "1h", "ben~", "3h", "ben", "6h", nobody)
	wantReported(t, table, cgnAddress, 3072, "3h", nobody)
	// A report without a port is not one about port 0.
	wantReported(t, table, cgnAddress, 0, "3h", nobody)

	// Earlier flows were counted for the shared address, whose findings are those of many.
	earlier := Sighting{Addr: netip.MustParseAddr(cgnAddress), Proto: tcp, Port: 2048, Time: at("1h")}
	if a := table.Attribute(earlier, at("9h")); a.Proof >= flow.Assumed {
		t.Errorf("a flow from before the table: got %+v, want no name", a)
	}

	table.SetRows([]Row{rowOfBlock("carl", 0, 4095)}, at("4h"), at("4h"))
	wantReported(t, table, cgnAddress, 1500, "3h", "anna", "4h", nobody, "5h", "carl")
}

func TestOneToOneNATNeedsNoPort(t *testing.T) {
	table := newTable(t)
	table.SetRows([]Row{rowOfBlock("100.64.0.2", 0, 65535), rowOfLine("ben", "100.64.0.2")}, at("0s"), at("0s"))
	wantReported(t, table, cgnAddress, 0, "1h", "ben")
}

func TestContestedPortsNameNobody(t *testing.T) {
	table := newTable(t)
	table.SetRows([]Row{rowOfBlock("anna", 1024, 2048), rowOfBlock("ben", 2048, 3072)}, at("0s"), at("0s"))
	wantReported(t, table, cgnAddress, 2047, "1h", "anna")
	wantReported(t, table, cgnAddress, 2048, "1h", nobody)

	// The address has gone to a dynamic pool, and the table is out of date.
	table.Apply(accounting(Start, "dora", "1", "2h", cgnAddress), accounting(Stop, "dora", "1", "4h", cgnAddress))
	wantReported(t, table, cgnAddress, 2047, "1h", "anna", "3h", nobody)
	wantReported(t, table, cgnAddress, 0, "3h", nobody)
	if _, ok := table.Identify(new(addr(cgnAddress)), at("3h").UnixMilli(), at("3h").UnixMilli()); ok {
		t.Error("the flows of the shared address count for one subscriber")
	}
}

// SQL accounting has lost a Stop, and shows the session as open in each export.
func TestSuccessorDisprovesAnOpenRow(t *testing.T) {
	table, anna := newTable(t), rowOfLine("anna", poolAddress)
	table.SetRows([]Row{anna.open("1h", "2h")}, at("2h"), at("2h"))
	table.Apply(accounting(Start, "ben", "1", "3h", poolAddress), accounting(Stop, "ben", "1", "4h", poolAddress))
	table.SetRows([]Row{anna.open("1h", "6h")}, at("6h"), at("6h"))
	wantReported(t, table, poolAddress, 0, "210m", "ben", "5h", nobody)
	wantHolders(t, table, poolAddress, "5h", nobody)

	table.forget(secondOf(at("5h")), 0)
	table.SetRows([]Row{anna.open("1h", "40h")}, at("40h"), at("40h"))
	wantReported(t, table, poolAddress, 0, "39h", nobody)
	table.SetRows([]Row{anna.closed("1h", "150m")}, at("41h"), at("41h"))
	wantReported(t, table, poolAddress, 0, "2h", "anna")
}

func TestListedSessions(t *testing.T) {
	table := newTable(t)
	anna, ben := rowOfLine("anna", poolAddress), rowOfLine("ben", poolAddress)
	table.SetRows([]Row{anna.closed("1h", "2h"), ben.open("3h", "4h")}, at("4h"), at("4h"))
	wantReported(t, table, poolAddress, 0, "30m", nobody, "90m", "anna", "150m", nobody, "210m", "ben", "270m", nobody)
	wantTenures(t, table, poolAddress, "270m", "ben?", "310m", nobody)
	waiting := Sighting{Addr: netip.MustParseAddr(poolAddress), Time: at("270m")}
	if a := table.Attribute(waiting, at("280m")); a.Proof != flow.Awaited {
		t.Errorf("a flow after the export: got %+v, want it to wait", a)
	}
	undated := Sighting{Addr: waiting.Addr, Time: at("210m"), Precision: wire.Undated}
	if got := reportedAs(table, undated); got != nobody {
		t.Errorf("a report without a time names %s", got)
	}

	// Two exports are joined, and the first row has left their window.
	table.SetRows([]Row{ben.closed("3h", "5h"), ben.open("3h", "6h"), anna.open("6h", "7h")}, at("7h"), at("7h"))
	wantReported(t, table, poolAddress, 0, "90m", "anna", "270m", "ben", "310m", nobody, "390m", "anna")
	if table.Size() != 3 {
		t.Errorf("got %d leases, want one for each session", table.Size())
	}
	table.SetRows(nil, at("9h"), at("9h"))
	wantTenures(t, table, poolAddress, "390m", "anna", "450m", nobody)
}

func TestOpenBlockIsNotAssumed(t *testing.T) {
	table := newTable(t)
	table.SetRows([]Row{rowOfBlock("anna", 1024, 2047).open("1h", "2h")}, at("2h"), at("2h"))
	wantReported(t, table, cgnAddress, 1500, "90m", "anna", "150m", nobody)
}

func TestRowsCorrectThePast(t *testing.T) {
	table := newTable(t)
	anna, ben := rowOfLine("anna", poolAddress), rowOfLine("ben", poolAddress)
	// Release 0.7.0 took a session for a static line.
	table.SetRows([]Row{anna}, at("0s"), at("0s"))
	table.SetRows([]Row{anna.closed("3h", "4h"), ben.closed("4h", "6h")}, at("9h"), at("9h"))
	wantReported(t, table, poolAddress, 0, "1h", nobody, "210m", "anna", "5h", "ben", "7h", nobody)
	// The zone was wrong by an hour.
	table.SetRows([]Row{anna.closed("2h", "3h"), ben.closed("3h", "5h")}, at("10h"), at("10h"))
	wantReported(t, table, poolAddress, 0, "150m", "anna", "210m", "ben", "270m", "ben")

	// The NAT was renumbered an hour before the reload.
	table.SetRows([]Row{rowOfBlock("anna", 1024, 2047)}, at("10h"), at("10h"))
	table.SetRows([]Row{rowOfBlock("ben", 1024, 2047).since("12h")}, at("13h"), at("13h"))
	wantReported(t, table, cgnAddress, 1500, "11h", "anna", "750m", "ben", "14h", "ben")
}

func TestContractHoldsBetweenItsDates(t *testing.T) {
	table := newTable(t)
	contract := rowOfLine("anna", poolAddress).since("1h")
	table.SetRows([]Row{contract}, at("5h"), at("5h"))
	wantReported(t, table, poolAddress, 0, "30m", nobody, "2h", "anna", "100h", "anna")
	contract.Until = at("3h")
	table.SetRows([]Row{contract}, at("6h"), at("6h"))
	table.SetRows(nil, at("7h"), at("7h"))
	wantReported(t, table, poolAddress, 0, "2h", "anna", "4h", nobody)
}

func TestListedSessionsShowASharedLogin(t *testing.T) {
	var rows []Row
	for n := range maxLines + 1 {
		rows = append(rows, rowOfLine("admin", nthAddress(n)).closed(fmt.Sprint(n, "m"), "2h"))
	}
	table := newTable(t)
	table.SetRows(rows, at("3h"), at("3h"))
	wantReported(t, table, nthAddress(0), 0, "1h", nobody)
}

// The rows outlast a restart, and a reload adds nothing. Old ones are found in the day files.
func TestRowsAreStored(t *testing.T) {
	keys, _ := newKeys(t)
	path := filepath.Join(t.TempDir(), "subscribers")
	rows := []Row{
		rowOfBlock("100.64.0.2", 1024, 2047), rowOfLine("anna", "100.64.0.2").closed("1h", "2h"),
		rowOfLine("ben", "100.64.0.2").open("3h", "70h"),
	}
	for range 3 {
		store, err := Open(path, keys, 1, func() time.Time { return at("70h") })
		if err != nil {
			t.Fatal(err)
		}
		store.SetRows(rows, at("70h"), at("70h"))
		if err := store.Close(); err != nil {
			t.Fatal(err)
		}
		if store.Size() > len(rows)+1 { // one lease keeps the name of a subscriber who has left
			t.Errorf("got %d leases for %d rows", store.Size(), len(rows))
		}
		table, err := NewReader(path).Read(keys)
		if err != nil {
			t.Fatal(err)
		}
		wantReported(t, table, cgnAddress, 1500, "90m", "anna~", "150m", nobody, "69h", "ben~", "70h30m", nobody)
	}
}

// Two routers give out one private address, and the table does not tell whose a flow is.
func TestDisprovenRowStillContests(t *testing.T) {
	const private = "100.64.0.2"
	table := newTable(t)
	table.SetRows([]Row{rowOfLine("ben", private).open("2h", "4h"), rowOfLine("anna", private).open("1h", "4h")}, at("4h"), at("4h"))
	wantHolders(t, table, private, "3h", conflict)
}

func TestPassingBlockOfAStaticLine(t *testing.T) {
	table := newTable(t)
	table.SetRows([]Row{rowOfBlock("100.64.0.2", 1024, 2047).open("1h", "2h"), rowOfLine("anna", "100.64.0.2")}, at("0s"), at("0s"))
	wantReported(t, table, cgnAddress, 1500, "90m", "anna", "150m", nobody)
}

func TestWindowNeedsOneHolderThroughout(t *testing.T) {
	table := newTable(t)
	table.SetRows([]Row{rowOfLine("anna", poolAddress).closed("1h", "2h")}, at("3h"), at("3h"))
	for when, want := range map[string]string{"90m": "anna", "110m": nobody, "70m": nobody} {
		s := Sighting{Addr: netip.MustParseAddr(poolAddress), Time: at(when), Precision: wire.ToTheSecond, Margin: 15 * time.Minute}
		if got := reportedAs(table, s); got != want {
			t.Errorf("half an hour around %s: got %s, want %s", when, got, want)
		}
	}
}
