package main

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"layeh.com/radius"
	"layeh.com/radius/rfc2865"
	"layeh.com/radius/rfc2866"

	"github.com/flowhound/flowhound/internal/peer"
)

// radiusSecret is that of testdata/garden.
const radiusSecret = "radius-secret"

// garden is the recipe of docs/manual/garden.md on loopback: the receiver, a RADIUS server and two BNGs.
type garden struct {
	t          *testing.T
	dir        string
	listen     string
	round      int               // is part of the events' ids: within a round, the same event is a repetition
	paths      *strings.Replacer // from those of the manual
	receiver   *appliance
	login      netip.AddrPort
	accounting netip.AddrPort
	bngs       [2]*bng
}

// bng is a FreeRADIUS that plays a BNG.
type bng struct {
	appliance
	dir  string
	addr netip.AddrPort
}

func writeText(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func startGarden(t *testing.T) *garden {
	g := newGarden(t)
	g.startReceiver()
	g.startLogin()
	return g
}

// newGarden writes the files of the recipe, and starts only the BNGs.
func newGarden(t *testing.T) *garden {
	peer.Need(t, "radclient")
	g := &garden{t: t, dir: t.TempDir(), listen: peer.FreeTCP(t), receiver: &appliance{t: t}}
	for i := range g.bngs {
		g.bngs[i] = &bng{appliance{t: t}, t.TempDir(), peer.FreeUDP(t)}
		g.bngs[i].hold("", "", false)
	}
	g.paths = strings.NewReplacer(
		"127.0.0.1:8479", g.listen, "192.0.2.1:3799", g.bngs[0].addr.String(), "192.0.2.2:3799", g.bngs[1].addr.String(),
		"/var/lib/flowhound-garden", g.dir, "/run/credentials/flowhound-garden.service", g.dir, "/run/credentials/flowhound.service", g.dir,
		`url: "https://desk.isp.example/hooks/flowhound"`, fmt.Sprintf("file: %q", filepath.Join(g.dir, "tickets")),
	)
	writeText(t, filepath.Join(g.dir, "webhook"), "whsec_"+strings.Repeat("Zmxvd2hvdW5k", 4)+"\n")
	writeText(t, filepath.Join(g.dir, "coa"), radiusSecret+"\n")
	writeText(t, filepath.Join(g.dir, "garden.ini"), g.fromManual("[garden]"))
	writeText(t, filepath.Join(g.dir, "module"), g.fromManual("sql garden"))
	writeText(t, filepath.Join(g.dir, "post-auth"), g.fromManual(`if ("%{garden`))
	writeText(t, filepath.Join(g.dir, "accounting"), g.fromManual("if (&Acct"))
	return g
}

// fromManual returns the code block that begins with some text.
func (g *garden) fromManual(begin string) string {
	g.t.Helper()
	block := regexp.MustCompile("(?s)```[a-z]*\n(" + regexp.QuoteMeta(begin) + ".*?)```").FindStringSubmatch(textOf("../../docs/manual/garden.md"))
	if block == nil {
		g.t.Fatalf("the manual has no block that begins with %q", begin)
	}
	return g.paths.Replace(block[1])
}

func (g *garden) startReceiver() {
	g.receiver.start(exec.Command(peer.Need(g.t, "python3"), "../../systemd/garden/garden.py", filepath.Join(g.dir, "garden.ini")))
	g.receiver.awaitLog("listening on")
}

// startLogin starts a RADIUS server, which wantLogin asks from then on.
func (g *garden) startLogin() {
	g.login = peer.FreeUDP(g.t)
	g.accounting = peer.FreeUDP(g.t)
	startFreeRADIUS(&appliance{t: g.t}, g.dir, "login.conf", g.login, fmt.Sprint("ACCOUNTING_PORT=", g.accounting.Port()))
}

func (a *appliance) awaitLog(text string) {
	a.t.Helper()
	a.await(fmt.Sprintf("%q in the log", text), hangTimeout, func() bool { return strings.Contains(a.log.String(), text) })
}

func startFreeRADIUS(server *appliance, dir, settings string, addr netip.AddrPort, env ...string) {
	writeText(server.t, filepath.Join(dir, "radiusd.conf"), textOf("testdata/garden/common.conf")+textOf("testdata/garden/"+settings))
	cmd := exec.Command(peer.Need(server.t, "freeradius"), "-f", "-l", "stdout", "-d", dir, "-n", "radiusd")
	cmd.Env = append(env, fmt.Sprint("PORT=", addr.Port()))
	said := new(peer.Said)
	cmd.Stdout = said
	server.start(cmd)
	server.t.Cleanup(func() {
		if server.t.Failed() {
			server.t.Log(said)
		}
	})
	server.await("FreeRADIUS", hangTimeout, func() bool { return strings.Contains(said.String(), "Ready to process requests") })
}

// hold restarts the BNG with one session, or with none.
func (b *bng) hold(name, session string, needsSession bool) {
	if b.cmd != nil && b.cmd.ProcessState == nil {
		b.kill()
	}
	startFreeRADIUS(&b.appliance, b.dir, "bng.conf", b.addr, fmt.Sprintf("USER_HEX=%x", name), "SESSION="+session, fmt.Sprint("NEEDS_SESSION=", needsSession))
}

// applied returns the changes of the BNG's sessions as "filter session". A CoA may be repeated.
func (b *bng) applied() []string {
	lines := strings.FieldsFunc(textOf(filepath.Join(b.dir, "applied")), func(r rune) bool { return r == '\n' })
	return slices.Compact(lines)
}

func (b *bng) want(applied ...string) {
	b.t.Helper()
	if got := b.applied(); !slices.Equal(got, applied) {
		b.t.Fatalf("the BNG has applied %q, want %q", got, applied)
	}
}

// wantLogin checks which filter the RADIUS server gives to a new session.
func (g *garden) wantLogin(name, filter string) {
	g.t.Helper()
	g.wantLoginAt("", name, filter)
}

// wantLoginAt is wantLogin for a BNG that names the line.
func (g *garden) wantLoginAt(line, name, filter string) {
	g.t.Helper()
	reply := g.exchange(radiusRequest(radius.CodeAccessRequest, line, name), g.login)
	if got := rfc2865.FilterID_GetString(reply); reply.Code != radius.CodeAccessAccept || got != filter {
		g.t.Fatalf("login of %q at %q: got %v with the filter %q, want %q", name, line, reply.Code, got, filter)
	}
}

const (
	acctStart = rfc2866.AcctStatusType_Value_Start
	acctStop  = rfc2866.AcctStatusType_Value_Stop
)

// account tells the RADIUS server of a session.
func (g *garden) account(status rfc2866.AcctStatusType, line, name, session string) {
	g.t.Helper()
	request := radiusRequest(radius.CodeAccountingRequest, line, name)
	request.Add(rfc2866.AcctStatusType_Type, radius.NewInteger(uint32(status)))
	request.Add(rfc2866.AcctSessionID_Type, []byte(session))
	g.exchange(request, g.accounting)
}

func radiusRequest(code radius.Code, line, name string) *radius.Packet {
	request := radius.New(code, []byte(radiusSecret))
	request.Add(rfc2865.UserName_Type, []byte(name))
	if line != "" {
		request.Add(rfc2865.CallingStationID_Type, []byte(line))
	}
	return request
}

func (g *garden) exchange(request *radius.Packet, server netip.AddrPort) *radius.Packet {
	g.t.Helper()
	ctx, cancel := context.WithTimeout(g.t.Context(), hangTimeout)
	defer cancel()
	reply, err := radius.Exchange(ctx, request, server.String())
	if err != nil {
		g.t.Fatal(err)
	}
	return reply
}
