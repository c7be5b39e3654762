package seeds

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	day = 24 * time.Hour

	sinkholeHeader = "timestamp,protocol,src_ip,src_port,src_asn,src_geo,src_naics,dst_ip,dst_port,public_source,infection,family,tag\n"
	resolverReport = "timestamp,protocol,src_ip,src_port,src_geo,src_naics,infection,family,tag,query_type,query,count\n" +
		"2026-03-02 10:00:00,udp,198.51.100.1,4000,ZZ,,andromeda,andromeda,andromeda,A,c2.example,3\n"
)

// sinkholed returns the row of a connection some time after monday.
func sinkholed(address string, port int, after string) string {
	at := monday.Add(duration(after)).Format(time.DateTime)
	return fmt.Sprintf("%s,tcp,%s,%d,64496,ZZ,,192.0.2.80,80,,andromeda,andromeda,andromeda\n", at, address, port)
}

func duration(text string) time.Duration {
	d, err := time.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return d
}

// desk is an ISP with an inbox, on the third day of its accounting.
type desk struct {
	*isp
	folder   string
	network  Network
	loader   Loader
	reports  *Reports
	warnings []string
}

func newDesk(t *testing.T) *desk {
	d := &desk{isp: newISP(t), folder: t.TempDir()}
	d.at(60)
	d.network = Network{Customers: []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24")}, Table: d.table}
	d.loader.Warn = func(err error) { d.warnings = append(d.warnings, err.Error()) }
	return d
}

// session applies the Start and the Stop of a session. Without an end its Stop is lost.
func (d *desk) session(name, address, from, until string, ports ...subscribers.Ports) {
	u := subscribers.Update{Name: name, Session: name + from, NAS: "bng", Ports: ports, Time: monday.Add(duration(from))}
	u.Prefixes = []netip.Prefix{alone(netip.MustParseAddr(address))}
	d.table.Apply(u)
	u.Kind = subscribers.Interim
	u.Time = u.Time.Add(10 * time.Minute)
	d.table.Apply(u)
	if until != "" {
		u.Kind = subscribers.Stop
		u.Time = monday.Add(duration(until))
		d.table.Apply(u)
	}
}

// drop writes a file into the inbox, a minute ago.
func (d *desk) drop(name, text string) {
	d.t.Helper()
	path, written := filepath.Join(d.folder, name), d.now.Add(-time.Minute)
	for _, err := range []error{os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, written, written)} {
		if err != nil {
			d.t.Fatal(err)
		}
	}
}

func (d *desk) feeds() Feeds { return Feeds{"cert": {Path: d.folder, Role: wire.Infected}} }

func (d *desk) load() {
	d.t.Helper()
	d.loader.Now = d.now
	d.loader.Previous = d.loader.Load(d.feeds())
	if err := d.loader.Previous.Err; err != nil {
		d.t.Fatal(err)
	}
	d.reports = NewReports(d.network, d.loader.Previous)
}

// want names the rows, and compares the reported hosts: names of subscribers, or addresses.
func (d *desk) want(hosts string) wire.Reports {
	d.t.Helper()
	if err := d.reports.Name(d.now); err != nil {
		d.t.Fatal(err)
	}
	got := d.UseReports(d.reports, d.p)
	if err := wire.Check(got.Message()); err != nil {
		d.t.Fatal(err)
	}
	var names []string
	for _, r := range got.Hosts {
		a, _ := d.p.Reveal(r.Host.Pseudonym)
		if name := d.table.Name(flow.AddrFrom(a)); name != "" {
			names = append(names, name)
		} else {
			names = append(names, a.String())
		}
	}
	slices.Sort(names)
	if text := strings.Join(names, " "); text != hosts {
		d.t.Errorf("got the hosts %q, want %q; rows %+v", text, hosts, got.Feeds)
	}
	return got
}

