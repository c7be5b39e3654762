package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/story"
	"github.com/flowhound/flowhound/cmd/internal/story/moves"
	"github.com/flowhound/flowhound/internal/peer"
)

// The stories run collector, detector and report on a virtual clock. docs/stories.md says how to write one.
func TestStories(t *testing.T) { tellStories(t, "testdata/stories") }

// These stories last for days, or have many lines. Only a release tells them under the race detector.
func TestLongStories(t *testing.T) {
	if testing.Short() && !peer.IsRelease() {
		t.Skip("takes minutes; make test-all runs this")
	}
	tellStories(t, "testdata/stories/long")
}

// An ISP's week gives the table "week" of docs/accuracy.md.
func TestWeek(t *testing.T) {
	peer.OnlyForRelease(t, "takes about 20 minutes")
	tellStories(t, "testdata/stories/isp")
}

// The same week in nine more networks prints the truth of each.
func TestOtherWeeks(t *testing.T) {
	if os.Getenv("FLOWHOUND_WEEKS") == "" {
		t.Skip("takes hours; docs/accuracy.md has the command")
	}
	week, err := os.ReadFile("testdata/stories/isp/week.txt")
	if err != nil {
		t.Fatal(err)
	}
	for network := uint64(1); network < 10; network++ {
		t.Run(fmt.Sprint(network), func(t *testing.T) {
			_, truth, _ := strings.Cut(retell(t, string(week), network), "\n$ truth\n")
			fmt.Printf("# %s\n%s", t.Name(), truth)
		})
	}
}

// Three weeks in ten networks give the table "moves" of docs/accuracy.md. Each run prints its digest, and
// -artifacts keeps its story.
func TestMoves(t *testing.T) {
	if os.Getenv("FLOWHOUND_MOVES") == "" {
		t.Skip("takes minutes; make figures ARGS=moves runs this")
	}
	const networks = 10
	f := func(name string, sampling int) {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(networks) {
				t.Run(fmt.Sprint(seed), func(t *testing.T) { tellMoves(t, moves.Story(seed, sampling)) })
			}
		})
	}
	f("full", 1) // not "unsampled", which the pattern "sampled" would select too
	f("sampled", 1000)
}

func tellMoves(t *testing.T, text string) {
	fmt.Printf("# %s\n%s", t.Name(), moves.Digest(retell(t, text, 0)))
}

// retell returns a story with the results that it has in a network.
func retell(t *testing.T, text string, network uint64) string {
	path := filepath.Join(t.ArtifactDir(), "story.txt")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	story.Run(t, path, story.Config{Root: newRoot, Update: true, Network: network})
	told, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(told)
}

func tellStories(t *testing.T, folder string) {
	paths, _ := filepath.Glob(filepath.Join(folder, "*.txt")) // the pattern is valid
	if len(paths) == 0 {
		t.Fatalf("no stories in %s", folder)
	}
	for _, path := range paths {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txt"), func(t *testing.T) {
			story.Run(t, path, story.Config{Root: newRoot, Update: *update})
		})
	}
}
