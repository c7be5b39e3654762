package backup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func writeFiles(t *testing.T, dir, content string, names ...string) {
	t.Helper()
	for _, name := range names {
		file := filepath.Join(dir, name)
		must(t, os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(content), 0o600))
	}
}

func wantFiles(t *testing.T, dir, content string, names ...string) {
	t.Helper()
	for _, name := range names {
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || string(got) != content {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, content)
		}
	}
}

// The operator's files stay as they are, also if the backup has older ones, and need no --replace.
func TestOperatorsFilesStay(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	own := []string{"feeds/c2.txt", "flowhound.yaml", "keys.txt", "logo.png", "subscribers.csv", "web.pem"}
	l, s := run(t, from)
	s.Close()
	l.Close()
	writeFiles(t, from.Dir, "old", append(own, "only-in-backup.txt")...)
	archive := backUp(t, from)
	writeFiles(t, to.Dir, "new", own...)
	done, err := restoreTo(t, to, archive, false)
	must(t, err)
	if len(done.Left) != len(own) || done.Replaced != "" {
		t.Errorf("got %q left and the old state in %q, want %q and none", done.Left, done.Replaced, own)
	}
	wantFiles(t, to.Dir, "new", own...)
	wantFiles(t, to.Dir, "old", "only-in-backup.txt")

	must(t, os.Mkdir(filepath.Join(to.Dir, stagingName), 0o700)) // an interrupted restore
	to.Subscribers, to.Others = filepath.Join(to.Dir, "holders"), []string{filepath.Join(to.Dir, "siem", "events")}
	state := []string{
		"cases.copy", "cases.copy.tmp", "cluster.damaged/a", "events.jsonl.1", "holders", "holders.2", "keys.new",
		"siem/events", "subscribers.corrupt", "templates.ports.tmp",
	}
	writeFiles(t, to.Dir, "later", state...)
	done, err = restoreTo(t, to, archive, true)
	must(t, err)
	wantFiles(t, to.Dir, "new", own...)
	wantFiles(t, done.Replaced, "later", state...)
	wantRestored(t, to, from, 2)
}

// A backup that does not fit the configuration changes nothing, and leaves the mark of an
// interrupted restore as it was.
func TestBackupDoesNotFit(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	run(t, from)
	archive := backUp(t, from)
	writeFiles(t, to.Dir, "before", keysName, "layout.json")
	misfit := errors.New("another slice")
	to.Fits = func(dir string) error {
		_, err := os.Stat(filepath.Join(dir, keysName))
		must(t, err)
		return misfit
	}
	f := func(want ...string) {
		t.Helper()
		_, err := restoreTo(t, to, archive, true)
		var got []string
		entries, _ := os.ReadDir(to.Dir)
		for _, e := range entries {
			got = append(got, e.Name())
		}
		if !errors.Is(err, misfit) || !slices.Equal(got, want) {
			t.Errorf("got %v and %q, want a refusal and %q", err, got, want)
		}
		wantFiles(t, to.Dir, "before", keysName, "layout.json")
	}
	f(keysName, "layout.json")
	must(t, os.Mkdir(filepath.Join(to.Dir, stagingName), 0o700))
	f(keysName, "layout.json", stagingName)
}