func TestEachRowIsCounted(t *testing.T) {
	d := newDesk(t)
	d.network.Exempt = []netip.Prefix{netip.MustParsePrefix("198.51.100.128/25")}
	d.session("anna", "198.51.100.1", "0h", "20h")
	d.session("lab", "198.51.100.200", "0h", "20h")
	named := sinkholed("198.51.100.1", 4000, "10h")
	d.drop("monday.csv", sinkholeHeader+named+sinkholed("198.51.100.1", 4001, "12h")+sinkholed("198.51.100.2", 4000, "10h")+
		sinkholed("203.0.113.1", 4000, "10h")+sinkholed("198.51.100.1", 4000, "-200h")+sinkholed("198.51.100.300", 4000, "10h")+
		sinkholed("198.51.100.200", 4000, "10h"))
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	fmt.Fprint(zip, sinkholeHeader+named)
	zip.Close()
	d.drop("2026/03/again.csv.gz", packed.String())
	d.drop("event4_sinkhole_dns.csv", resolverReport)
	d.drop("about 198.51.100.9.csv.gz", packed.String()[:12])
	d.drop(".hidden", sinkholeHeader+named)
	d.drop("tuesday.csv.part", sinkholeHeader+named)
	d.load()

	got := d.want("anna")
	got.Feeds[0].Issues = nil
	if unread := got.Feeds[0].Unread; len(unread) != 1 || unread[0].File != "(name withheld)" || !strings.Contains(unread[0].Problem, "damaged") {
		t.Errorf("got the unread files %+v, want the damaged one", unread)
	}
	got.Feeds[0].Unread = nil
	want := wire.Rows{
		Feed: "cert", Files: 3, BadFiles: 1, Named: 2, NotCustomer: 1, NoHolder: 1, TooOld: 1, Repeated: 1, Invalid: 1,
		Skipped: map[string]int{"sinkhole-dns": 1, "exempt": 1},
	}
	if !reflect.DeepEqual(got.Feeds[0], want) {
		t.Errorf("got %+v, want %+v", got.Feeds[0], want)
	}
	r := got.Hosts[0]
	if r.SrcPort != 4001 || r.Time-r.First != 2*3600 || r.Family != "andromeda" || r.Reporter != "shadowserver" {
		t.Errorf("got %+v, want the newest row, with the time of the first", r)
	}
	if said := strings.Join(d.warnings, "\n"); strings.Contains(said, "198.51.100") || !strings.Contains(said, "(name withheld)") {
		t.Errorf("got the warnings %q, want the bad file without its address", said)
	}

	d.at(7*24 + 14)
	if got := d.want("").Feeds[0]; got.TooOld != 5 {
		t.Errorf("after a week got %+v, want 5 rows too old", got)
	}
}

