package app

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/flowhound/flowhound/internal/peer"
)

// Wrong passwords are counted and logged, for stored logins and those of a web configuration.
func TestWrongPasswordsLeaveTrace(t *testing.T) {
	dir := t.TempDir()
	c := client(writeCertificate(t, dir, "server"))
	f := func(scheme, webConfig string) {
		t.Helper()
		cfg, said := testConfig(t), new(peer.Said)
		cfg.HTTP.WebConfig = webConfig
		storeLogins(t, cfg.StateDir, "admin")
		address := runWith(t, cfg, said, nil).HTTPAddress()
		defer c.CloseIdleConnections()
		for _, user := range []string{"", "admin:tr0ub4dor@", "tr0ub4dor:hound@"} {
			if code, _ := request(t, c, "", "GET", scheme+user+address, ""); code != http.StatusUnauthorized {
				t.Errorf("%s%s: got %d, want 401", scheme, user, code)
			}
		}
		const counted = "\nflowhound_http_wrong_passwords_total 2\n"
		if _, metrics := request(t, c, "admin", "GET", scheme+address+"/metrics", ""); !strings.Contains(metrics, counted) {
			t.Errorf("%s: the metrics lack %q", scheme, counted)
		}
		for _, name := range []string{"admin", "(unknown)"} {
			if want := `msg="wrong user name or password" login=` + name + "\n"; !strings.Contains(said.String(), want) {
				t.Errorf("%s: the log lacks %q", scheme, want)
			}
		}
		if strings.Contains(said.String(), "tr0ub4dor") {
			t.Errorf("%s: the log has what was typed", scheme)
		}
	}
	f("http://", "")
	f("https://", write(t, dir, "web.yml", "tls_server_config: {cert_file: server.crt, key_file: server.key}\n"+passwords))
}

// throttled is a server without a socket, for a virtual clock. Its login is anna, and /slow takes an hour.
type throttled struct {
	*httpServer
	said *peer.Said
}

func newThrottled(t *testing.T) throttled {
	dir, said := t.TempDir(), new(peer.Said)
	storeLogins(t, dir, "anna")
	handler := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			time.Sleep(time.Hour)
		}
	})
	return throttled{newHTTPServer(HTTPConfig{Listen: "127.0.0.1:0"}, dir, handler, slog.New(slog.NewTextHandler(said, nil))), said}
}

type throttledAnswer struct {
	code   int
	took   time.Duration
	cookie string
}

// ask sends a request as "name:password".
func (s throttled) ask(ctx context.Context, source, user, path, cookie string) throttledAnswer {
	r := httptest.NewRequestWithContext(ctx, "GET", "http://localhost"+path, nil)
	r.RemoteAddr = source
	name, password, _ := strings.Cut(user, ":")
	r.SetBasicAuth(name, password)
	r.Header.Set("Cookie", cookie)
	w, start := httptest.NewRecorder(), time.Now()
	s.handler.ServeHTTP(w, r)
	cookie, _, _ = strings.Cut(w.Header().Get("Set-Cookie"), ";")
	return throttledAnswer{w.Code, time.Since(start), cookie}
}

const guesser = "[2001:db8::1]:1"

// Guesses get no faster in parallel, from all over a /64, with a cookie, or by hanging up.
func TestParallelGuesses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newThrottled(t)
		cookie := s.ask(t.Context(), guesser, "anna:hound", "/", "").cookie
		ctx, cancel := context.WithTimeout(t.Context(), 4500*time.Millisecond)
		defer cancel()
		var guesses sync.WaitGroup
		for i := range 100 {
			guesses.Go(func() { s.ask(ctx, fmt.Sprintf("[2001:db8::%d]:1", i), fmt.Sprint("anna:", i), "/", cookie) })
		}
		synctest.Wait()
		elsewhere := guesser
		for i := 0; s.logins.throttle.queueOf(elsewhere) == s.logins.throttle.queueOf(guesser); i++ {
			elsewhere = fmt.Sprintf("192.0.2.%d:1", i)
		}
		for source, cookie := range map[string]string{guesser: cookie, elsewhere: ""} {
			if got := s.ask(ctx, source, "anna:hound", "/", cookie); got.code != http.StatusOK || got.took != 0 {
				t.Errorf("anna at %s: got %+v, want 200 at once", source, got)
			}
		}
		if got := s.ask(ctx, guesser, "anna:hound", "/", ""); got.code != http.StatusTooManyRequests {
			t.Errorf("a right guess at the end of the queue: got %+v, want 429", got)
		}
		guesses.Wait()
		if got := testutil.ToFloat64(s.logins.throttle.wrong); got != freeGuesses+5 {
			t.Errorf("%v guesses were checked in 4.5 s, want %d", got, freeGuesses+5)
		}
		if got := strings.Count(s.said.String(), "\n"); got != freeGuesses {
			t.Errorf("got %d lines in the log, want %d", got, freeGuesses)
		}
	})
}

func TestGuessesTellNoNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newThrottled(t)
		for range freeGuesses {
			s.ask(t.Context(), guesser, "anna:wrong", "/", "")
		}
		want := throttledAnswer{code: http.StatusUnauthorized, took: guessInterval}
		for _, user := range []string{"anna:wrong", "ben:wrong", "ben:fakepassword"} { // the last fits decoyHash
			if got := s.ask(t.Context(), guesser, user, "/", ""); got != want {
				t.Errorf("%s: got %+v, want %+v", user, got, want)
			}
		}
		if _, isCached := s.logins.right.Load("ben"); isCached {
			t.Error("an unknown name is cached, so its next refusal is faster")
		}
		if got := s.ask(t.Context(), guesser, "anna:wrong", "/healthz", ""); got.cookie != "" {
			t.Error("a password that was not checked got a cookie")
		}
	})
}

func TestLongAnswerDelaysNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newThrottled(t)
		var slow sync.WaitGroup
		defer slow.Wait()
		slow.Go(func() { s.ask(t.Context(), guesser, "anna:hound", "/slow", "") })
		synctest.Wait()
		if got := s.ask(t.Context(), guesser, "anna:hound", "/", ""); got.code != http.StatusOK || got.took != 0 {
			t.Errorf("got %+v, want 200 at once", got)
		}
	})
}
