package story

import (
	"cmp"
	"context"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/internal/lifecycle"
)

// process is a running [lifecycle.Process] that takes its signals from the story. The methods of a nil
// process do nothing.
type process struct {
	signals chan os.Signal
	ended   chan struct{}
	err     error // once it has ended
}

// launch returns when the process has started, or has failed to.
func launch(ctx context.Context, p *lifecycle.Process) *process {
	running := &process{signals: make(chan os.Signal), ended: make(chan struct{})}
	p.Signals = running.signals
	p.Notifier = noManager{}
	go func() {
		defer close(running.ended)
		running.err = p.Run(ctx)
	}()
	synctest.Wait()
	return running
}

func (p *process) signal(s os.Signal) {
	select {
	case p.signals <- s:
	case <-p.ended:
	}
}

func (p *process) reload() {
	if p != nil {
		p.signal(syscall.SIGHUP)
		synctest.Wait()
	}
}

func (p *process) stop() error {
	if p == nil {
		return nil
	}
	p.signal(syscall.SIGTERM)
	<-p.ended
	return p.err
}

// failure returns an error if the process has ended.
func (p *process) failure() error {
	if p == nil {
		return nil
	}
	select {
	case <-p.ended:
		return cmp.Or(p.err, lifecycle.ErrUnexpectedEnd)
	default:
		return nil
	}
}

// programLog keeps what processes log. It is safe for concurrent use.
type programLog struct {
	mu   sync.Mutex // guards text
	text strings.Builder
}

func (l *programLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *programLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// noManager keeps a process from talking to the systemd of whoever runs the tests.
type noManager struct{}

func (noManager) Notify(...string)        {}
func (noManager) Watchdog() time.Duration { return 0 }
