package report

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/ledger"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

// Names in a [Store].
const (
	stateName    = "state.json"
	lockName     = "lock"       // held by the running service
	cursorSuffix = ".delivered" // after an output's name: the sequence number of its last event
	ledgerSuffix = ".ledger"    // likewise: what its destination has got
)

// stateVersion is that of the state file. Version 1 has customers without claims of their own, which are
// migrated as they are read.
const stateVersion = 2

func checkVersion(version int) error {
	if version < 1 || version > stateVersion {
		return fmt.Errorf("version %d, want 1 to %d", version, stateVersion)
	}
	return nil
}

// Store is the path of the directory with the service's state, which has no address or name in plain
// text. The files are the truth: the service and the operator's commands each lock, read, change and write.
type Store string

// StoreIn returns the store within a state directory.
func StoreIn(stateDir string) Store { return Store(filepath.Join(stateDir, "report")) }

// state is the content of the state file. Customers and the events about them change in one write.
type state struct {
	Version int    `json:"version"`
	Keys    string `json:"keys"` // fingerprint of the key file
	notice.State
	Clock clock `json:"clock"`
	backlog
	Garden string `json:"garden,omitempty"` // the name of that output
	// Wordings has the files of texts that the incidents' letters need, by ID.
	Wordings map[string]advice.Wording `json:"wordings,omitempty"`

	// audit writes the audit lines of the change in hand, if it has any. The store calls it when the
	// changed state is on disk but not yet in place: a full disk leaves no line about what did not
	// happen, and nothing happens without its line.
	audit func() error
	// desk, unless nil, is told of the changed state at the same point.
	desk *Desk
}

func (s Store) path(name string) string { return filepath.Join(string(s), name) }

// load returns the state and its encoding. Without a file it is that of a first start.
func (s Store) load() (*state, []byte, error) {
	text, err := os.ReadFile(s.path(stateName))
	if errors.Is(err, fs.ErrNotExist) {
		return &state{Version: stateVersion}, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	st, err := parseState(text)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w; restore it, or move %s away to report all infected customers again", s.path(stateName), err, s)
	}
	return st, text, nil
}

func parseState(text []byte) (*state, error) {
	st := new(state)
	if err := json.Unmarshal(text, st); err != nil {
		return nil, err
	}
	if err := checkVersion(st.Version); err != nil {
		return nil, err
	}
	st.Version = stateVersion
	for _, q := range slices.Concat(st.Queue, st.SetAside) {
		if !notice.HasFlows(q.Findings) || q.Seq > st.Seq {
			return nil, fmt.Errorf("event %d is damaged", q.Seq)
		}
	}
	for name, c := range st.Customers {
		if c == nil {
			return nil, fmt.Errorf("customer %q is damaged", name)
		}
	}
	return st, nil
}

// update changes the state under the store's lock, and returns it once it is on disk. After an
// error the file is as it was.
func (s Store) update(change func(*state) error) (*state, error) {
	return s.updateAfter(atomicfile.Lock, change)
}

// updateContext is update that waits for the lock only until ctx ends.
func (s Store) updateContext(ctx context.Context, change func(*state) error) (*state, error) {
	lock := func(dir *os.File) (err error) {
		waited := again.Until(ctx, time.Millisecond, 20*time.Millisecond, func() bool {
			err = atomicfile.TryLock(dir)
			return !errors.Is(err, syscall.EWOULDBLOCK)
		})
		return cmp.Or(waited, err)
	}
	return s.updateAfter(lock, change)
}

func (s Store) updateAfter(lock func(dir *os.File) error, change func(*state) error) (*state, error) {
	dir, err := os.Open(string(s))
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	if err := lock(dir); err != nil {
		return nil, fmt.Errorf("lock %s: %w", s, err)
	}
	st, before, err := s.load()
	if err != nil {
		return nil, err
	}
	if err := change(st); err != nil {
		return nil, err
	}
	audit := st.audit
	st.audit = nil
	text, err := json.Marshal(st)
	if err != nil {
		return nil, err
	}
	if audit == nil && bytes.Equal(text, before) {
		return st, nil
	}
	return st, atomicfile.WriteIf(s.path(stateName), content(text), func() error {
		s.tellDesk(st, text)
		if audit == nil {
			return nil
		}
		return audit()
	})
}

func (s Store) tellDesk(st *state, text []byte) {
	if st.desk == nil {
		return
	}
	if file, err := os.Stat(s.path(stateName) + atomicfile.TempSuffix); err == nil { // else the desk reads the file
		st.desk.expect(st, text, file)
	}
}

func (s Store) write(name string, text []byte) error {
	return atomicfile.Write(s.path(name), content(text))
}

func content(text []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(text)
		return err
	}
}

// ErrClaimed occurs when another process sends the notices of a store.
var ErrClaimed = errors.New("flowhound report is running already, or an appliance with report in services")

// claim creates the store, and keeps a second service out until the result is closed.
func (s Store) claim() (io.Closer, error) {
	if err := atomicfile.MakeDir(string(s)); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(s.path(lockName), os.O_RDWR|os.O_CREATE|syscall.O_NOFOLLOW, 0o600)
	if err != nil {
		return nil, err
	}
	if err := atomicfile.TryLock(f); err != nil {
		return nil, errors.Join(fmt.Errorf("lock %s: %w (%w)", s, ErrClaimed, err), f.Close())
	}
	if err := atomicfile.Give(f, string(s)); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

func (s Store) hasLockFile() bool {
	_, err := os.Lstat(s.path(lockName))
	return err == nil
}

// cursor returns the sequence number of the last event that an output has, at most newest: a
// restored state may be older. If it is not known, the output gets the whole queue.
func (s Store) cursor(name string, newest uint64) (seq uint64) {
	if text, err := os.ReadFile(s.path(name + cursorSuffix)); err != nil || json.Unmarshal(text, &seq) != nil {
		return 0
	}
	return min(seq, newest)
}

func (s Store) setCursor(name string, seq uint64) error {
	return s.write(name+cursorSuffix, fmt.Appendln(nil, seq))
}

func (s Store) hasCursor(name string) bool {
	_, err := os.Stat(s.path(name + cursorSuffix))
	return err == nil
}

func (s Store) ledger(name string) (*ledger.Ledger, error) {
	return ledger.Read(s.path(name + ledgerSuffix))
}
