package backup

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/internal/reportfile"
)

func TestSecretsArePrivateAndStay(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	run(t, from)
	writeFiles(t, from.Dir, "old", "secrets/radius", "secrets/smtp", "downloads/c2")
	archive := backUp(t, from)
	owner := os.Geteuid()
	if os.Chown(to.Dir, 1234, 1234) == nil {
		owner = 1234
	}
	_, err := restoreTo(t, to, archive, false)
	must(t, err)
	for name, mode := range map[string]uint32{"secrets": 0o700, "secrets/smtp": 0o600, reportDir: 0o700} {
		var got syscall.Stat_t
		must(t, syscall.Stat(filepath.Join(to.Dir, name), &got))
		if got.Mode&0o777 != mode || int(got.Uid) != owner {
			t.Errorf("%s: got mode %o of user %d, want %o of %d", name, got.Mode, got.Uid, mode, owner)
		}
	}

	writeFiles(t, to.Dir, "new", "secrets/radius", "downloads/c2")
	must(t, os.Remove(filepath.Join(to.Dir, "secrets/smtp")))
	done, err := restoreTo(t, to, archive, true)
	must(t, err, done.Tickets.Gap) // the first pause is no record of tickets
	wantFiles(t, to.Dir, "new", "secrets/radius", "downloads/c2")
	wantFiles(t, to.Dir, "old", "secrets/smtp")
	if !slices.Equal(done.Changed, []string{"secrets/radius"}) {
		t.Errorf("got %q as changed, want secrets/radius", done.Changed)
	}
}

func TestConfigurationOfThePackage(t *testing.T) {
	from, checkout, packaged := newMachine(t), newMachine(t), newMachine(t)
	run(t, from)
	from.Config, packaged.ConfigElsewhere = filepath.Join(t.TempDir(), "flowhound.yaml"), "/etc/flowhound.yaml"
	writeFiles(t, "", "in use", from.Config)
	writeFiles(t, from.Dir, "stale", "setup.yaml")
	archive := backUp(t, from)
	_, errCheckout := restoreTo(t, checkout, archive, false)
	done, errPackaged := restoreTo(t, packaged, archive, false)
	must(t, errCheckout, errPackaged)
	wantFiles(t, checkout.Dir, "in use", "setup.yaml")
	if done.HasOtherConfig(from.Config) || !isMissing(filepath.Join(packaged.Dir, "setup.yaml")) {
		t.Error("want the package's configuration in the backup, and no second one in its state directory")
	}
}

// Of the operator's files, a running node needs those that its configuration names. Keys are copied once.
func TestNamedFiles(t *testing.T) {
	m := newMachine(t)
	m.Keys = filepath.Join(m.Dir, "secrets", "own")
	m.Inputs = []string{"", m.Keys, filepath.Join(m.Dir, "a/lines.csv"), filepath.Join(m.Dir, "inbox"), filepath.Join(m.Dir, "downloads/c2")}
	writeFiles(t, m.Dir, "x", "secrets/radius", "a/lines.csv", "a/old.tar", "inbox/today.csv", "downloads/c2")
	run(t, m)
	made, err := Check(t.Context(), bytes.NewReader(backUp(t, m)))
	must(t, err)
	for name, want := range map[string]bool{"a/lines.csv": true, "inbox/today.csv": true, "a/old.tar": false, "downloads/c2": false, "secrets/own": false} {
		if got := made.Files[name] != ""; got != want {
			t.Errorf("%s in the backup: got %t, want %t", name, got, want)
		}
	}
}

// The machine's report file may have refusals from after the backup, whatever its size.
func TestPresentReportFileIsKept(t *testing.T) {
	m, _ := backedUp(t, usualPlace)
	saved := string(make([]byte, 4096))
	writeFiles(t, m.Dir, saved, reportFileName)
	archive := backUp(t, m)
	cipher, err := keysOf(t, m).Cipher(1)
	w := reportfile.Writer{Path: m.placeOf(reportFileName), Generation: 1, Cipher: cipher}
	must(t, err, w.Write(&reportfile.Content{Discredited: []reportfile.Row{{Time: request.Time}}}))
	present, errRead := os.ReadFile(w.Path)
	_, err = restoreTo(t, m, archive, true)
	must(t, errRead, err)
	wantFiles(t, m.Dir, string(present), reportFileName)

	writeFiles(t, m.Dir, "damaged", reportFileName)
	_, err = restoreTo(t, m, archive, true)
	must(t, err)
	wantFiles(t, m.Dir, saved, reportFileName)
}

// Tickets that are kept get the pause too, and a restore is not finished without it.
func TestNoStartWithoutThePause(t *testing.T) {
	m, archive := backedUp(t, usualPlace)
	send(t, m, 11)
	obstacle := filepath.Join(m.Dir, reportDir, report.PauseName+".tmp")
	writeFiles(t, obstacle, "", "in the way")
	_, err := restoreTo(t, m, archive, true)
	wantError(t, err, "pause the notices")
	wantError(t, CheckFinished(m.Dir), "has not finished")

	must(t, os.RemoveAll(obstacle))
	done, err := restoreTo(t, m, archive, true)
	must(t, err)
	if paused, err := report.StoreIn(m.Dir).IsPaused(); !paused || !done.Tickets.Kept {
		t.Errorf("got paused %t, %v and %+v", paused, err, done.Tickets)
	}
}

// The folder downloads is FlowHound's only on a node that flowhound setup has made.
func TestOperatorsDownloadsAreCopied(t *testing.T) {
	m := newMachine(t)
	if !m.isCopiedStopped("downloads/own.txt") {
		t.Error("the operator's file is left out")
	}
	writeFiles(t, m.Dir, "services: [feeds]", "setup.yaml")
	if m.isCopiedStopped("downloads/shadowserver") {
		t.Error("downloaded reports are copied")
	}
}
