package subscribers

import (
	"net/netip"
	"testing"
)

var natAddress = netip.MustParseAddr("203.0.113.7")

// withBlock adds the nth block of 512 ports.
func (u Update) withBlock(n int) Update {
	first := uint16(1024 + 512*n)
	u.Ports = []Ports{{Addr: natAddress, First: first, Last: first + 511}}
	return u
}

// ofNAT returns a record about the first block, of a NAT that knows no logins.
func ofNAT(kind Kind, when, inside string) Update {
	u := sent(kind, "LSN44@"+inside, "0s", when).withBlock(0).from("nat")
	u.Inside = netip.MustParseAddr(inside)
	return u
}

func wantFirstBlock(t *testing.T, table *Table, when, want string) {
	t.Helper()
	if got := describe(table.Holder(natAddress, tcp, 1024, at(when))); got != want {
		t.Errorf("the first block at %s: got %s, want %s", when, got, want)
	}
}

func TestAccountingOfANATLeadsToTheLine(t *testing.T) {
	for inside, held := range map[string]string{private: private, "2001:db8:100::1": delegated} {
		d := newDisk(t)
		store := d.open()
		d.save(store, ofNAT(Start, "0s", inside))
		wantFirstBlock(t, store.Table, "5m", nobody)
		d.save(store, online("anna", "0s", "40m", held)...)
		d.save(store, ofNAT(Interim, "10m", inside), ofNAT(Stop, "20m", inside))
		for _, table := range []*Table{store.Table, d.read(NewReader(d.path)), d.open().Table} {
			wantTenures(t, table, inside, "5m", "anna", "30m", "anna")
			wantFirstBlock(t, table, "15m", "anna")
			wantFirstBlock(t, table, "30m", nobody)
			host := addr(prefix(held).Addr().String())
			if !table.Behind(&host) {
				t.Errorf("%v is no host behind the NAT", host.NetIP())
			}
		}
	}
}

func TestStopOfANATEndsItsFormerLogin(t *testing.T) {
	asLogin := sent(Start, "LSN44@"+private, "0s", "0s", private).withBlock(0).from("nat")
	table := tableOf(t, online("anna", "0s", "40m", private), asLogin, ofNAT(Stop, "20m", private))
	wantTenures(t, table, private, "30m", "anna")
	wantFirstBlock(t, table, "30m", nobody)
}

func TestLineOutlastsTheSessionOfItsBlock(t *testing.T) {
	ofBlock := func(kind Kind, when string) Update {
		return accounting(kind, "anna", "block", when, private).withBlock(0).from("nat")
	}
	table := tableOf(t, online("anna", "0s", "0s", private), ofBlock(Start, "5m"), ofBlock(Stop, "10m"))
	wantFirstBlock(t, table, "7m", "anna")
	wantHolders(t, table, private, "20m", "anna")
}
