package download

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
)

func TestNoRedirectToHTTP(t *testing.T) {
	secure, plain := httptest.NewRequest(http.MethodGet, "https://feeds.example/", nil), httptest.NewRequest(http.MethodGet, "http://feeds.example/", nil)
	if down, up := checkRedirect(plain, []*http.Request{secure}), checkRedirect(secure, []*http.Request{plain}); down == nil || up != nil {
		t.Errorf("to HTTP: %v, to HTTPS: %v, want only the first refused", down, up)
	}
}

// publisher serves one feed, and keeps the file of it in a directory.
type publisher struct {
	body        atomic.Pointer[string]
	undelimited atomic.Bool // it closes the connection instead of stating a length
	feed        seeds.Feed
}

func newPublisher(t *testing.T, old string) *publisher {
	t.Helper()
	p := new(publisher)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if p.undelimited.Load() {
			w.Header().Set("Transfer-Encoding", "identity")
		}
		_, _ = io.WriteString(w, *p.body.Load())
	}))
	t.Cleanup(server.Close)
	p.feed = seeds.Feed{Path: filepath.Join(t.TempDir(), "c2"), Role: wire.C2, URL: server.URL}
	if err := os.WriteFile(p.feed.Path, []byte(old), 0o600); err != nil {
		t.Fatal(err)
	}
	return p
}

// servers returns the lines of 203.0.113.first to 203.0.113.last.
func servers(first, last int) (list string) {
	for i := first; i <= last; i++ {
		list += fmt.Sprintf("203.0.113.%d\n", i)
	}
	return list
}

func TestUpdateDoesNoHarm(t *testing.T) {
	f := func(name, old, next string, undelimited bool, want string) {
		t.Run(name, func(t *testing.T) {
			p := newPublisher(t, old)
			p.body.Store(&next)
			p.undelimited.Store(undelimited)
			err := Updater{Timeout: time.Minute}.Update(t.Context(), p.feed)
			file, _ := os.ReadFile(p.feed.Path)
			accepted := err == nil && string(file) == next
			kept := err != nil && strings.Contains(err.Error(), want) && string(file) == old
			if want == "" && !accepted || want != "" && !kept {
				t.Errorf("got %v and a file of %d bytes, want the error %q", err, len(file), want)
			}
			forced := Updater{Timeout: time.Minute, Force: true}.Update(t.Context(), p.feed)
			if (forced != nil) != (want == "an error page") {
				t.Errorf("with --force: got %v, want only an error page refused", forced)
			}
		})
	}
	list := servers(100, 199)
	f("HTML", list, "<html><body>Access denied for 198.51.100.7 </body></html>", false, "an error page")
	f("text", list, "Rate limit exceeded for 198.51.100.7\n", false, "an error page")
	f("JSON", list, `{"error":"rate limit exceeded","ip":"198.51.100.7"}`, false, "an error page")
	f("comment", list, "# Error: too many requests\n", false, "an error page")
	f("at the first download", "", "Rate limit exceeded for 198.51.100.7\n", false, "an error page")
	f("a page in other words", list, "Bitte warten, 198.51.100.7\n", false, "only 1 entries")
	f("cut in a line", list, list[:len(list)-30], false, "cut off")
	f("cut in the last line", list, list[:len(list)-2], false, "cut off")
	f("cut after a line", list, servers(100, 180), true, "cut off")
	f("cut at the first download", "", list[:698], true, "cut off")
	f("no footer", list+"# END\n", servers(100, 180), false, "cut off")
	f("collapse", list, servers(150, 199), false, "only 50 entries, and the old file 100")
	f("the usual change", list, servers(120, 205), true, "")
	f("the last entries were withdrawn", list, servers(100, 180), false, "")
	f("never a last line break", strings.TrimSpace(list), strings.TrimSpace(servers(120, 205)), true, "")
	f("a small list shrinks", servers(1, 4), servers(4, 4), false, "")
}

// A feed without dates is as old as its newest entry, however often it is downloaded.
func TestUpdateKeepsTheAge(t *testing.T) {
	p, then := newPublisher(t, servers(1, 3)), time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	if err := os.Chtimes(p.feed.Path, then, then); err != nil {
		t.Fatal(err)
	}
	f := func(next string, wantOld bool) {
		t.Helper()
		p.body.Store(&next)
		if err := (Updater{Timeout: time.Minute}).Update(t.Context(), p.feed); err != nil {
			t.Fatal(err)
		}
		if info, err := os.Stat(p.feed.Path); err != nil || info.ModTime().Equal(then) != wantOld {
			t.Errorf("%q: got %v, %v, want the old time: %t", next, info, err, wantOld)
		}
	}
	f("# generated today\n"+servers(1, 3), true)
	f(servers(1, 4), false)
}

func TestListThatWouldDelayTheStart(t *testing.T) {
	p, list := newPublisher(t, ""), servers(1, 200)
	p.body.Store(&list)
	err := Updater{Timeout: time.Minute, longestRead: time.Nanosecond}.Update(t.Context(), p.feed)
	if !strings.Contains(fmt.Sprint(err), "so large") {
		t.Errorf("got %v, want the download refused", err)
	}
}
