package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// From flows and accounting to the BNG: a scanner waits for review, is walled when its case is confirmed,
// reconnects to another BNG, and is released there when the case turns out to be harmless. The output
// has no key garden, so the receiver gets the notices.
func TestGardenFromScanToRelease(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	g, metrics := startGarden(t), peer.FreeTCP(t)
	accounting := exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: radiusSecret}
	plainOutput := strings.Replace(g.fromManual("report:"), "garden: {warning: 24h, probation: 1h}", "", 1)
	a := startConfigured(t, t.TempDir(), func(config string) string {
		return config + fmt.Sprintf("  customers: [%s]\n", subscriber.Network) +
			fmt.Sprintf("  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}\n", accounting.Server, filepath.Join(g.dir, "coa")) +
			plainOutput + fmt.Sprintf("  interval: 100ms\n  listen: %q\n", metrics)
	})
	start := dialIn(0, time.Now().Add(-10*time.Minute))
	interim := start
	interim.Kind, interim.Time, interim.Elapsed = table.Interim, time.Now(), 10*time.Minute
	if err := errors.Join(accounting.Send(t.Context(), start), accounting.Send(t.Context(), interim)); err != nil {
		t.Fatal(err)
	}
	g.bngs[0].hold(start.Name, start.Session, false)
	s := &situations{rng: rand.New(rand.NewPCG(1, 2)), begin: time.Now().Add(-3 * time.Minute)}
	s.scan(subscriber.Address(0), 1500)
	a.deliver(s.records)
	config := a.cmd.Args[len(a.cmd.Args)-1]
	(&appliance{t: t}).start(exec.Command("flowhound", "report", "--config", config))
	a.await("first poll", hangTimeout, func() bool {
		_, said := invoke(t, "report", "status", "--config", config)
		return strings.Contains(said, "infected list read up to")
	})
	g.wantLogin(start.Name, "internet")

	judge := func(verdict ...string) {
		t.Helper()
		if status, said := invoke(t, append([]string{"judge", "--server", a.http, "1"}, verdict...)...); status != 0 {
			t.Fatal(said)
		}
	}
	judge("botnet")
	a.await("CoA", hangTimeout, func() bool { return len(g.bngs[0].applied()) > 0 })
	g.bngs[0].want("garden " + start.Session)
	g.wantLogin(start.Name, "garden")
	g.wantLogin(dialIn(1, start.Time).Name, "internet")

	g.bngs[0].hold("", "", false)
	g.bngs[1].hold(start.Name, "later", false)
	judge("harmless", "--reason", "measurement")
	a.await("release", hangTimeout, func() bool { return len(g.bngs[1].applied()) > 0 })
	g.bngs[1].want("internet later")
	g.wantLogin(start.Name, "internet")
}

// assumedIncident is one whose subscriber is not confirmed.
const assumedIncident = "assumed"

// post sends an event as flowhound report does. Its evidence is of now.
func (g *garden) post(t notice.Type, incident, name, session string) error {
	return g.postAt(time.Now(), t, incident, name, session)
}

func (g *garden) postAt(evidence time.Time, t notice.Type, incident, name, session string) error {
	cfg := output.Config{Format: "flowhound", URL: "http://" + g.listen, SecretFile: filepath.Join(g.dir, "webhook"), Timeout: hangTimeout}
	if t == notice.Walled || t == notice.Freed {
		cfg.Garden = &output.Garden{Warning: time.Hour}
	}
	out, err := output.New(cfg)
	if err != nil {
		return err
	}
	finding := score.Part{Kind: "scan", Text: "scanned", Flow: &flow.Evidence{Time: evidence.UTC().Truncate(time.Second), Proto: 6}}
	e := notice.Event{ID: fmt.Sprintf("%s-%s-%d", incident, t, g.round), Incident: incident, Type: t, Findings: []score.Part{finding}}
	revealed := output.Event{Event: e, Host: netip.MustParsePrefix("198.51.100.7/32"), Subscriber: name, Session: session, Attribution: "confirmed"}
	if incident == assumedIncident {
		revealed.Attribution = "unconfirmed"
	}
	_, err = out.Send(g.t.Context(), []output.Event{revealed})
	return err
}

// deliver repeats an event while the receiver asks for that: on a loaded machine, a BNG may answer too late.
func (g *garden) deliver(t notice.Type, incident, name, session string) {
	g.t.Helper()
	g.receiver.await(fmt.Sprint("delivery of ", t), hangTimeout, func() bool {
		err := g.post(t, incident, name, session)
		if err != nil && retryAfter(err) == 0 {
			g.t.Fatal(err)
		}
		return err == nil
	})
}

func retryAfter(err error) time.Duration {
	if refusal, ok := errors.AsType[*output.Refusal](err); ok {
		return refusal.RetryAfter
	}
	return 0
}