func TestWhomARowNames(t *testing.T) {
	public := netip.MustParseAddr("203.0.113.9") // not among the customers
	f := func(name, want, text string) {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			d.session("anna", "198.51.100.1", "0h", "20h")
			d.session("ben", "198.51.100.1", "20h0m10s", "50h")
			d.session("lost", "198.51.100.2", "0h", "")
			d.session("next", "198.51.100.2", "30h", "50h")
			d.session("long", "198.51.100.3", "-50h", "55h")
			d.session("back", "198.51.100.4", "-50h", "5h")
			d.session("between", "198.51.100.4", "6h", "7h")
			d.session("back", "198.51.100.4", "8h", "55h")
			d.session("left", "100.64.0.1", "-50h", "55h", subscribers.Ports{Addr: public, First: 2000, Last: 2999})
			d.session("right", "100.64.0.2", "-50h", "55h", subscribers.Ports{Addr: public, First: 3000, Last: 3999})
			d.table.SetLines([]subscribers.Line{{Prefix: netip.MustParsePrefix("198.51.100.8/29"), Name: "bakery"}}, d.now)
			d.drop("report.csv", text)
			d.load()
			d.want(want)
		})
	}
	f("the holder at that time", "anna", sinkholeHeader+sinkholed("198.51.100.1", 4000, "19h58m"))
	f("the next one", "ben", sinkholeHeader+sinkholed("198.51.100.1", 4000, "20h2m"))
	f("just before a handover", "", sinkholeHeader+sinkholed("198.51.100.1", 4000, "19h59m30s"))
	f("just after it", "", sinkholeHeader+sinkholed("198.51.100.1", 4000, "20h0m40s"))
	f("after the last record of a session whose Stop is lost", "", sinkholeHeader+sinkholed("198.51.100.2", 4000, "30m"))
	f("a port block", "right", sinkholeHeader+sinkholed("203.0.113.9", 3000, "10h"))
	f("a port without a protocol", "left", "ip,timestamp,malware,src_port\n203.0.113.9,2026-03-02 10:00:00,mirai,2999\n")
	f("a port of nobody", "", sinkholeHeader+sinkholed("203.0.113.9", 4000, "10h"))
	f("a shared address without a port", "", "ip,timestamp,malware\n203.0.113.9,2026-03-02 10:00:00,mirai\n")
	f("a static line, before it was loaded", "bakery", sinkholeHeader+sinkholed("198.51.100.9", 4000, "10h"))
	f("a date", "long", "ip,date,malware\n198.51.100.3,2026-03-02,mirai\n198.51.100.1,2026-03-03,mirai\n")
	f("a date with a holder in between", "", "ip,date,malware\n198.51.100.4,2026-03-02,mirai\n")
	f("a date that reaches beyond the session", "", "ip,date,malware\n198.51.100.1,2026-03-04,mirai\n")
	f("a date and a port", "", "ip,date,malware,src_port,proto\n203.0.113.9,2026-03-02,mirai,3000,tcp\n")
	f("a resolver", "", resolverReport)
}

func TestRowWithoutATimeNamesOnlyAStaticLine(t *testing.T) {
	d := newDesk(t)
	d.session("anna", "198.51.100.1", "0h", "61h")
	d.table.SetLines([]subscribers.Line{{Prefix: netip.MustParsePrefix("198.51.100.8/29"), Name: "bakery"}}, monday)
	d.drop("report.csv", "ip,malware\n198.51.100.1,mirai\n198.51.100.9,mirai\n")
	d.load()
	if got := d.want("bakery"); got.Hosts[0].Precision != wire.Undated {
		t.Errorf("got %+v, want it undated", got.Hosts[0])
	}
	if got := NewIndex(d.loader.Previous.Lists, 64).SubscriberSeeds(d.table); len(got) > 0 {
		t.Errorf("the entries list %v, want only the rows to name subscribers", got)
	}
}

func TestRowsWithoutSubscribers(t *testing.T) {
	d := newDesk(t)
	d.network.Table = nil
	d.drop("dated.csv", sinkholeHeader+sinkholed("198.51.100.1", 4000, "10h")+sinkholed("203.0.113.1", 4000, "10h"))
	d.drop("undated.csv", "ip,malware\n198.51.100.2,mirai\n")
	d.drop("dates.csv", "ip,date,malware\n198.51.100.3,2026-03-02,mirai\n")
	d.load()
	d.want("198.51.100.1")
}

// A NAT that logs sessions has its pool in collector.ignore, and no port blocks.
func TestRowAboutAnIgnoredPool(t *testing.T) {
	for _, hasSubscribers := range []bool{true, false} {
		d := newDesk(t)
		d.network.Ignored = []netip.Prefix{netip.MustParsePrefix("203.0.113.0/28")}
		if !hasSubscribers {
			d.network.Table = nil
		}
		d.drop("dated.csv", sinkholeHeader+sinkholed("203.0.113.1", 4000, "10h")+sinkholed("203.0.113.99", 4000, "10h"))
		d.load()
		if got := d.want("").Feeds[0]; got.NoHolder != 1 || got.NotCustomer != 1 {
			t.Errorf("subscribers %v: got %+v, want one row without a holder, and one that is no customer's", hasSubscribers, got)
		}
	}
}

