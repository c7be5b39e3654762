// Package story tells stories: text files in which an ISP's routers, subscribers and operator act over
// minutes or weeks, each step followed by what must result. The real collector, detector and flowhound
// report run in one process with their default timers, on the virtual clock of [testing/synctest].
// docs/stories.md describes the steps.
package story

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/query"
)

// Config says how stories are told.
type Config struct {
	// Root returns the tree of flowhound's commands.
	Root func() *cobra.Command
	// Update writes the results into the file, instead of comparing them.
	Update bool
	// Network selects another sequence of random numbers for the lines and their traffic.
	Network uint64
}

// begin is when every story begins: a Monday. It is in the past, so files that the appliance writes always
// have a later date than its clock.
var begin = time.Date(2024, time.January, 1, 0, 0, 0, 0, time.UTC)

// Run tells the story of a file, and fails at the first step with another result. It changes the working
// directory and the environment, so t cannot be parallel.
func Run(t *testing.T, path string, cfg Config) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	s, err := parse(string(text))
	if err != nil {
		t.Fatalf("%s:%v", path, err)
	}
	absolute, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := tell(t, s, cfg); err != nil {
		t.Fatalf("%s:%v", path, err)
	}
	if !cfg.Update {
		return
	}
	if err := os.WriteFile(absolute, []byte(s.String()), 0o644); err != nil {
		t.Fatal(err)
	}
}

// tell plays a script in a folder of its own. An error begins with the number of a line.
func tell(t *testing.T, s *script, cfg Config) (err error) {
	dir := workFolder(t)
	t.Chdir(dir)
	t.Setenv("FLOWHOUND_STATE_DIR", filepath.Join(dir, stateFolder))
	// On one core, a timer that fires wakes no other thread. That and fewer collections save CPU time.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(begin))
		w := newWorld(t.Context(), dir, cfg)
		w.reseed = func() { w.appliance.random.reseed(t) }
		defer w.appliance.abandon()
		err = w.play(s, cfg.Update)
	})
	return err
}

// workFolder returns an empty folder, in memory where Linux offers that: a week has 20,000 calls of fsync.
func workFolder(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "flowhound-story-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// world is all that a story has made so far. One goroutine uses it.
type world struct {
	ctx  context.Context // under which commands reach the appliance
	dir  string
	root func() *cobra.Command
	rng  *rand.Rand
	out  strings.Builder // what the step under way has printed

	reseed func() // makes the keys of a test repeatable

	appliance *appliance
	network   network
	traffic   traffic
	events    eventFile
	garden    garden
	claims    []*claim
	decisions int // of the operator
}

func newWorld(ctx context.Context, dir string, cfg Config) *world {
	w := &world{dir: dir, root: cfg.Root, rng: rand.New(rand.NewPCG(1, 1+cfg.Network)), appliance: newAppliance(dir)}
	w.ctx = query.WithTransport(ctx, w.appliance)
	w.reseed = func() {}
	w.network = newNetwork()
	w.traffic = newTraffic()
	w.events.path = filepath.Join(dir, eventsFile)
	w.garden.events.path = filepath.Join(dir, gardenFile)
	return w
}

// play takes the steps of a script. With update, their results become the script's.
func (w *world) play(s *script, update bool) error {
	if err := w.writeFile(secretFile, radiusSecret); err != nil {
		return fmt.Errorf("1: %w", err)
	}
	for i, step := range s.steps {
		got, err := w.take(step)
		if err != nil {
			return w.failure(step, err.Error())
		}
		if update {
			s.steps[i].want = got
		} else if difference := compare(step.want, got); difference != "" {
			return w.failure(step, difference)
		}
	}
	if err := w.checkPrivacy(); err != nil {
		return fmt.Errorf("%d: at the end: %w", s.lines, err)
	}
	return nil
}

// take returns the lines that a step prints, followed by the events that were sent meanwhile.
func (w *world) take(s step) ([]string, error) {
	w.out.Reset()
	c, err := parseCall(s.command, s.input)
	if err != nil {
		return nil, err
	}
	if err := w.do(c); err != nil {
		return nil, err
	}
	synctest.Wait()
	if err := w.appliance.failure(); err != nil {
		return nil, err
	}
	if err := w.printNewEvents(); err != nil {
		return nil, err
	}
	return c.filter(w.readable(w.out.String())), nil
}

func (w *world) failure(s step, what string) error {
	return fmt.Errorf("%d: %s\n$ %s\n%s\n\nThe last warnings of the appliance:\n%s",
		s.line, clock(time.Now()), s.command, what, w.appliance.lastWarnings())
}

func (w *world) printf(format string, args ...any) { fmt.Fprintf(&w.out, format+"\n", args...) }

// clock prints a time of a story.
func clock(t time.Time) string { return t.UTC().Format("Mon Jan 2 15:04") }
