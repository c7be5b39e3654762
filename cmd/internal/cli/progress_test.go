package cli

import (
	"bytes"
	"io"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

// A terminal shows how far a file was read, and is clean afterwards.
func TestProgress(t *testing.T) {
	terminal, screen := peer.Terminal(t)
	shown := make(chan string)
	seen := make(chan struct{})
	go func() {
		var all bytes.Buffer
		b := make([]byte, 4096)
		for told := false; ; {
			n, err := screen.Read(b)
			all.Write(b[:n])
			if !told && strings.Contains(all.String(), "50%") {
				told = true
				close(seen)
			}
			if err != nil {
				shown <- all.String()
				return
			}
		}
	}()
	file, err := os.CreateTemp(t.TempDir(), "")
	if err == nil {
		_, err = file.Write(make([]byte, 2000))
	}
	if err == nil {
		_, err = file.Seek(1000, io.SeekStart)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	p := Watch(terminal, "reading flows", file)
	select {
	case <-seen:
	case <-time.After(time.Minute):
		t.Error("nothing is shown after a minute")
	}
	p.Done()
	p.Done()
	_ = terminal.Close()
	all := <-shown
	if !strings.Contains(all, "reading flows") || strings.TrimSpace(all[strings.LastIndex(all, "\r"):]) != "" {
		t.Errorf("got %q, want the work's name, and a clean line at the end", all)
	}
}

// Nothing else than a terminal gets progress, and short work shows none.
func TestNoProgress(t *testing.T) {
	var b bytes.Buffer
	p := Watch(&b, "reading", nil)
	time.Sleep(10 * time.Millisecond)
	if p.Done(); b.Len() > 0 {
		t.Errorf("got %q", b.String())
	}
}

// A log gets a line now and then, with the share if that is known.
func TestProgressLines(t *testing.T) {
	f := func(meter Meter, want string) {
		synctest.Test(t, func(t *testing.T) {
			var b bytes.Buffer
			p := newProgress(&b, "reading", meter)
			p.ended.Go(p.writeLines)
			time.Sleep(50 * time.Second)
			if p.Done(); b.String() != want {
				t.Errorf("got %q, want %q", b.String(), want)
			}
		})
	}
	f(func() (int64, int64) { return 1, 4 }, "reading: 25% after 20s\nreading: 25% after 40s\n")
	f(nil, "reading: still working after 20s\nreading: still working after 40s\n")
}
