package backup

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// watched is an archive that calls a function whenever it is read anew, with the number of
// that pass. The check before a restore is pass 0.
type watched struct {
	*bytes.Reader
	pass  int
	begin func(pass int) error
}

func (w *watched) Seek(offset int64, whence int) (int64, error) {
	w.pass++
	if err := w.begin(w.pass); err != nil {
		return 0, err
	}
	return w.Reader.Seek(offset, whence)
}

func restoreWatched(t *testing.T, m Machine, archive []byte, begin func(pass int) error) error {
	_, err := Restore(t.Context(), &watched{Reader: bytes.NewReader(archive), begin: begin}, m, true, readers, request)
	return err
}

// After an interrupted restore the state may be half of each. The directory that keeps an
// appliance from starting must not be gone for a moment: a kill or a full disk would leave it so.
func TestSecondRestoreKeepsMark(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	run(t, from)
	staging := filepath.Join(to.Dir, stagingName)
	must(t, os.MkdirAll(filepath.Join(staging, "log"), 0o700))
	held, err := os.Open(staging) // so that no other directory gets its inode
	must(t, err)
	defer held.Close()
	err = restoreWatched(t, to, backUp(t, from), func(int) error { return io.ErrClosedPipe })
	before, err1 := held.Stat()
	after, err2 := os.Stat(staging)
	must(t, err1, err2)
	if !errors.Is(err, io.ErrClosedPipe) || !os.SameFile(before, after) {
		t.Errorf("got %v; the same directory: %t", err, os.SameFile(before, after))
	}
}

// No appliance starts on half a log that a failed restore left on a server elsewhere.
func TestFailedImportElsewhere(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	s, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: -1, JetStream: true, StoreDir: t.TempDir(), NoSigs: true, NoLog: true})
	must(t, err)
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(time.Minute) {
		t.Fatal("the server does not start")
	}
	to.Log.URL = s.ClientURL()
	run(t, from)
	err = restoreWatched(t, to, backUp(t, from), func(pass int) error {
		if pass == 3 { // files and messages are there, the cases are not
			return io.ErrClosedPipe
		}
		return nil
	})
	wantError(t, err, "remove its streams")
	wantError(t, CheckFinished(to.Dir), "run flowhound restore again")
}

// A restore is not finished before the keys are where the configuration has them: the appliance
// would make new ones.
func TestKeysNotPlaced(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	to.Keys = filepath.Join(t.TempDir(), "secret")
	run(t, from)
	archive := backUp(t, from)
	obstacle := to.audit() + ".tmp"
	must(t, os.MkdirAll(filepath.Join(obstacle, "in the way"), 0o700))
	_, err := restoreTo(t, to, archive, false)
	wantError(t, err, to.Keys)
	wantError(t, CheckFinished(to.Dir), "run flowhound restore again")

	keys, err := os.ReadFile(from.Keys) // as if these had been placed, and the audit file not
	must(t, err, os.WriteFile(to.Keys, keys, 0o600), os.RemoveAll(obstacle))
	done, err := restoreTo(t, to, archive, true)
	if err != nil || len(done.Warnings) > 0 {
		t.Fatalf("again: got %+v, %v", done, err)
	}
	wantRestored(t, to, from, 2)
}
