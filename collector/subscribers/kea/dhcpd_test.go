package kea

import (
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
)

// The files follow dhcpd.leases(5). t0 is 2027/01/15 08:00:00.
const (
	dhcpdHead = "# The format of this file is documented in the dhcpd.leases(5) manual page.\n\nauthoring-byte-order little-endian;\n\n"

	dhcpd4 = dhcpdHead + `failover peer "pair" state {
  my state normal at 5 2027/01/15 07:00:00;
}
host printer {
  dynamic;
  hardware ethernet 02:00:00:00:00:99;
}
lease 192.0.2.1 {
  starts 5 2027/01/15 08:00:00;
  ends 5 2027/01/15 09:00:00;
  binding state active;
  next binding state free;
  rewind binding state free;
  hardware ethernet 02:00:00:00:00:01;
  uid "\001\002};#\"";
  option agent.circuit-id 0:4:0:a;
  option agent.remote-id "olt 1;\"\061";
  client-hostname "x\"; hardware ethernet 02:00:00:00:00:66; {";
  on expiry {
    if exists host-name {
      set note = "}";
    } else {
      ends never;
    }
  }
}
lease 192.0.2.1 {
  starts 5 2027/01/15 08:00:00;
  ends 5 2027/01/15 08:10:00;
  binding state free;
  hardware ethernet 02:00:00:00:00:01;
}
lease 192.0.2.1 {
  starts epoch 1800001200; # Fri Jan 15 09:20:00 2027
  ends never;
  binding state active;
  hardware ethernet 02:00:00:00:00:02;
}
lease 192.0.2.1 {
  starts 5 2027/01/15 08:40:00;
  ends 6 2027/01/16 08:40:00;
  binding state abandoned;
}
lease 192.0.2.2 { starts 5 2027/01/15 08:00:00; ends 5 2027/01/15 08:10:00; binding state expired; hardware ethernet 2:0:0:0:0:3; }
lease 192.0.2.3 {
  starts 5 2027/01/15 08:00:00;
  binding state backup;
}
`

	dhcpd6 = dhcpdHead + `server-duid "\000\001\000\001abcd\002\000\000\000\000\377";

ia-pd "\001\000\000\000\000\003\000\001\002\000\000\000\000\001" {
  cltt 5 2027/01/15 08:00:00;
  iaprefix 2001:db8:1::/56 {
    binding state active;
    preferred-life 1800;
    max-life 3600;
    ends 5 2027/01/15 09:00:00;
  }
}
ia-pd 01:00:00:00:00:01:00:01:aa:bb:cc:dd:02:00:00:00:00:02 {
  cltt 5 2027/01/15 08:10:00;
  iaprefix 2001:db8:2::/56 {
    binding state active;
    ends 5 2027/01/15 09:10:00;
  }
}
ia-pd "\001\000\000\000\000\003\000\001\002\000\000\000\000\001" {
  cltt 5 2027/01/15 08:00:00;
  iaprefix 2001:db8:1::/56 {
    binding state released;
    ends 5 2027/01/15 09:00:00;
  }
}
ia-pd "\001\000\000\000\000\002\000\000\000\011serial" {
  cltt 5 2027/01/15 08:10:00;
  iaprefix 2001:db8:3::/56 {
    binding state active;
    ends 5 2027/01/15 09:10:00;
  }
}
`
)

func dhcpdLease(host int) string {
	return fmt.Sprintf("lease 192.0.2.%d {\n  starts 5 2027/01/15 08:00:00;\n  ends 5 2027/01/15 09:00:00;\n"+
		"  binding state active;\n  hardware ethernet 02:00:00:00:00:%02[1]d;\n}\n", host)
}