// Flows under a reported address are of an unknown holder, once the row has a known one.
func TestLateAccountingNamesARow(t *testing.T) {
	d := newDesk(t)
	d.drop("report.csv", sinkholeHeader+sinkholed("198.51.100.1", 4000, "55h"))
	d.load()
	if err := d.UseFeeds(t.Context(), d.loader.Previous, d.p); err != nil {
		t.Fatal(err)
	}
	d.want("")
	if d.Len() != 1 {
		t.Errorf("got %d seeds, want the address", d.Len())
	}
	d.session("anna", "198.51.100.1", "50h", "58h")
	d.want("anna")
	w, done := d.Watch(d.p)
	defer done()
	if anna := (pseudonym.Namer{}).Subscriber("anna"); d.Len() != 0 || !w.Lists(&anna) {
		t.Errorf("got %d seeds, and anna listed: %t; want her in place of the address", d.Len(), w.Lists(&anna))
	}
	d.session("ben", "198.51.100.1", "54h", "56h")
	d.want("")
}

func TestInboxIsStaleAWeekAfterItsLastFile(t *testing.T) {
	d := newDesk(t)
	d.drop("other.csv", resolverReport)
	d.load()
	if state := d.loader.Previous.States[0]; state.State(d.now) != wire.FeedOK || state.State(d.now.Add(8*day)) != wire.FeedStale {
		t.Errorf("got %+v, want it stale a week after its last file", state)
	}
}

func TestInboxAndListsAreLoadedApart(t *testing.T) {
	d := newDesk(t)
	list := filepath.Join(t.TempDir(), "c2.txt")
	feeds := d.feeds()
	feeds["own"] = Feed{Path: list, Role: wire.C2}
	writeFile(t, list, "203.0.113.1\n203.0.113.2\n")
	d.drop("report.csv", sinkholeHeader+sinkholed("198.51.100.1", 4000, "10h"))
	want := func(servers, bots int) {
		t.Helper()
		if got := d.loader.Previous; len(got.Lists["own"]) != servers || len(got.Lists["cert"]) != bots || got.States[1].Entries.C2 != servers {
			t.Errorf("got %+v, want %d servers and %d bots", got, servers, bots)
		}
	}
	d.loader.Now = d.now
	d.loader.Previous = d.loader.LoadLists(feeds)
	want(2, 0)

	writeFile(t, list, "203.0.113.1\n")
	for _, wantNews := range []bool{true, false} {
		var hasNews bool
		if d.loader.Previous, hasNews = d.loader.LoadInboxes(t.Context(), feeds); hasNews != wantNews {
			t.Errorf("got news %t, want %t", hasNews, wantNews)
		}
		want(2, 1)
	}
	d.loader.Previous = d.loader.LoadLists(feeds)
	want(1, 1)

	// A folder that is gone, as after a failed mount, says so and keeps its rows.
	if err := os.RemoveAll(d.folder); err != nil {
		t.Fatal(err)
	}
	d.loader.Previous, _ = d.loader.LoadInboxes(t.Context(), feeds)
	want(1, 1)
	if state := d.loader.Previous.States[0]; state.State(d.now) != wire.FeedUnreadable || !d.loader.Previous.folders["cert"].HasRows() {
		t.Errorf("got %+v, want it unreadable, with its rows", state)
	}
}

// A report begins at its oldest row, so that it never counts as one that lacks a customer of its own.
func TestIssues(t *testing.T) {
	d := newDesk(t)
	d.drop("monday.csv", sinkholeHeader+sinkholed("198.51.100.1", 4000, "23h")+sinkholed("198.51.100.1", 4000, "1h"))
	d.drop("tuesday.csv", sinkholeHeader+sinkholed("203.0.113.1", 4000, "30h"))
	d.drop("resolvers.csv", resolverReport)
	d.drop("failed.csv", "")
	d.load()
	want := []uint32{uint32(monday.Unix()) + 3600, uint32(monday.Unix()) + 30*3600}
	if got := d.want("").Feeds[0].Issues; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
