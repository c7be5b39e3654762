package story

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
)

// Stage plays a story outside a test, for flowhound demo. Its key is random, and its days end at the
// present. One goroutine uses it.
type Stage struct {
	world *world
	end   time.Time     // of the last minute that was simulated
	spare time.Duration // for the step catch-up
}

// Step is a step that the user of a [Stage] adds to those of all stories. It gets the words after its verb.
type Step func(words []string) error

// NewStage makes a temporary folder, and changes the working directory and the environment of the process
// to it. Close removes it.
func NewStage() (*Stage, error) {
	folder, err := newDemoFolder()
	if err != nil {
		return nil, err
	}
	// A goroutine that waits for a context from outside would stop the virtual clock.
	w := newWorld(context.Background(), folder.Path(), Config{})
	w.appliance.demo = folder
	w.appliance.outputs = map[string]output.Config{"ticket-system": w.appliance.outputs["story"]}
	s := &Stage{world: w}
	if err := s.enter(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// newDemoFolder prefers memory as [workFolder] does, unless the user has chosen a place.
func newDemoFolder() (*app.DemoFolder, error) {
	if os.Getenv("TMPDIR") == "" {
		if folder, err := app.NewDemoFolder("/dev/shm"); err == nil {
			return folder, nil
		}
	}
	return app.NewDemoFolder("")
}

func (s *Stage) enter() error {
	if err := os.Chdir(s.world.dir); err != nil {
		return err
	}
	return errors.Join(
		os.Setenv("FLOWHOUND_STATE_DIR", s.StateDir()),
		os.Setenv("FLOWHOUND_HTTP_LISTEN", "127.0.0.1:0"),
		s.world.writeFile(secretFile, radiusSecret),
	)
}

// Close removes the folder with the key.
func (s *Stage) Close() error { return os.RemoveAll(s.world.dir) }

// StateDir returns the appliance's state directory.
func (s *Stage) StateDir() string { return filepath.Join(s.world.dir, stateFolder) }

// Play takes the steps of a story on the virtual clock, and shuts the appliance down. It compares no
// results. Only start and wait may take time. The story begins at a full or half hour, so that its steps always
// meet the appliance's timers in the same order. The step catch-up waits for the minutes that this leaves over.
func (s *Stage) Play(ctx context.Context, text string, more map[string]Step) error {
	script, err := parse(text)
	if err != nil {
		return err
	}
	length, err := script.length()
	if err != nil {
		return err
	}
	s.end = thisMinute().Add(-time.Minute)          // so that Continue has flows to send at once
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // see tell
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	latest := s.end.Add(-length)
	first := latest.Truncate(30 * time.Minute)
	s.spare = latest.Sub(first)
	// Go offers its virtual clock only through this function. Nothing here reports to the T.
	synctest.Test(new(testing.T), func(*testing.T) {
		time.Sleep(time.Until(first))
		err = s.takeAll(ctx, script, more)
		err = errors.Join(err, s.world.appliance.shutdown())
	})
	return err
}

func (s *Stage) takeAll(ctx context.Context, script *script, more map[string]Step) error {
	for _, step := range script.steps {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := s.take(step, more); err != nil {
			return fmt.Errorf("line %w", s.world.failure(step, err.Error()))
		}
	}
	return nil
}

func (s *Stage) take(step step, more map[string]Step) error {
	c, err := parseCall(step.command, step.input)
	if err != nil {
		return err
	}
	if c.verb == "catch-up" {
		return s.world.pass(s.spare)
	}
	if do, isAdded := more[c.verb]; isAdded {
		return do(c.words)
	}
	_, err = s.world.take(step)
	return err
}

// length returns the time that the steps start and wait take.
func (s *script) length() (sum time.Duration, err error) {
	for _, step := range s.steps {
		if step.command == "start" {
			sum += time.Minute
		}
		if text, waits := strings.CutPrefix(step.command, "wait "); waits {
			length, err := parseMinutes(text)
			if err != nil {
				return 0, fmt.Errorf("line %d: %w", step.line, err)
			}
			sum += length
		}
	}
	return sum, nil
}

// API returns the running appliance's API for a login that may do everything, and see names.
func (s *Stage) API(login string) http.Handler { return s.world.appliance.app.DemoHandler(login) }

// Pseudonym returns that of a subscriber or an address.
func (s *Stage) Pseudonym(name string) string { return s.world.withPseudonyms("<" + name + ">") }

// Pseudonyms returns those of a list such as alice,bot1..30.
func (s *Stage) Pseudonyms(list string) ([]string, error) {
	names, err := expand(list)
	for i, name := range names {
		names[i] = s.Pseudonym(name)
	}
	return names, err
}

// Truth compares the events that were sent with what the malware did. All fields count lines.
type Truth struct {
	Lines                              int
	Bots, BotsNotified                 int // that have ever been infected
	InnocentsNotified, InnocentsWalled int // that were clean at the time
}

// Truth returns the comparison so far.
func (s *Stage) Truth() Truth {
	w := s.world
	infections := w.infections()
	var sum tally
	sum.countBots(infections, w.network.ticketsOf(w.events.all), time.Now(), time.Now())
	neverInfected, cleaned := w.garden.innocents(infections)
	return Truth{
		Lines:             len(w.network.lines),
		Bots:              sum.bots,
		BotsNotified:      sum.botsNotified,
		InnocentsNotified: len(w.wrongNotices(infections)),
		InnocentsWalled:   len(neverInfected) + len(cleaned),
	}
}
