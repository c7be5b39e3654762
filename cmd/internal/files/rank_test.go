package files

import (
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/rank"
	"github.com/flowhound/flowhound/internal/peer"
)

// Ranks that are further from the definition than rounding or the tolerance
// allow are an error, and so are those that are no numbers.
func TestVerifyRanks(t *testing.T) {
	v := graph.FromLinks(3, []uint32{0, 0, 1}, []uint32{1, 2, 2})
	f := func(p rank.Params, change float64, right bool) {
		t.Helper()
		got, err := rank.Run(v, p)
		if err != nil {
			t.Fatal(err)
		}
		got[0].Client[1] += change
		if err := verifyRanks(io.Discard, got[0], rank.Reference(v, p)[0], p); (err == nil) != right {
			t.Errorf("%+v, a rank changed by %g: got %v", p, change, err)
		}
	}
	counted, near := rank.Params{Damping: 0.5, Iterations: 3}, rank.Params{Damping: 0.5, Tolerance: 1e-9}
	f(counted, 0, true)
	f(counted, 2e-12, false)
	f(near, 0, true)
	f(near, 4e-9, false)
	f(near, math.NaN(), false)
}

// Who loads a list at a terminal for more than a moment sees that the command works, also
// from standard input. Nothing of that is left behind, and a pipe or file gets none of it.
func TestProgressOfLoading(t *testing.T) {
	program, screen := peer.Terminal(t)
	text, shown := make(chan string), make(chan struct{})
	go func() {
		var all strings.Builder
		b := make([]byte, 4096)
		for told := false; ; {
			n, err := screen.Read(b) // which fails when the program's end is closed
			all.Write(b[:n])
			if !told && strings.Contains(all.String(), "reading links") {
				told = true
				close(shown)
			}
			if err != nil {
				text <- all.String()
				return
			}
		}
	}()
	stdin, links := io.Pipe()
	go func() {
		_, _ = io.WriteString(links, "1 2\n2 3\n2 3\n")
		select {
		case <-shown:
		case <-time.After(time.Minute):
		}
		_ = links.Close()
	}()
	code := cli.Run(t.Context(), newRoot(), []string{"rank", "--edges", "-"}, stdin, io.Discard, program)
	_ = program.Close()
	all := <-text
	before, sum, _ := strings.Cut(all, "-: ") // the bar goes before the sum comes
	if code != 0 || !strings.Contains(before, "reading links") || !strings.HasSuffix(before, " \r") || strings.Count(sum, "\r\n") != 1 || !strings.HasSuffix(sum, "\r\n") {
		t.Errorf("got exit status %d, and on the screen %q", code, all)
	}

	var log strings.Builder
	path := filepath.Join(t.TempDir(), "links.txt")
	if err := os.WriteFile(path, []byte("1 2\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if code := cli.Run(t.Context(), newRoot(), []string{"rank", "--edges", path}, nil, io.Discard, &log); code != 0 || strings.Contains(log.String(), "reading") {
		t.Errorf("without a terminal: got exit status %d, %q", code, log.String())
	}
}
