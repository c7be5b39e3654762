package cli

import (
	"io"
	"os"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// How soon progress is shown: shorter work needs none.
const (
	progressAfter = time.Second
	progressEvery = 200 * time.Millisecond
)

// Progress shows on a terminal that a command works, and how much of a file it has read.
type Progress struct {
	stop  chan struct{}
	ended sync.WaitGroup
	once  sync.Once
}

// Watch shows progress on w, if that is a terminal, until Done is called: what is done,
// and how far in was read, if that is a file. in may be nil.
func Watch(w io.Writer, what string, in io.Reader) *Progress {
	p := &Progress{stop: make(chan struct{})}
	if !IsTerminal(w) {
		return p
	}
	file, size := sized(in)
	p.ended.Go(func() { p.show(w, what, file, size) })
	return p
}

// Done removes what is shown. Call it before anything is printed. A nil p shows nothing.
func (p *Progress) Done() {
	if p == nil {
		return
	}
	p.once.Do(func() { close(p.stop) })
	p.ended.Wait()
}

func (p *Progress) show(w io.Writer, what string, file *os.File, size int64) {
	select {
	case <-time.After(progressAfter):
	case <-p.stop:
		return
	}
	bar := progressbar.NewOptions64(size, progressbar.OptionSetDescription(what), progressbar.OptionSetWriter(w),
		progressbar.OptionShowBytes(file != nil), progressbar.OptionClearOnFinish(), progressbar.OptionSetElapsedTime(true))
	tick := time.NewTicker(progressEvery)
	defer tick.Stop()
	for {
		if file != nil {
			at, _ := file.Seek(0, io.SeekCurrent) // which moves nothing
			_ = bar.Set64(min(at, size-1))        // a full bar would end
		}
		_ = bar.RenderBlank()
		select {
		case <-tick.C:
		case <-p.stop:
			_ = bar.Finish()
			return
		}
	}
}

// IsTerminal reports whether what is written to w appears on a terminal.
func IsTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// sized returns in and its size if it is a file with one, else nil and -1.
func sized(in io.Reader) (*os.File, int64) {
	file, ok := in.(*os.File)
	if !ok {
		return nil, -1
	}
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
		return file, info.Size()
	}
	return nil, -1
}
