package backup

import (
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/cleanup"
)

func TestWaitingCleanupIsRestored(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	l, s := run(t, from)
	store := cleanup.Store{StateDir: from.Dir, Keys: keysOf(t, from).Keys}
	must(t, store.Await(cleanup.Claim{Customer: "192.0.2.1", Note: "camera"}))
	running := backUp(t, from)
	s.Close()
	l.Close()
	for _, archive := range [][]byte{running, backUp(t, from)} {
		done, err := restoreTo(t, to, archive, true)
		must(t, err)
		got, err := cleanup.Store{StateDir: to.Dir, Keys: keysOf(t, to).Keys}.Awaited()
		must(t, err)
		if len(got) != 1 || got[0].Note != "camera" || len(done.Left) > 0 {
			t.Errorf("got %+v beside the operator's files %q, want only the cleanup with its note", got, done.Left)
		}
	}
}
