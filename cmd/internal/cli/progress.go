package cli

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// How soon progress is shown on a terminal: shorter work needs none.
const (
	progressAfter = time.Second
	progressEvery = 200 * time.Millisecond
)

// lineEvery is how often [Follow] writes a line to a log.
const lineEvery = 20 * time.Second

// Meter tells how much of some work is done, in any unit. total is 0 if it is unknown. Another goroutine
// than the working one calls it.
type Meter func() (done, total int64)

// Progress shows that a command works, and how far it is.
type Progress struct {
	w     io.Writer
	what  string
	meter Meter

	stop  chan struct{}
	ended sync.WaitGroup
	once  sync.Once
}

// Watch shows progress on w, if that is a terminal, until Done is called: what is done,
// and how far in was read, if that is a file. in may be nil.
func Watch(w io.Writer, what string, in io.Reader) *Progress {
	if !IsTerminal(w) {
		return nil
	}
	return Follow(w, what, Position(in))
}

// Follow is [Watch] for work that can take minutes. If w is a pipe or a log file, it writes a line now and
// then. meter may be nil.
func Follow(w io.Writer, what string, meter Meter) *Progress {
	if _, isFile := w.(*os.File); !isFile { // another writer may not be safe for concurrent use
		return nil
	}
	p := newProgress(w, what, meter)
	if IsTerminal(w) {
		p.ended.Go(p.showBar)
	} else {
		p.ended.Go(p.writeLines)
	}
	return p
}

func newProgress(w io.Writer, what string, meter Meter) *Progress {
	if meter == nil {
		meter = func() (done, total int64) { return 0, 0 }
	}
	return &Progress{w: w, what: what, meter: meter, stop: make(chan struct{})}
}

// Done removes what is shown. Call it before anything is printed. A nil p shows nothing.
func (p *Progress) Done() {
	if p == nil {
		return
	}
	p.once.Do(func() { close(p.stop) })
	p.ended.Wait()
}

// wait reports whether the work goes on after some time.
func (p *Progress) wait(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-p.stop:
		return false
	}
}

func (p *Progress) showBar() {
	const spinner = -1 // as the total
	if !p.wait(progressAfter) {
		return
	}
	_, total := p.meter()
	if total == 0 {
		total = spinner
	}
	bar := progressbar.NewOptions64(total, progressbar.OptionSetDescription(p.what), progressbar.OptionSetWriter(p.w),
		progressbar.OptionClearOnFinish(), progressbar.OptionSetElapsedTime(true))
	for goesOn := true; goesOn; goesOn = p.wait(progressEvery) {
		if total != spinner {
			done, _ := p.meter()
			_ = bar.Set64(min(done, total-1)) // a full bar would end
		}
		_ = bar.RenderBlank()
	}
	_ = bar.Finish()
}

func (p *Progress) writeLines() {
	begun := time.Now()
	for p.wait(lineEvery) {
		state := "still working"
		if done, total := p.meter(); total > 0 {
			state = fmt.Sprintf("%d%%", 100*done/total)
		}
		fmt.Fprintf(p.w, "%s: %s after %v\n", p.what, state, time.Since(begun).Round(time.Second))
	}
}

// IsTerminal reports whether what is written to w appears on a terminal.
func IsTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// Position returns a meter of how far in was read, or nil if it is no regular file.
func Position(in io.Reader) Meter {
	file, ok := in.(*os.File)
	if !ok {
		return nil
	}
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	return func() (done, total int64) {
		at, _ := file.Seek(0, io.SeekCurrent) // which moves nothing
		return at, info.Size()
	}
}
