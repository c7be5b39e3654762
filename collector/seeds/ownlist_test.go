package seeds

import (
	"archive/zip"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/wire"
)

func TestOwnFileNamesTheHolderOfItsTimeAndPort(t *testing.T) {
	for _, text := range []string{
		"timestamp,source,src_port,malware\n2026-03-02 10:00:00,198.51.100.1,51234,mirai\n",
		"ip,last_seen,sport,asn\n198.51.100.1,2026-03-02 10:00:00,51234,64496\n",
		"ip,timestamp,src_port,proto\n198.51.100.1,2026-03-02 10:00:00,51234,tcp\n",
	} {
		d := newDesk(t)
		public := netip.MustParseAddr("198.51.100.1")
		d.session("anna", "100.64.0.1", "0h", "20h", subscribers.Ports{Addr: public, First: 50000, Last: 51999})
		d.session("ben", "100.64.0.2", "0h", "20h", subscribers.Ports{Addr: public, First: 52000, Last: 53999})
		d.session("carl", "100.64.0.3", "21h", "61h", subscribers.Ports{Addr: public, First: 50000, Last: 51999})
		if got := d.loadSingle("bots.csv", text); got != "" {
			t.Errorf("%q: the entry lists %s, want only the row to name a subscriber", text, got)
		}
		got := d.want("anna").Hosts
		if len(got) != 1 || int64(got[0].Time) != monday.Add(duration("10h")).Unix() || got[0].SrcPort != 51234 {
			t.Errorf("%q: got %+v, want the time and the port of the row", text, got)
		}
	}
}

// unusedTimes have a time at which the present holder did not have the address, and no row can use it.
var unusedTimes = []string{
	"ip,day\n198.51.100.1,2026-03-02\n", "host,hit\n198.51.100.1,1772445600\n", "ip,last_seen\n198.51.100.1,46083.4\n",
	"ip,last_seen\n198.51.100.1,2026-03-02 10:00:00 CST\n", "ip,day,malware\n198.51.100.1,2.3.26,mirai\n",
	"ip,event\n198.51.100.1,seen on 2026-03-02\n", "ip,comment,day\n198.51.100.1,as of 2026-03-04,2026-03-02\n",
	"198.51.100.1 2026-03-02 10:00:00 mirai\n", "Mar  2 10:00:00 198.51.100.1\n", "198.51.100.1,20260302\n",
	"198.51.100.1 March 2, 2026\n", `[{"host": "198.51.100.1", "observed": "2026-03-02T10:00:00Z"}]`,
}

// notedTimes have such a time in a remark.
var notedTimes = []string{
	"198.51.100.1 # mirai 2026-03-02\n", "198.51.100.1 ; 02.03.2026\n", "198.51.100.1 # seen at 10:00\n",
	"ip,comment\n198.51.100.1,since 2 Mar 2026\n", "ip,updated\n198.51.100.1,2026-03-02 10:00:00\n", "ip,added\n198.51.100.1,2026-03-02\n",
}

// newDeskWithNewHolder returns one that knows only the present holder of an address.
func newDeskWithNewHolder(t *testing.T) *desk {
	d := newDesk(t)
	d.session("ben", "198.51.100.1", "50h", "61h")
	return d
}

func TestUnusedTimeNamesNobodyAndIsShown(t *testing.T) {
	for _, text := range unusedTimes {
		d := newDeskWithNewHolder(t)
		listed := d.loadSingle("own", text)
		rows := d.want("").Feeds[0]
		if listed != "" || rows.BadFiles != 1 || rows.NoHolder != 0 || len(d.loader.Previous.Lists["cert"]) != 1 {
			t.Errorf("%q: got %q listed and %+v, want only the address listed, no row, and an unread file", text, listed, rows)
		}
	}
}

func TestEntryOfADatedFileListsNoHolder(t *testing.T) {
	for _, text := range []string{
		"# Times are UTC+2\nip,timestamp\n198.51.100.1,2026-03-04 00:00:00\n",
		`{"time": "2026-03-02", "address": [{"ip": "198.51.100.1"}]}`,
	} {
		d := newDesk(t)
		d.session("ben", "198.51.100.1", "30h", "90h")
		d.at(90)
		if got := d.loadSingle("own", text); got != "" {
			t.Errorf("%q: the entry lists %s, want only the row to name a subscriber", text, got)
		}
	}
}

func TestServersAndKnownFormatsKeepTheirOwnDates(t *testing.T) {
	for _, text := range []string{
		"ip,type,last_seen\n203.0.113.1,c2,2026-03-02\n", "/ip firewall address-list\nadd address=198.51.100.1 list=bots comment=2026-03-02\n",
	} {
		d := newDesk(t)
		d.drop("list", text)
		d.loader.Now = d.now
		entries := d.loader.Load(Feeds{"list": {Path: filepath.Join(d.folder, "list")}}).Lists["list"]
		if len(entries) != 1 || entries[0].Since != 0 || d.warnings != nil {
			t.Errorf("%q: got %+v and %q, want an entry without a date", text, entries, d.warnings)
		}
	}
}

