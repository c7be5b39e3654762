package download

import (
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/manifest"
	standin "github.com/flowhound/flowhound/internal/peer/shadowserver"
)

const apiKey, apiSecret = "k3y-k3y", "s3cr3t"

// account is a subscription at a stand-in for Shadowserver.
type account struct {
	*standin.API
	Updater
	t    *testing.T
	feed seeds.Feed
	now  time.Time
}

func newAccount(t *testing.T) *account {
	a := &account{API: standin.New(apiKey, apiSecret), Updater: Updater{Timeout: time.Minute}, t: t, now: time.Now().UTC()}
	server := httptest.NewServer(a.API)
	t.Cleanup(server.Close)
	a.feed = seeds.Feed{Role: wire.Infected, Source: seeds.Shadowserver, URL: server.URL + standin.BasePath}
	a.feed.Path = filepath.Join(t.TempDir(), "downloads", "shadowserver")
	a.feed.KeyFile = filepath.Join(t.TempDir(), "key")
	put(t, a.feed.KeyFile, byteOrderMark+apiKey+"\r\n"+apiSecret+"\r\n")
	return a
}

func put(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (a *account) date(daysAgo int) string {
	return a.now.AddDate(0, 0, -daysAgo).Format(time.DateOnly)
}

func (a *account) publish(daysAgo int, kind string) string {
	at := a.now.AddDate(0, 0, -daysAgo)
	return a.Publish(at, kind, standin.Sinkhole(at, "192.0.2.1"))
}

// want updates the folder, and compares the error and the visible files.
func (a *account) want(failure string, files ...string) {
	a.t.Helper()
	err := errors.Join(a.makeFolderOf(a.feed), a.updateReports(a.t.Context(), a.feed, a.now))
	if (err == nil) != (failure == "") || !strings.Contains(fmt.Sprint(err), failure) {
		a.t.Errorf("got the error %v, want %q", err, failure)
	}
	got, _ := filepath.Glob(filepath.Join(a.feed.Path, "[^.]*"))
	for i := range got {
		got[i] = filepath.Base(got[i])
	}
	if !slices.Equal(got, slices.Sorted(slices.Values(files))) {
		a.t.Errorf("got the files %q, want %q", got, files)
	}
}

func TestReportsOfAWeek(t *testing.T) {
	a := newAccount(t)
	a.publish(8, "event4_sinkhole")
	for _, harmless := range []string{"scan_ssl", "device_id", "event4_sinkhole_dns", "event4_honeypot_ddos_amp", "event4_novel", "special"} {
		a.publish(1, harmless)
	}
	oldest, newest := a.publish(7, "event4_sinkhole"), a.publish(0, "compromised_iot")
	a.want("", oldest, newest)
	late := a.publish(3, "event6_sinkhole_http")
	a.want("", oldest, late, newest)
	put(t, filepath.Join(a.feed.Path, late), "damaged")
	a.want("", oldest, late, newest)
	if got := a.Downloads(); got != 4 {
		t.Errorf("got %d downloads, want one for each report and one for the damaged file", got)
	}

	const foreign = "2020-01-01-event4_sinkhole-example-asn.csv"
	put(t, filepath.Join(a.feed.Path, foreign), "saved by hand")
	put(t, a.feed.KeyFile, "")
	a.now = a.now.Add(day)
	a.want("want the API key and its secret", foreign, late, newest)
}

func TestFailedReportCostsNoOther(t *testing.T) {
	f := func(h http.HandlerFunc, want string) {
		t.Run(want, func(t *testing.T) {
			a := newAccount(t)
			bad, good := a.publish(1, "event4_sinkhole"), a.publish(1, "event6_sinkhole")
			a.Break(bad, h)
			a.want(want, good)
			a.Break(bad, nil)
			a.want("", bad, good)
		})
	}
	whole := standin.Sinkhole(time.Now().Add(-day), "192.0.2.1", "192.0.2.2")
	f(http.NotFound, "HTTP status 404")
	f(standin.Answer(200, ""), "is empty")
	f(standin.Answer(200, "<html>Access denied for 192.0.2.1</html>\n"), "an error page")
	f(standin.Answer(200, `{"error":"blocked","ip":"192.0.2.1","type":"bot"}`+"\n"), "an error page")
	f(standin.Answer(200, "timestamp,error\n2026-01-01,busy\n"), "unknown format")
	f(standin.Answer(200, whole[:len(whole)-9]), "cut off")
	f(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "10000")
		_, _ = io.WriteString(w, whole)
	}, "the connection broke")
	f(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", "/%zz"+r.URL.RequestURI())
		w.WriteHeader(http.StatusFound)
	}, `"/%zz/***?***"`)
}

func TestFailedListCostsNoOther(t *testing.T) {
	a := newAccount(t)
	bad, good := a.publish(1, "event4_sinkhole"), a.publish(2, "event4_sinkhole")
	a.Break(a.date(1), standin.Answer(502, "<html>"))
	a.want("list of "+a.date(1)+": HTTP status 502", good)
	if manifest.Read(a.feed.Path).IsComplete {
		t.Error("the manifest is complete without a day")
	}
	a.Break(a.date(1), nil)
	a.want("", bad, good)
}

