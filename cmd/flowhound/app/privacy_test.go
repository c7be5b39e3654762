package app

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/console"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

const listedServer = "203.0.113.40"

// personal finds the addresses and names of the desk's network.
var personal = regexp.MustCompile(`100\.64\.0\.\d|198\.51\.100\.1\b|203\.0\.113\.40|2001:db8:10:7|\b(ottoline|natalie|perpetua)\b`)

// desk is an appliance with a small network, whose login "desk" may see addresses.
type desk struct {
	*App
	t             *testing.T
	said          *peer.Said
	begin, listed time.Time // of the traffic, and of the feed's entry
	c2            uint32    // the case of the listed server
}

// deskLogins returns a web configuration with three logins.
func deskLogins(t *testing.T) string {
	return write(t, t.TempDir(), "web.yml", fmt.Sprintf("basic_auth_users: {anna: %[1]s, ben: %[1]s, desk: %[1]s}", hound))
}

func startDesk(t *testing.T) *desk {
	t.Helper()
	return startDeskWith(t, deskLogins(t), RolesConfig{Read: []string{"desk"}, Triage: []string{"ben"}, Admin: []string{"anna"}, Reveal: []string{"desk"}})
}

// startDeskWith returns when four customers are infected: ottoline, natalie behind a CGNAT, and two
// addresses without a subscriber. 100.64.0.3 and 100.64.0.9 are clean.
func startDeskWith(t *testing.T, webConfig string, roles RolesConfig, changes ...func(*Config)) *desk {
	t.Helper()
	d := &desk{t: t, said: new(peer.Said), begin: time.Now().Add(-time.Minute)}
	d.listed = d.begin.UTC().Add(-48 * time.Hour).Truncate(time.Second)
	cfg, dir := testConfig(t), t.TempDir()
	cfg.Slice, cfg.Window = time.Second, time.Hour
	cfg.HTTP.WebConfig, cfg.HTTP.Roles = webConfig, roles
	cfg.ASNDatabase = deskSystems(t)
	c := &cfg.Collector
	c.Flush, c.Grace = 200*time.Millisecond, 100*time.Millisecond
	for _, p := range []string{"100.64.0.0/24", "198.51.100.0/24", "2001:db8:10::/48"} {
		c.Customers = append(c.Customers, config.Prefix{Prefix: netip.MustParsePrefix(p)})
	}
	feed := fmt.Sprintf("first_seen_utc,dst_ip,dst_port,c2_status,last_online,malware\n%s,%s,8443,online,%s,QakBot\n",
		d.listed.Format(time.DateTime), listedServer, d.begin.Format(time.DateOnly))
	c.Feeds = seeds.Feeds{"tracker": {Path: write(t, dir, "tracker.csv", feed), Role: wire.C2}}
	c.Subscribers.RADIUS.Listen = "127.0.0.1:0"
	c.Subscribers.RADIUS.From = []config.Prefix{{Prefix: netip.MustParsePrefix("127.0.0.1/32")}}
	c.Subscribers.RADIUS.SecretFile = write(t, dir, "secret", deskSecret)
	for _, change := range changes {
		change(&cfg)
	}
	logger := slog.New(slog.NewTextHandler(d.said, &slog.HandlerOptions{Level: slog.LevelDebug}))
	d.App = runRole(t, cfg, All, Deps{Logger: logger})
	d.account()
	d.export()
	d.awaitCase()
	return d
}

const deskSecret = "the secret of the BNG"

