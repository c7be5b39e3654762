package peer

import (
	"io"
	"os"
	"strings"
	"testing"
	"time"
)

// Typist answers a program's prompts on a pseudo-terminal.
type Typist struct {
	Terminal *os.File // the program's input and output
	Screen   Said

	t        testing.TB
	keyboard *os.File
	read     int // bytes of Screen
}

// NewTypist returns a typist whose terminal closes with the test.
func NewTypist(t testing.TB) *Typist {
	t.Helper()
	p := &Typist{t: t}
	p.Terminal, p.keyboard = Terminal(t)
	t.Cleanup(func() { _ = p.Terminal.Close() })
	go func() { _, _ = io.Copy(&p.Screen, p.keyboard) }()
	return p
}

// Await waits for a text after the one that it last waited for.
func (p *Typist) Await(text string) {
	p.t.Helper()
	for end := time.Now().Add(3 * time.Minute); ; time.Sleep(5 * time.Millisecond) {
		if i := strings.Index(p.Screen.String()[p.read:], text); i >= 0 {
			p.read += i + len(text)
			return
		}
		if time.Now().After(end) {
			p.t.Fatalf("want %q on the screen, got\n%s", text, &p.Screen)
		}
	}
}

// Answer waits for a prompt, and types a line.
func (p *Typist) Answer(prompt, line string) {
	p.t.Helper()
	p.Await(prompt)
	if _, err := p.keyboard.WriteString(line + "\r"); err != nil {
		p.t.Fatal(err)
	}
}