func TestHostileNames(t *testing.T) {
	a := newAccount(t)
	for _, end := range []string{"/../../x", `\x`, "\x00", "\x1b[2J", strings.Repeat("x", 300)} {
		a.publish(1, "event4_sinkhole-"+end)
	}
	good := a.publish(1, "event4_sinkhole")
	a.want("a file name that is not", good)
	if got := a.Downloads(); got != 1 {
		t.Errorf("got %d downloads, want 1", got)
	}

	outside := filepath.Join(a.feed.Path, "..", good)
	put(t, outside, "")
	put(t, filepath.Join(a.feed.Path, manifest.File), `{"reports": {"../`+good+`": {}}}`)
	a.want("a file name that is not", good)
	if _, err := os.Stat(outside); err != nil {
		t.Errorf("a file outside the folder: %v", err)
	}
}

func TestLimits(t *testing.T) {
	a := newAccount(t)
	a.publish(1, "event4_sinkhole")
	a.reserve = math.MaxInt64
	a.want("nearly full")
	a.reserve = 0
	for range maxReportsPerDay {
		a.publish(1, "event4_sinkhole")
	}
	a.want("more than 500 reports")
	err := a.replace(filepath.Join(t.TempDir(), "huge"), 0o600, func(temp *os.File) error {
		_, err := a.store(temp, strings.NewReader("1234"), 3)
		return err
	})
	if err == nil {
		t.Error("a download beyond its limit is stored")
	}
}

func TestProbe(t *testing.T) {
	a := newAccount(t)
	f := func(feed seeds.Feed, want string, wantRefused bool) {
		t.Helper()
		if err := Probe(t.Context(), feed); !strings.Contains(fmt.Sprint(err), want) || errors.Is(err, ErrRefused) != wantRefused {
			t.Errorf("got %v, want %q, refused: %t", err, want, wantRefused)
		}
	}
	serve := func(h http.Handler) seeds.Feed {
		server := httptest.NewServer(h)
		t.Cleanup(server.Close)
		return seeds.Feed{Source: seeds.Shadowserver, URL: server.URL, KeyFile: a.feed.KeyFile}
	}
	f(a.feed, "<nil>", false)
	f(serve(standin.Answer(200, `{"error":"key k3y-k3y s3cr3t expired 0123456789abcdef01234"}`)), `"key *** *** expired ***"`, true)
	f(serve(standin.Answer(403, `{"error":"query limit of this key"}`)), "query limit", false)
	f(serve(standin.Answer(200, "null")), "not a list", false)
	f(serve(http.RedirectHandler(a.feed.URL+"reports/list", http.StatusTemporaryRedirect)), "another host", false)
	put(t, a.feed.KeyFile, apiKey+" wrong")
	f(a.feed, "Invalid HMAC", true)

	untrusted := httptest.NewTLSServer(a.API)
	defer untrusted.Close()
	f(seeds.Feed{URL: untrusted.URL}, "TLS certificate is not trusted", false)
	put(t, a.feed.KeyFile, apiKey)
	forbidden := serve(standin.Answer(403, "")).URL
	f(seeds.Feed{URL: forbidden + "/{key}", KeyFile: a.feed.KeyFile}, "403", true)
	f(seeds.Feed{URL: forbidden}, "403", false)
}

func TestConcurrentUpdates(t *testing.T) {
	a := newAccount(t)
	name := a.publish(1, "event4_sinkhole")
	var updates sync.WaitGroup
	for range 4 {
		updates.Go(func() {
			if err := a.Update(t.Context(), a.feed); err != nil {
				t.Error(err)
			}
		})
	}
	updates.Wait()
	a.want("", name)
	if got := a.Downloads(); got != 1 {
		t.Errorf("got %d downloads, want 1", got)
	}
}

func TestOnlyTheServiceReadsReports(t *testing.T) {
	a := newAccount(t)
	name, owner := a.publish(1, "event4_sinkhole"), os.Geteuid()
	a.StateDir = t.TempDir()
	if isRoot := os.Chown(a.StateDir, 4711, 4711) == nil; isRoot {
		owner = 4711
	}
	if err := a.Update(t.Context(), a.feed); err != nil {
		t.Fatal(err)
	}
	for file, mode := range map[string]os.FileMode{"..": 0o755, ".": 0o700, name: 0o600, manifest.File: 0o600, ".lock": 0o600} {
		info, err := os.Stat(filepath.Join(a.feed.Path, file))
		if err != nil {
			t.Fatal(err)
		}
		if got := int(info.Sys().(*syscall.Stat_t).Uid); got != owner || info.Mode().Perm() != mode {
			t.Errorf("%s: got %v of user %d, want %v of %d", file, info.Mode(), got, mode, owner)
		}
	}
}

func FuzzList(f *testing.F) {
	f.Add(200, `[{"id":"a?b","file":"2026-01-31-event4_sinkhole-example-asn.csv"},{"file":"2026-01-31-/../x.csv"}]`)
	f.Add(401, `{"error":"no key k3y-k3y"}`)
	f.Fuzz(func(t *testing.T, status int, answer string) {
		reports, err := shadowserver{key: apiKey, secret: apiSecret}.parseList(status, []byte(answer))
		if text := fmt.Sprint(err); strings.Contains(text, apiKey) || strings.ContainsAny(text, "\n\x1b") {
			t.Errorf("got the error %q", text)
		}
		for _, r := range reports {
			if manifest.IsName(r.File) && filepath.Dir(filepath.Join("in", r.File)) != "in" {
				t.Errorf("%q is outside its folder", r.File)
			}
		}
	})
}