func (d *desk) account() {
	session := func(kind subscribers.Kind, name, prefix string, ago time.Duration) subscribers.Update {
		return subscribers.Update{
			Kind: kind, Name: name, Session: "of-" + name, NAS: "bng", Time: d.begin.Add(-ago),
			Prefixes: []netip.Prefix{netip.MustParsePrefix(prefix)},
		}
	}
	natalie := session(subscribers.Start, "natalie", "100.64.0.5/32", time.Hour)
	natalie.Ports = []subscribers.Ports{{Addr: netip.MustParseAddr("198.51.100.1"), First: 2000, Last: 2999}}
	bng := exporter.Accounting{Server: d.Collector().AccountingAddress().String(), Secret: deskSecret}
	err := bng.Send(d.t.Context(), natalie,
		session(subscribers.Start, "perpetua", "100.64.0.1/32", 3*time.Hour),
		session(subscribers.Stop, "perpetua", "100.64.0.1/32", 90*time.Minute),
		session(subscribers.Start, "ottoline", "100.64.0.1/32", time.Hour))
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d *desk) export() {
	encoder, err := exporter.New(exporter.Config{Protocol: exporter.IPFIX, Domain: 1, BootMS: d.begin.Add(-time.Hour).UnixMilli()})
	if err != nil {
		d.t.Fatal(err)
	}
	out, err := exporter.OpenSender(exporter.SenderConfig{Target: netip.MustParseAddrPort(d.Collector().Listening()[0]), Pace: exporter.NewPace(1000)})
	if err != nil {
		d.t.Fatal(err)
	}
	defer out.Close()
	emit := func(packet []byte) error { return out.Send(d.t.Context(), packet) }
	send := func(from, to string, srcPort, dstPort uint16) {
		r := flow.Record{
			Src: flow.AddrFrom(netip.MustParseAddr(from)), Dst: flow.AddrFrom(netip.MustParseAddr(to)), SrcPort: srcPort, DstPort: dstPort,
			Proto: 6, TCPFlags: flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin, Packets: 6, Bytes: 900,
			StartMS: d.begin.UnixMilli(), EndMS: d.begin.UnixMilli() + 300,
		}
		if err := encoder.Add(&r, time.Now().UnixMilli(), emit); err != nil {
			d.t.Fatal(err)
		}
	}
	connect := func(client, server string, from, to uint16) {
		send(client, server, from, to)
		send(server, client, to, from)
	}
	connect("100.64.0.3", "192.0.2.80", 40000, 443)
	connect("100.64.0.9", "192.0.2.80", 40000, 993)
	connect("100.64.0.1", listedServer, 40000, 8443)
	connect("100.64.0.2", listedServer, 40000, 8443)
	connect("198.51.100.1", listedServer, 2500, 8443)
	connect("2001:db8:10:7::1", "64:ff9b::"+listedServer, 40000, 8443)
	if err := encoder.Flush(time.Now().UnixMilli(), emit); err != nil {
		d.t.Fatal(err)
	}
	if err := out.Flush(d.t.Context()); err != nil {
		d.t.Fatal(err)
	}
}

// awaitCase waits until the four bots are in the case of the listed server, and an epoch has all flows.
func (d *desk) awaitCase() {
	var complete time.Time
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		var list api.Infected
		_, text := d.ask("anna", "GET", "/api/v1/infected", "")
		if json.Unmarshal([]byte(text), &list) != nil || len(list.Hosts) < 4 {
			continue
		}
		if complete.IsZero() {
			complete = time.Now()
		}
		if list.Epoch.End.After(complete) {
			d.c2 = list.Hosts[0].Findings[0].Case
			return
		}
	}
	d.t.Fatalf("fewer than 4 infected customers:\n%s", d.said)
}

func (d *desk) ask(login, method, path, body string) (int, string) {
	d.t.Helper()
	return request(d.t, http.DefaultClient, login, method, "http://"+d.HTTPAddress()+path, body)
}

