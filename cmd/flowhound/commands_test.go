package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Every command and flag that a release had is still taken. The files were made of what
// these releases' own --help said.
func TestReleasedCommands(t *testing.T) {
	files, err := filepath.Glob("testdata/releases/*.commands")
	if err != nil || len(files) < 2 {
		t.Fatalf("got %v, %v, want a file for each release", files, err)
	}
	root := newRoot()
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			words := strings.Fields(line)
			flag, isFlag := strings.CutPrefix(words[len(words)-1], "--")
			if isFlag {
				words = words[:len(words)-1]
			}
			cmd, _, err := root.Find(words)
			if err != nil || cmd.Name() != words[len(words)-1] {
				t.Errorf("%s: %q is no command any more", file, strings.Join(words, " "))
				continue
			}
			cmd.InitDefaultHelpFlag()
			cmd.InitDefaultVersionFlag()
			if isFlag && cmd.Flag(flag) == nil {
				t.Errorf("%s: %q has no flag --%s any more", file, strings.Join(words, " "), flag)
			}
		}
	}
}
