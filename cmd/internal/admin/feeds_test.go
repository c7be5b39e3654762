package admin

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

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

const feodoHead = "# abuse.ch Feodo Tracker Botnet C2 IP Blocklist (CSV)\r\n#\r\n" +
	`"first_seen_utc","dst_ip","dst_port","c2_status","last_online","malware"` + "\r\n"

func TestFeedsUpdate(t *testing.T) {
	const key = "s3cr3t"
	feodo := feodoHead + `"` + time.Now().UTC().Format(time.DateTime) + `","203.0.113.5","443","online","","QakBot"` + "\r\n"
	var answer atomic.Pointer[http.HandlerFunc]
	routes := http.NewServeMux()
	routes.HandleFunc("/drones", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "192.0.2.1\n192.0.2.2\n") })
	routes.HandleFunc("/"+key+"/c2.csv", func(w http.ResponseWriter, r *http.Request) { (*answer.Load())(w, r) })
	server := httptest.NewServer(routes)
	defer server.Close()
	dir := t.TempDir()
	put := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	config := put("flowhound.yaml", fmt.Sprintf(`state_dir: %[1]s
collector:
  feeds:
    c2: {path: %[1]s/c2, role: c2, url: "%[2]s/{key}/c2.csv", key_file: %[3]s}
    drones: {path: %[1]s/new/folder/drones, role: infected, url: "%[2]s/drones"}
    own: {path: %[1]s/own, role: c2}
`, dir, server.URL, put("key", key+"\n")))

	f := func(h http.HandlerFunc, status int, says, file string, flags ...string) {
		t.Helper()
		answer.Store(&h)
		root := &cobra.Command{Use: "flowhound", SilenceUsage: true, SilenceErrors: true}
		root.AddCommand(NewFeedsCommand())
		var out strings.Builder
		code := cli.Run(t.Context(), root, append([]string{"feeds", "update", "-c", config}, flags...), nil, &out, &out)
		got, err := os.ReadFile(filepath.Join(dir, "c2"))
		if code != status || !strings.Contains(out.String(), says) || strings.Contains(out.String(), key) || (err != nil) != (file == "") || string(got) != file {
			t.Errorf("got status %d, %q and the file %q (%v), want %d, %q and %q", code, out.String(), got, err, status, says, file)
		}
		if left, _ := filepath.Glob(filepath.Join(dir, "*.tmp")); len(left) > 0 {
			t.Errorf("%s: %v are left", says, left)
		}
	}
	text := func(body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }
	}
	f(http.NotFound, 1, "drones: 0 c2, 2 infected, 0 without a role", "# not downloaded yet\n")
	f(text(feodo), 0, "c2: 1 c2, 0 infected", feodo)
	f(http.NotFound, 1, "feed c2 not updated, the old file stays: HTTP status 404", feodo)
	f(text("<html>Too many requests</html>\n"), 1, "feed c2 not updated", feodo)
	f(text(""), 1, "no address in the file", feodo)
	f(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "1000")
		_, _ = io.WriteString(w, "203.0.113.6\n203.0.113.1")
	}, 1, "unexpected EOF", feodo)
	f(func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, r.URL.Path, http.StatusFound) }, 1, "more than 5 redirects", feodo)
	f(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, 1, "deadline exceeded", feodo, "--timeout", "50ms")
	f(text(feodoHead+"# END 0 entries\r\n"), 0, "c2: 0 c2", feodoHead+"# END 0 entries\r\n")
	put("key", "two words\n")
	f(text(feodo), 1, "want one line of letters", feodoHead+"# END 0 entries\r\n")

	settings, _ := os.ReadFile(config)
	put(filepath.Base(config), string(settings)+"services: [feeds]\n")
	if err := os.Remove(filepath.Join(dir, "c2")); err != nil {
		t.Fatal(err)
	}
	f(http.NotFound, 1, "feed c2 not updated", "")
}