// walk sends a login's requests to every route and page, with what could make each name a host.
func (d *desk) walk(login string) {
	d.t.Helper()
	var list api.Infected
	if _, text := d.ask("anna", "GET", "/api/v1/infected", ""); json.Unmarshal([]byte(text), &list) != nil {
		d.t.Fatal(text)
	}
	host, number := list.Hosts[0].Pseudonym, fmt.Sprint(d.c2)
	fill := strings.NewReplacer("{$}", "", "{pseudonym}", host, "{number}", number, "{name}", "goroutine")
	bodies := []string{
		`{"search": "ottoline", "reason": "x"}`, `{"search": "100.64.0.0/24", "reason": "x"}`,
		`{"pseudonym": "` + host + `", "reason": "x"}`, `{"case": ` + number + `, "reason": "x"}`,
		`{"pseudonyms": ["` + host + `"], "reason": "x"}`, `{"tickets": ["` + host + `"], "reason": "x"}`,
	}
	var patterns []string
	for _, h := range []http.Handler{d.routes, d.reveals, d.collectorHandler(), d.detectorHandler(), console.Handler(nil)} {
		patterns = append(patterns, h.(interface{ Patterns() []string }).Patterns()...)
	}
	for _, pattern := range patterns {
		path := fill.Replace(pattern[strings.Index(pattern, "/"):])
		_, got := d.ask(login, "GET", path+"?debug=2&number="+number+"&pseudonym="+host, "")
		for _, body := range bodies {
			status, text := d.ask(login, "POST", path, body)
			got += text
			if isKeyHolders := slices.Contains(d.reveals.Patterns(), pattern); isKeyHolders && status != 401 && status != 403 {
				d.t.Errorf("login %q: POST %s %s: got %d, want a refusal", login, path, body, status)
			}
		}
		if found := personal.FindString(got); found != "" {
			d.t.Errorf("login %q: %s shows %q", login, pattern, found)
		}
	}
}

// No route and no page gives an address or a name to a login without the right, also after another login
// was shown them. Nor do the program log and the state directory have any.
func TestNoAddressWithoutTheRight(t *testing.T) {
	d := startDesk(t)
	for _, search := range []string{"100.64.0.0/24", "ottoline", "198.51.100.1:2500", "2001:db8:10:7::1", "100.64.0.4"} {
		for _, m := range d.lookUp(search, time.Time{}).Hosts {
			if shown := d.reveal(reveal.Request{Pseudonym: m.Pseudonym}); !personal.MatchString(fmt.Sprint(shown)) {
				t.Errorf("the right shows nothing of %s: %+v", search, shown)
			}
		}
	}
	d.reveal(reveal.Request{Case: d.c2})
	for _, login := range peer.Size([]string{"anna", "ben", ""}, []string{"ben"}) {
		d.walk(login)
	}
	d.wantNothingStored()
}

// wantNothingStored wants no address and no name in the program log and the state directory.
func (d *desk) wantNothingStored() {
	t := d.t
	t.Helper()
	stored := bytes.NewBufferString(d.said.String())
	_ = filepath.WalkDir(d.cfg.StateDir, func(path string, _ fs.DirEntry, _ error) error {
		content, _ := os.ReadFile(path) // the appliance replaces files meanwhile
		stored.Write(content)
		return nil
	})
	if !bytes.Contains(stored.Bytes(), []byte(`"user":"desk"`)) {
		t.Error("the state directory was not read")
	}
	if found := personal.Find(stored.Bytes()); found != nil {
		t.Errorf("the program log or the state directory has %q", found)
	}
	for _, address := range []string{"100.64.0.1", "100.64.0.2", "100.64.0.4", listedServer} {
		if binary := netip.MustParseAddr(address).As16(); bytes.Contains(stored.Bytes(), binary[:]) {
			t.Errorf("the state directory has the bytes of %s", address)
		}
	}
}

// Where FlowHound verifies no login, nobody gets an address: not even a name that a proxy passes on and
// that the list has, which Validate would refuse.
func TestNoAddressWithoutVerifiedLogin(t *testing.T) {
	d := startDeskWith(t, noLogin, RolesConfig{})
	d.http.logins.roles.Store(&RolesConfig{Reveal: []string{"desk", ""}})
	d.walk("")
	d.walk("desk")
}