func TestGardenFollowsIncidents(t *testing.T) {
	t.Parallel()
	// Each part of the name would be an attribute, a query or an answer if it were taken for more than text.
	const name = "jürgen\" ' OR 1 --%{User-Name}\\\nFilter-Id = \"x\"\n\nReceived CoA-NAK"
	g := startGarden(t)
	b := g.bngs[0]
	b.hold(name, "s1", false)

	g.deliver(notice.Infected, "by-address", "", "")
	g.deliver(notice.Infected, assumedIncident, name, "s1")
	g.deliver(notice.Infected, "too-long", name+strings.Repeat("x", 253), "s1")
	g.deliver(notice.Quiet, "unknown", name, "s1")
	b.want()

	g.deliver(notice.Infected, "first", name, "s1")
	g.deliver(notice.Infected, "first", name, "s1")
	g.deliver(notice.StillInfected, "second", name, "s1")
	g.receiver.kill()
	g.startReceiver()
	g.deliver(notice.Retracted, "first", name, "s1")
	b.want("garden s1")
	g.wantLogin(name, "garden")
	g.wantLogin("J"+name[1:], "garden")
	g.wantLogin("' OR 1 --", "internet")

	g.deliver(notice.Quiet, "second", "", "") // the name is gone with an erased key
	g.round++
	g.deliver(notice.StillInfected, "second", name, "s1")
	b.want("garden s1", "internet s1")
	g.wantLogin(name, "internet")
	g.receiver.awaitLog("WARNING incident second: no evidence since the garden began")

	g.deliver(notice.Returned, "third", name, "s1")
	_ = g.postAt(time.Now().Add(time.Hour), notice.Quiet, "third", name, "s1")
	g.receiver.awaitLog("incident third: quiet: release")
	if said := g.receiver.log.String(); strings.Contains(said, "WARNING incident third") || strings.Contains(said, "rgen") {
		t.Errorf("got the log\n%swant no name, and no warning if the evidence went on in the garden", said)
	}
}

func TestGardenAndItsBNGs(t *testing.T) {
	t.Parallel()
	g := startGarden(t)
	b := g.bngs[0]
	g.deliver(notice.Infected, "offline", "alice", "s1")
	g.wantLogin("alice", "garden")

	b.kill()
	if err := g.post(notice.Quiet, "offline", "alice", "s1"); retryAfter(err) != 30*time.Second {
		t.Fatalf("a BNG that does not answer: got %v, want Retry-After", err)
	}
	b.hold("alice", "s2", false)
	g.deliver(notice.Quiet, "offline", "alice", "s1")
	b.want("internet s2")

	const needsSession = true
	b.hold("bob", "s3", needsSession)
	g.deliver(notice.Infected, "strict", "bob", "s3")
	b.hold("bob", "s4", needsSession)
	g.deliver(notice.Quiet, "strict", "bob", "s3")
	b.want("internet s2", "garden s3")
	g.receiver.awaitLog("ERROR incident strict: quiet: release")
	g.wantLogin("bob", "internet")
}

func TestGardenWithoutDatabaseLocksNobodyOut(t *testing.T) {
	t.Parallel()
	g := startGarden(t)
	g.deliver(notice.Infected, "first", "alice", "s1")
	if err := os.Remove(filepath.Join(g.dir, "garden.db")); err != nil {
		t.Fatal(err)
	}
	g.startLogin()
	g.account(acctStart, "home", "alice", "s2") // is answered
	g.wantLogin("alice", "internet")
}

func TestGardenWallsNobodyForAnExample(t *testing.T) {
	t.Parallel()
	g := newGarden(t)
	g.startReceiver()
	cfg := output.Config{
		Format: "flowhound", URL: "http://" + g.listen, SecretFile: filepath.Join(g.dir, "webhook"), Timeout: hangTimeout,
		Garden: &output.Garden{Warning: time.Hour},
	}
	if _, err := (output.Example{}).Send(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	g.receiver.awaitLog("walled ignored: ")
	g.receiver.awaitLog("released ignored: ")
	g.bngs[0].want()
	g.bngs[1].want()
}

// Standard Webhooks 1.0.0, "Verifying signatures".
func TestGardenWantsAFreshSignature(t *testing.T) {
	t.Parallel()
	g := startGarden(t)
	secret := strings.Repeat("flowhound", 4)
	for name, c := range map[string]struct {
		secret string
		age    time.Duration
		status int
		filter string
	}{
		"right":  {secret, 0, http.StatusNoContent, "garden"},
		"forged": {"another", 0, http.StatusUnauthorized, "internet"},
		"old":    {secret, time.Hour, http.StatusUnauthorized, "internet"},
		"future": {secret, -time.Hour, http.StatusUnauthorized, "internet"},
	} {
		body := fmt.Sprintf(`{"incident":%q,"type":"infected","subscriber":%[1]q}`, name)
		stamp := fmt.Sprint(time.Now().Add(-c.age).Unix())
		mac := hmac.New(sha256.New, []byte(c.secret))
		fmt.Fprintf(mac, "%s.%s.%s", name, stamp, body)
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+g.listen, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Webhook-Id", name)
		req.Header.Set("Webhook-Timestamp", stamp)
		req.Header.Set("Webhook-Signature", "v1,b2xk v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		isSlowBNG := resp.StatusCode == http.StatusServiceUnavailable && c.status == http.StatusNoContent
		if resp.StatusCode != c.status && !isSlowBNG {
			t.Errorf("%s: got status %d, want %d", name, resp.StatusCode, c.status)
		}
		g.wantLogin(name, c.filter)
	}
}
