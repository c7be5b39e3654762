package cli

import (
	"bytes"
	"io"
	"os"
	"strings"
	"testing"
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
