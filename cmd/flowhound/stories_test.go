package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/story"
)

// The stories run collector, detector and report on a virtual clock. docs/stories.md says how to write one.
func TestStories(t *testing.T) { tellStories(t, "testdata/stories") }

// These stories last for days.
func TestLongStories(t *testing.T) {
	if testing.Short() {
		t.Skip("takes minutes; make test-all runs this")
	}
	tellStories(t, "testdata/stories/long")
}

// An ISP's week gives the table "week" of docs/accuracy.md.
func TestWeek(t *testing.T) {
	if os.Getenv("FLOWHOUND_WEEK") == "" {
		t.Skip("takes twenty minutes; make figures and make check-release run this")
	}
	tellStories(t, "testdata/stories/isp")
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
