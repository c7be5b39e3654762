package main

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/collector/pseudonym"
	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Every name and session id of the test has one of these, for a search.
const (
	lineRealm     = "@dsl.isp.example"
	sessionPrefix = "pppoe-session-"
)

// dialIn returns the Start of the nth line, which has an IPv4 address and an IPv6 prefix.
func dialIn(n int, at time.Time) table.Update {
	return table.Update{
		Name: fmt.Sprint("line", n, lineRealm), Session: fmt.Sprint(sessionPrefix, n), NAS: "bng", Time: at,
		Prefixes: []netip.Prefix{netip.PrefixFrom(subscriber.Address(n), 32), netip.MustParsePrefix(fmt.Sprintf("2001:db8:%x::/48", n+1))},
	}
}

// killDuring sends accounting, kills the appliance when half is acknowledged, and returns what was.
func (a *appliance) killDuring(bng exporter.Accounting, updates []table.Update) (acknowledged []table.Update) {
	a.t.Helper()
	ctx, cancel := context.WithTimeout(a.t.Context(), hangTimeout)
	defer cancel()
	bng.Acknowledged = func(u table.Update) {
		acknowledged = append(acknowledged, u)
		if len(acknowledged) == len(updates)/2 {
			a.kill()
			cancel()
		}
	}
	if err := bng.Send(ctx, updates...); len(acknowledged) < len(updates)/2 {
		a.t.Fatal(err)
	}
	return acknowledged
}

// sendWithWrongSecret sends each update once, and waits until all are counted as refused.
func (a *appliance) sendWithWrongSecret(server string, updates ...table.Update) {
	a.t.Helper()
	conn, err := net.Dial("udp", server)
	if err != nil {
		a.t.Fatal(err)
	}
	defer conn.Close()
	for i, u := range updates {
		packet, err := exporter.AccountingRequest(u, byte(i), "a mistyped secret", time.Now())
		if err == nil {
			_, err = conn.Write(packet)
		}
		if err != nil {
			a.t.Fatal(err)
		}
	}
	counted := fmt.Sprintf("\nflowhound_collector_radius_refused_total{reason=\"wrong_secret\"} %d\n", len(updates))
	a.await("count of wrong secrets", hangTimeout, func() bool { return strings.Contains(string(a.get("/metrics")), counted) })
}

// Accounting that was acknowledged holds after kill -9, and accounting with a wrong secret never does.
// Neither shows in plain on disk, in the log or over HTTP.
func TestAccountingSurvivesKill(t *testing.T) {
	t.Parallel()
	const lines = 1000
	dir, secretFile := t.TempDir(), filepath.Join(t.TempDir(), "secret")
	bng := exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: "the secret of the BNG"}
	if err := os.WriteFile(secretFile, []byte(bng.Secret+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	configure := func(config string) string {
		return config + fmt.Sprintf("  customers: [%s, 2001:db8::/32]\n", subscriber.Network) +
			fmt.Sprintf("  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}\n", bng.Server, secretFile) +
			"logging: {level: debug}\n"
	}
	begin := time.Now().Add(-10 * time.Minute)
	var starts []table.Update
	for n := range lines {
		starts = append(starts, dialIn(n, begin))
	}
	killed := startConfigured(t, dir, configure)
	acknowledged := killed.killDuring(bng, starts)
	a := startConfigured(t, dir, configure)

	bot, stranger := acknowledged[len(acknowledged)-1], dialIn(lines, begin)
	stop := bot
	stop.Kind, stop.Time = table.Stop, begin.Add(time.Minute)
	a.sendWithWrongSecret(bng.Server, stop, stranger, table.Update{Kind: table.Restart, NAS: bot.NAS, Time: stop.Time})

	s := &situations{rng: rand.New(rand.NewPCG(1, 2)), begin: time.Now().Add(-time.Minute)}
	s.scan(bot.Prefixes[0].Addr(), 1500)
	s.scan(stranger.Prefixes[0].Addr(), 1500)
	a.deliver(s.records)
	keys, err := pseudonym.ReadKeyFile(app.KeyFileIn(dir))
	if err != nil {
		t.Fatal(err)
	}
	infected := a.desk(dir).infected
	got := slices.SortedFunc(maps.Keys(infected), netip.Addr.Compare)
	if want := []netip.Addr{stranger.Prefixes[0].Addr(), keys.Namer().Subscriber(bot.Name).NetIP()}; !slices.Equal(got, want) {
		t.Errorf("infected: got %v, want the address without a holder and the subscriber, %v", got, want)
	}

	var seen bytes.Buffer
	for _, path := range slices.Concat(pages, []string{"/api/v1/infected", "/api/v1/overview", "/api/v1/exporters", "/api/v1/links"}) {
		seen.Write(a.get(path))
	}
	for _, host := range infected {
		seen.Write(a.get("/api/v1/hosts/" + host.Pseudonym))
	}
	a.stop()
	seen.WriteString(killed.log.String() + a.log.String())
	seen.Write(filesIn(t, dir))
	wantNothingPlain(t, seen.Bytes(), append(starts, stranger), bng.Secret)

	saved, err := table.NewReader(filepath.Join(dir, "subscribers")).Read(keys.Keys)
	if err != nil {
		t.Fatal(err)
	}
	for _, u := range acknowledged {
		for _, p := range u.Prefixes {
			if h := saved.AttributeAddress(p.Addr(), time.Now()); h.Name != u.Name || h.Session != u.Session {
				t.Fatalf("%v: got %+v, want the acknowledged %s", p, h, u.Name)
			}
		}
	}
}

// wantNothingPlain searches seen for the names, session ids and addresses of updates, and for the secret.
func wantNothingPlain(t *testing.T, seen []byte, updates []table.Update, secret string) {
	t.Helper()
	for _, word := range []string{lineRealm, sessionPrefix, secret} {
		if bytes.Contains(seen, []byte(word)) {
			t.Errorf("%q shows", word)
		}
	}
	var addresses []flow.Record
	for _, u := range updates {
		addresses = append(addresses, flow.Record{Src: flow.AddrFrom(u.Prefixes[0].Addr()), Dst: flow.AddrFrom(u.Prefixes[1].Addr())})
	}
	if n := plainHosts(seen, addresses); n > 0 {
		t.Errorf("%d addresses show", n)
	}
}