func TestDhcpdHolders(t *testing.T) {
	const mac = "02:00:00:00:00:0"
	for _, c := range []struct {
		file, name, address string
		minute              int
		want                string
	}{
		{dhcpd4, HWAddress, "192.0.2.1", -5, ""},
		{dhcpd4, HWAddress, "192.0.2.1", 5, mac + "1"},
		{dhcpd4, HWAddress, "192.0.2.1", 15, ""}, // released
		{dhcpd4, HWAddress, "192.0.2.1", 25, mac + "2"},
		{dhcpd4, HWAddress, "192.0.2.1", 45, ""}, // abandoned
		{dhcpd4, HWAddress, "192.0.2.2", 5, mac + "3"},
		{dhcpd4, HWAddress, "192.0.2.2", 15, ""},
		{dhcpd4, HWAddress, "192.0.2.3", 5, ""},
		{dhcpd4, CircuitID, "192.0.2.1", 5, "00:04:00:0a"},
		{dhcpd4, RemoteID, "192.0.2.1", 5, `olt 1;"1`},
		{dhcpd4, RemoteID, "192.0.2.1", 15, ""}, // the release has no relay options
		{dhcpd6, HWAddress, "2001:db8:1::", 5, mac + "1"},
		{dhcpd6, HWAddress, "2001:db8:1::", 15, ""},
		{dhcpd6, HWAddress, "2001:db8:2::", 15, mac + "2"},
		{dhcpd6, HWAddress, "2001:db8:2::", 75, ""},
		{dhcpd6, HWAddress, "2001:db8:3::", 15, ""}, // its DUID has no hardware address
	} {
		table := subscribers.New(pseudonym.Namer{}, 64)
		for pass := range 2 { // as after a restart
			table.Apply(read(t, c.file, c.name)...)
			got := table.AttributeAddress(netip.MustParseAddr(c.address), at(0).Add(time.Duration(c.minute)*time.Minute))
			if got.Name != c.want || got.Holders > 1 {
				t.Errorf("pass %d, %s of %s at minute %d: got %+v, want %q", pass, c.name, c.address, c.minute, got, c.want)
			}
		}
	}
}

func TestDhcpdIsToldByContent(t *testing.T) {
	for content, want := range map[string]bool{
		dhcpd4: true, dhcpd6: true, dhcpdHead: true, "\ufeff# copy\r\n\r\n" + dhcpdLease(1): true,
		"# lines\n192.0.2.1,lease 192.0.2.1 {\n": false, "host name,ip\n": false, "# nothing\n": false,
	} {
		err := Read(strings.NewReader(content), "", func(subscribers.Update) {})
		if IsLeases([]byte(content)) != want || (err == nil) != want {
			t.Errorf("%.60q: got %v and %v, want %v", content, IsLeases([]byte(content)), err, want)
		}
	}
}

func TestDhcpdBadLeaseCostsOnlyItself(t *testing.T) {
	lease := dhcpdLease(2)
	cutAt := func(text string) string { return lease[:strings.Index(lease, text)] }
	want := []string{"lease 192.0.2.1/32 02:00:00:00:00:01", "lease 192.0.2.3/32 02:00:00:00:00:03"}
	for bad, fault := range map[string]string{
		cutAt("}"): "the lease above has no end",
		cutAt("}") + strings.SplitN(lease, "\n", 2)[1]:       "a statement of the lease is repeated",
		strings.Replace(lease, ".2 {", ".256 {", 1):          "want an IPv4 address",
		strings.Replace(lease, "01/15 09", "13/15 09", 1):    "want the start and the end",
		strings.Replace(lease, "binding", "next binding", 1): "no binding state",
		cutAt("ernet") + dhcpdLease(4):                       "the lease above has no end",
	} {
		var got []subscribers.Update
		err := Read(strings.NewReader(dhcpdLease(1)+bad+dhcpdLease(3)), "", func(u subscribers.Update) { got = append(got, u) })
		faults, ok := errors.AsType[*subscribers.Faults](err)
		if !ok || faults.Len() != 1 || !strings.Contains(err.Error(), fault) || strings.Contains(err.Error(), "192.") || !slices.Equal(outline(got), want) {
			t.Errorf("%q: got %q and %v, want %q and %q", bad, outline(got), err, want, fault)
		}
	}
}

func TestFollowerSurvivesTheRewriteOfDhcpd(t *testing.T) {
	f := follow(t)
	write(t, f.path+"~", dhcpdHead+dhcpdLease(1))
	f.append(dhcpdHead + dhcpdLease(2) + strings.TrimSuffix(dhcpdLease(3), "}\n"))
	f.poll(nil, 1, 2)
	f.append("}\n")
	f.poll(nil, 3)

	f.append(dhcpdLease(4))
	f.rename("~")
	f.append(dhcpdHead + dhcpdLease(5))
	f.poll(nil, 4, 5)
	if rows, last := f.Skipped(); rows > 0 {
		t.Errorf("skipped %d leases, the last for %v", rows, last)
	}
}

func TestReadWithEarlier(t *testing.T) {
	path := filepath.Join(t.TempDir(), "leases.csv")
	write(t, path, new4+leases(3))
	write(t, path+".2", new4+leases(1))
	write(t, path+".1", new4+leases(2))
	write(t, path+"~", new4+leases(9)) // an editor's
	var got []subscribers.Update
	err := ReadWithEarlier(path, strings.NewReader(new4+leases(3)), "", func(u subscribers.Update) { got = append(got, u) })
	if want := outline(read(t, new4+leases(1, 2, 3), "")); err != nil || !slices.Equal(outline(got), want) {
		t.Errorf("got %q and %v, want %q", outline(got), err, want)
	}
}
