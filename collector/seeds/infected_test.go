package seeds

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// loadSingle loads one file with the role infected, and returns the subscribers that its entries list.
func (d *desk) loadSingle(name, text string) (listed string) {
	d.t.Helper()
	d.drop(name, text)
	d.loader.Now = d.now
	d.loader.Previous = d.loader.Load(Feeds{"cert": {Path: filepath.Join(d.folder, name), Role: wire.Infected}})
	d.reports = NewReports(d.network, d.loader.Previous)
	var names []string
	for subscriber := range NewIndex(d.loader.Previous.Lists, 64).SubscriberSeeds(d.table) {
		names = append(names, d.table.Name(subscriber))
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestOwnListIsTheOperatorsWord(t *testing.T) {
	for _, text := range []string{
		"# hosts that attacked our exposed SSH honeypot\n198.51.100.1\n",
		"198.51.100.1 # open resolver, and infected: 2026-03-02 10:00:00, ticket 7 of the desk\n",
		"198.51.100.1:23\n", "198.51.100.0/30\n", "198.51.100.1 mirai 23\n",
		"ip,malware\n198.51.100.1,mirai\n", "ip,malware,port\n198.51.100.1,cve-2020-0000,23\n",
		"ip,ticket,type\n198.51.100.1,1790000001,camera\n", "From: NOC\nSubject: bots\n\n198.51.100.1\n198.51.100.8\n198.51.100.9\n",
		`["198.51.100.1"]`,
		`{"Attribute": [{"type": "ip-src", "value": "198.51.100.1", "to_ids": true}]}`,
	} {
		d := newDesk(t)
		d.session("anna", "198.51.100.1", "-15h", "61h")
		if got := d.loadSingle("cve-vulnerable.txt", text); got != "anna" || d.loader.Previous.Err != nil {
			t.Errorf("%q: got %q, %v, want anna listed", text, got, d.loader.Previous.Err)
		}
	}
}

func TestOwnListWithTimesNamesTheHolderInItsZone(t *testing.T) {
	d := newDesk(t)
	d.session("anna", "198.51.100.1", "0h", "10h")
	d.session("ben", "198.51.100.1", "10h5m", "20h")
	if got := d.loadSingle("own.csv", "# Times are UTC+2\nip,timestamp\n198.51.100.1,2026-03-02 11:00:00\n"); got != "" {
		t.Errorf("the entry lists %s, want only the row to name a subscriber", got)
	}
	d.want("anna")
}

func TestReportHasOneResultInAFolderAndAsAFile(t *testing.T) {
	const at = "2026-03-02 10:00:00"
	for text, want := range map[string]string{
		"ip,timestamp,type\n198.51.100.1," + at + ",bot\n198.51.100.2," + at + ",dos-victim\n": "anna",
		"ip,type\n198.51.100.2,open resolver\n":                                                "",
		"timestamp,ip,protocol,src_port\n" + at + ",198.51.100.2,udp,123\n":                    "",
		"198.51.100.2 | 64496 | OPEN | " + at + " | portmap: open\n":                           "",
		"URL,IP\nhttps://shop.example/,198.51.100.2\n":                                         "",
		"Received: from relay\n 198.51.100.2 by mx\nFrom: desk@example.org\n\nHello\n":         "",
		"# Times are IST\nip,timestamp\n198.51.100.2," + at + "\n":                             "",
		"ip,timestamp\n198.51.100.2," + at + "\n198.51.100.3,2026-03-09 10:00:00\n":            "",
		"ip,timestamp,malware\n198.51.100.2," + at + ",clean\n198.51.100.1," + at + ",\n":      "",
		resolverReport: "",
	} {
		d := newDesk(t)
		d.session("anna", "198.51.100.1", "0h", "61h")
		d.session("ben", "198.51.100.2", "0h", "61h")
		d.loadSingle("report", text)
		single := d.loader.Previous
		d.want(want)
		d.loader.Previous = Loaded{}
		d.load()
		d.want(want)
		if inFolder := d.loader.Previous.Lists["cert"]; !slices.Equal(single.Lists["cert"], inFolder) || single.Err != nil {
			t.Errorf("%q: got %v, %v as a file, and %v in a folder", text, single.Lists["cert"], single.Err, inFolder)
		}
	}
}

func TestHalfWrittenReportKeepsItsRows(t *testing.T) {
	d := newDesk(t)
	d.session("anna", "198.51.100.1", "0h", "61h")
	const events = `[{"source.ip": "198.51.100.1", "time.source": "2026-03-02T10:00:00Z", "classification.type": "scanner"}]`
	d.loadSingle("events.json", events)
	d.loadSingle("events.json", strings.TrimSuffix(events, "]"))
	d.want("anna")
	if d.loader.Previous.Err == nil {
		t.Error("got no error, want the feed unreadable")
	}
}
