package files

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

// writeFile writes a file of the test, and returns its path.
func writeFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

const zeekFields = "#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\n"

func TestDetectNamesSkippedSeeds(t *testing.T) {
	flows := writeFile(t, "conn.log", zeekFields+"1765800000\t10.0.0.1\t5000\t203.0.113.5\t80\ttcp\n")
	feed := writeFile(t, "feed.txt", "203.0.113.5\n203.0.113.6\n203.0.113.900\n")
	var out, said strings.Builder
	code := cli.Run(t.Context(), newRoot(), []string{"detect", flows, "--seeds", feed, "--output", "json"}, nil, &out, &said)
	if code != 0 || !strings.Contains(said.String(), feed+":3: skipped") || !strings.Contains(out.String(), "is a feed match") {
		t.Errorf("exit status %d, said %q, printed %s", code, said.String(), out.String())
	}
}

// The client of a listed server is infected unless it is exempt; a client on another port, and a host
// that the server scans, are not.
func TestDetectC2(t *testing.T) {
	flows := writeFile(t, "conn.log", strings.TrimSuffix(zeekFields, "\n")+"\tconn_state\thistory\torig_pkts\tresp_pkts\n"+
		"1765800000\t10.0.0.1\t50000\t203.0.113.5\t443\ttcp\tSF\tShADadFf\t8\t7\n"+
		"1765800001\t10.0.0.2\t50001\t203.0.113.5\t80\ttcp\tSF\tShADadFf\t8\t7\n"+
		"1765800002\t203.0.113.5\t50002\t10.0.0.3\t23\ttcp\tS0\tS\t1\t0\n"+
		"1765800003\t10.0.0.4\t50003\t203.0.113.6\t666\ttcp\tSF\tShADadFf\t8\t7\n")
	first, second := writeFile(t, "Feodo_Tracker.v2.txt", "203.0.113.5:443\n"), writeFile(t, "own.txt", "203.0.113.6\n")
	f := func(want string, flags ...string) {
		t.Helper()
		var out, said strings.Builder
		var found struct {
			Infected []struct {
				ID       string
				Findings []struct{ Text string }
			}
		}
		got := ""
		if cli.Run(t.Context(), newRoot(), append([]string{"detect", flows, "--output", "json"}, flags...), nil, &out, &said) != 0 {
			got = said.String()
		} else if err := json.Unmarshal([]byte(out.String()), &found); err != nil {
			t.Fatal(err)
		}
		for _, h := range found.Infected {
			got += h.ID + " " + regexp.MustCompile(`named by \S+`).FindString(h.Findings[0].Text) + "\n"
		}
		if !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%q: got %q, want %q", flags, got, want)
		}
	}
	f(`^10.0.0.1 named by feodo-tracker\n10.0.0.4 named by own\n$`, "--c2", first, "--c2", second)
	f(`^10.0.0.4 named by own\n$`, "--c2", first, "--c2", second, "--exempt", "c2=10.0.0.0/30,192.0.2.1", "--exempt", "scan=10.0.0.4")
	f(`^$`, "--c2", writeFile(t, "unseen.txt", "198.51.100.1\n"))
	f(`no such file`, "--c2", first+".missing")
	f(`--exempt: kind "mail": want one of .*brute-force, `, "--exempt", "mail=10.0.0.1")
	f(`want KIND=PREFIX`, "--exempt", "10.0.0.1")
	f(`--exempt spam: `, "--exempt", "spam=")
}

// A listed scanner whose probes are all dropped is in the files, although not in the graph.
func TestDetectDropsListedScanner(t *testing.T) {
	flows := writeFile(t, "conn.log", strings.TrimSuffix(zeekFields, "\n")+"\tconn_state\thistory\torig_pkts\tresp_pkts\n"+
		"1765800000\t10.0.0.1\t50000\t192.0.2.1\t443\ttcp\tSF\tShADadFf\t8\t7\n"+
		"1765800002\t203.0.113.5\t50002\t10.0.0.3\t23\ttcp\tS0\tS\t1\t0\n")
	var out strings.Builder
	args := []string{"detect", flows, "--seeds", writeFile(t, "scanners.txt", "203.0.113.5\n"), "--customers", "10.0.0.0/8"}
	if code := cli.Run(t.Context(), newRoot(), args, nil, &out, &out); code != 0 || !strings.Contains(out.String(), "1 were dropped as probes") {
		t.Errorf("exit status %d, printed %s", code, out.String())
	}
}
