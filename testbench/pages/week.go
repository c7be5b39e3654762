package pages

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// weekStory is the story whose last step compares the tickets with the truth.
const weekStory = "cmd/flowhound/testdata/stories/isp/week.txt"

// measureWeek tells the story and updates its results. It runs go test, since only a test has a virtual clock.
func measureWeek(ctx context.Context, s Setup) (result, error) {
	test := exec.CommandContext(ctx, "go", "test", "-count=1", "-vet=off", "-timeout=1h", "-run=^TestWeek$", "./cmd/flowhound", "-update")
	test.Dir = s.Root
	test.Env = append(os.Environ(), "FLOWHOUND_RELEASE=1")
	if said, err := test.CombinedOutput(); err != nil {
		return result{}, fmt.Errorf("%s: %w\n%s", weekStory, err, said)
	}
	story, err := os.ReadFile(filepath.Join(s.Root, weekStory))
	if err != nil {
		return result{}, err
	}
	table, err := truthOf(string(story))
	return result{blocks: []string{table.String()}, headline: headlineOfWeek(table)}, err
}

func headlineOfWeek(truth grid) string {
	value := map[string]string{}
	for _, row := range truth {
		value[row[0]] = row[1]
	}
	return fmt.Sprintf("%s infected customers and %s innocents notified, with %s decisions of the operator. %s closed tickets were still infected.",
		value["bots notified"], value["innocents notified"], value["the operator's decisions"], value["tickets closed while infected"])
}

// truthOf returns the results of a story's step truth.
func truthOf(story string) (grid, error) {
	_, results, hasStep := strings.Cut(story, "\n$ truth\n")
	if !hasStep {
		return nil, fmt.Errorf("%s: want the step truth", weekStory)
	}
	results, _, _ = strings.Cut(results, "\n\n")
	table := grid{{"Monday to Sunday", "result"}}
	for line := range strings.Lines(results) {
		what, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		table.add(what, value)
	}
	return table, nil
}