func TestArchiveOfSeveralFilesIsNoPlainList(t *testing.T) {
	var packed strings.Builder
	archive := zip.NewWriter(&packed)
	for name, address := range map[string]string{"bots.csv": "198.51.100.1", "open-resolvers.csv": "198.51.100.2"} {
		member, _ := archive.Create(name)
		fmt.Fprintf(member, "ip,timestamp\n%s,2026-03-02 10:00:00\n", address)
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	d := newDesk(t)
	d.session("anna", "198.51.100.1", "0h", "61h")
	d.session("ben", "198.51.100.2", "0h", "61h")
	d.loadSingle("daily.zip", packed.String())
	d.want("anna")
}

func TestNotedTimeListsNoLaterHolder(t *testing.T) {
	for _, text := range notedTimes {
		d := newDeskWithNewHolder(t)
		listed := d.loadSingle("own", text)
		rows := d.want("").Feeds[0]
		if listed != "" || rows.BadFiles != 0 || rows.NoHolder != 1 || len(d.warnings) != 1 {
			t.Errorf("%q: got %q listed, %+v and %q, want a row for a static line, and a warning", text, listed, rows, d.warnings)
		}
	}
}

func TestNotedTimeStillNamesAStaticLine(t *testing.T) {
	d := newDesk(t)
	d.table.SetLines([]subscribers.Line{{Prefix: netip.MustParsePrefix("198.51.100.8/29"), Name: "bakery"}}, d.now)
	if got := d.loadSingle("own", "198.51.100.9 # since 2025-06-01\n"); got != "bakery" {
		t.Errorf("got %q listed, want bakery", got)
	}
	d.want("bakery")
}

func TestListWithoutAnOldTimeListsThePresentHolder(t *testing.T) {
	for _, text := range []string{
		"198.51.100.1 # mirai 2026-03-04\n", "198.51.100.1 # ticket 1772445600\n", "198.51.100.1 Mariposa 80\n",
		"198.51.100.1 00:11:22:33:44:55\n", "198.51.100.1\n2001:db8::10:20\n", "198.51.100.1\n198.51.100.2 2026-03-02\n",
		"ip,expires\n198.51.100.1,2026-04-01\n", "ip,customer_id\n198.51.100.1,20260302\n", "# of 2026-03-02\n198.51.100.1\n",
		`{"time": "2026-03-02T10:00:00Z", "hosts": ["198.51.100.1"]}`, "victim,peer\n198.51.100.1,\n",
	} {
		if got := newDeskWithNewHolder(t).loadSingle("own", text); got != "ben" {
			t.Errorf("%q: got %q listed, want ben", text, got)
		}
	}
}

func TestFeedWithoutARoleListsNoLaterHolder(t *testing.T) {
	for _, text := range slices.Concat(unusedTimes, notedTimes) {
		d := newDeskWithNewHolder(t)
		d.drop("own", text)
		d.loader.Now = d.now
		loaded := d.loader.Load(Feeds{"own": {Path: filepath.Join(d.folder, "own")}})
		listed := NewIndex(loaded.Lists, 64).SubscriberSeeds(d.table)
		if len(listed) != 0 || len(loaded.Lists["own"]) != 1 || len(d.warnings) == 0 {
			t.Errorf("%q: got %v listed and %q, want only the address, and a warning", text, listed, d.warnings)
		}
	}
}

func TestPublishedListKeepsItsEntriesAndRaisesNoAlert(t *testing.T) {
	for _, text := range []string{
		"198.51.100.1 2026-03-02 10:00:00 mirai\n", "# open data of our honeypots\nip,last_seen,asn\n198.51.100.1,2026-03-02 10:00:00,64496\n",
	} {
		d := newDeskWithNewHolder(t)
		d.drop("list", text)
		d.loader.Now = d.now
		loaded := d.loader.Load(Feeds{"list": {Path: filepath.Join(d.folder, "list"), Role: wire.Infected, URL: "https://feed.example/"}})
		d.reports = NewReports(d.network, loaded)
		rows := d.want("").Feeds[0]
		if len(loaded.Lists["list"]) != 1 || rows.BadFiles != 0 || len(d.warnings) != 1 || strings.Contains(d.warnings[0], "198.51") {
			t.Errorf("%q: got %v, %+v and %q, want an entry and a warning", text, loaded.Lists, rows, d.warnings)
		}
	}
}
