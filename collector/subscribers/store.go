package subscribers

import (
	"cmp"
	"crypto/cipher"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/steady"
)

// DefaultKeep is how long a store keeps a holder after the end of its lease.
const DefaultKeep = 7 * 24 * time.Hour

const (
	// history is how long a lease stays in memory after its end: late flows and records need it there,
	// and threat feeds. Then it moves to a day file.
	history = 26 * hour
	// shortHistory is the same for a table with more than largeTable leases.
	shortHistory = 6 * hour
	largeTable   = 2_000_000
	// lateFlows is the same for a table that has only the port blocks of NATs.
	lateFlows = hour
	// namesFor is how long a name is kept after its last lease, for the cases that had the subscriber.
	namesFor = 90 * day
	// compactEvery is how often the past is forgotten. leastGrowth is by how many bytes a journal may grow
	// meanwhile, however small its table.
	compactEvery = hour
	leastGrowth  = 256 << 20
)

// Store is a table that is kept in a journal, and its former holders in day files beside that. Its table
// answers for the last 26 hours, and that of a [Reader] for all that is kept. It is safe for concurrent use.
type Store struct {
	*Table
	// Damage says why Open could not read all of the file, which it then kept with the suffix .corrupt.
	Damage error

	path       string // empty: there is no file
	generation flow.Generation
	aead       cipher.AEAD // of that generation
	ciphers    ciphers
	keep       second
	large      int // see largeTable
	dates      *dates

	writing   sync.Mutex // guards all below; taken before the table's lock
	file      *os.File   // nil while the file lacks something that is no longer in unsaved
	appended  int        // bytes, since the file was written whole
	compacted second     // by the trusted date
	dateSaved steady.State
	// pastDamage tells of a day file that the compaction under way found damaged.
	pastDamage error

	pastError atomic.Pointer[error]
}

// Open reads the table at path, and keeps it there with the key of generation g from now on. The file is
// made when there is something to keep. With an empty path nothing is kept.
func Open(path string, keys *pseudonym.Keys, g flow.Generation, now func() time.Time) (*Store, error) {
	return OpenKeeping(path, keys, g, now, DefaultKeep)
}

// OpenKeeping is [Open] for a store that deletes a holder within an hour after keep has passed since
// the end of its lease. After a step of the clock, or a downtime, it first runs for an hour.
func OpenKeeping(path string, keys *pseudonym.Keys, g flow.Generation, now func() time.Time, keep time.Duration) (*Store, error) {
	aead, errOwn := keys.Cipher(g)
	all, errAll := ciphersOf(keys)
	if err := cmp.Or(errOwn, errAll); err != nil {
		return nil, err
	}
	s := &Store{
		Table: New(keys.Namer(), keys.IPv6Prefix()), path: path, generation: g, aead: aead, ciphers: all,
		keep: second(min(max(keep/time.Second, 0), time.Duration(forever))), large: largeTable, dates: newDates(now),
	}
	if path != "" {
		if err := s.restore(keys); err != nil {
			return nil, fmt.Errorf("subscribers: %w", err)
		}
	}
	s.journaled = true
	date, state := s.dates.read()
	s.compacted = secondOf(state.Trusted)
	s.resume(secondOf(date.Latest))
	return s, nil
}

func (s *Store) restore(keys *pseudonym.Keys) error {
	former, err := readFile(s.Table, s.path, keys)
	s.dates.clock.State = s.storedDate
	switch {
	case errors.Is(err, fs.ErrNotExist):
		s.movePast(s.generation, 0, 0) // finds the day files, and deletes none: no date has held yet
		return nil
	case errors.Is(err, ErrDamaged), errors.Is(err, pseudonym.ErrNoGeneration):
		s.Damage = err
		// A link, so that no moment is without the readable part.
		_ = os.Remove(s.path + ".corrupt")
		if err := os.Link(s.path, s.path+".corrupt"); err != nil {
			return err
		}
	case err != nil:
		return err
	}
	isRotated := former != 0 && former != s.generation
	if !isRotated {
		return s.compact(s.generation)
	}
	if err := s.archive(keys, former); err != nil {
		return err
	}
	return s.compact(former)
}

// archive keeps all names with the key of a former generation. Erasing that key then erases the names of
// those who have not had a lease since.
func (s *Store) archive(keys *pseudonym.Keys, g flow.Generation) error {
	aead, err := keys.Cipher(g)
	if err != nil {
		return err
	}
	return atomicfile.Write(ArchivePath(s.path, g), func(w io.Writer) error {
		if err := writeHeader(w, g, aead); err != nil {
			return err
		}
		return s.inBlocks(s.appendName, func(records []byte) error { return writeBlock(w, aead, records) })
	})
}

// appendName appends a record with only the name, if a lease is the newest one of a subscriber.
func (s *Store) appendName(b []byte, ref leaseRef) []byte {
	if !s.isNewestOfSubscriber(ref) {
		return b
	}
	name := s.all[ref].nameOnly()
	return s.appendRecord(b, &name)
}

// inBlocks passes on what appendLease makes of each lease. It holds the table's lock for one block at a time.
func (s *Store) inBlocks(appendLease func([]byte, leaseRef) []byte, take func(records []byte) error) error {
	var records []byte
	for ref, more := leaseRef(1), true; more; {
		records = records[:0]
		s.mu.RLock()
		for ; int(ref) < len(s.all) && len(records) < blockSize; ref++ {
			records = appendLease(records, ref)
		}
		more = int(ref) < len(s.all)
		s.mu.RUnlock()
		if err := take(records); err != nil {
			return err
		}
	}
	return nil
}

// Sync returns when all that the table was told before is on disk. After an error the table has lost
// nothing, and the next call tries again. Now and then it moves the past out of memory, which takes seconds for a
// million sessions. Flows are attributed for most of that time.
func (s *Store) Sync() error {
	s.writing.Lock()
	defer s.writing.Unlock()
	size := s.Size()
	date, state := s.dates.read()
	trusted := secondOf(state.Trusted)
	isTime := trusted >= s.compacted+compactEvery || trusted+compactEvery <= s.compacted
	hasWrongDates := !date.WrongSince.IsZero()
	isDue := isTime || hasWrongDates || s.appended > max(leastGrowth, 4*fixedSize*size)
	lacksFile := s.file == nil && s.path != ""
	switch {
	case size == 0 && isDue: // the day files may outlast a journal that was lost
		s.correctDates(date)
		expiry := secondOf(date.Expiry)
		s.movePast(s.generation, expiry, expiry)
		s.compacted = trusted
	case size > 0 && (isDue || lacksFile):
		if err := s.compact(s.generation); err != nil {
			return fmt.Errorf("save subscribers: %w", err)
		}
	}
	if err := s.appendUnsaved(); err != nil {
		return fmt.Errorf("save subscribers: %w", errors.Join(err, s.closeFile()))
	}
	return nil
}

func (s *Store) appendUnsaved() error {
	if s.file == nil && s.path != "" {
		return nil
	}
	records := s.takeUnsaved()
	if s.path == "" {
		return nil
	}
	if records = s.appendNewDate(records); len(records) == 0 {
		return nil
	}
	s.appended += len(records)
	if err := writeBlock(s.file, s.aead, records); err != nil {
		return err
	}
	return s.file.Sync()
}

func (t *Table) takeUnsaved() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	records := t.unsaved
	t.unsaved = nil
	return records
}

// compact removes the past from the table and the file. It goes under the key
// of generation g. If that is a former one, its archive has the names of the past.
func (s *Store) compact(g flow.Generation) error {
	_ = s.closeFile() // all that it has is written again
	s.takeUnsaved()   // first, so that a lease which changes after it was shelved stays
	date, state := s.dates.read()
	s.correctDates(date)
	expiry := secondOf(date.Expiry)
	now := expiry
	namesFrom := expiry.minus(max(namesFor, s.keep))
	if isRotated := g != s.generation; isRotated { // what must go with the former key can move only now
		now = secondOf(date.Now)
		namesFrom = now
	}
	leasesFrom := s.movePast(g, expiry, now)
	s.dropPast(horizon{(expiry + compactEvery).minus(s.keep), leasesFrom}, namesFrom)
	if state.IsSettled {
		s.limitHorizon(secondOf(date.Latest))
	}
	s.dateSaved = state
	if err := s.rewrite(); err != nil {
		return err
	}
	s.appended, s.compacted = 0, secondOf(state.Trusted)
	return nil
}

// dropPast removes from memory the leases that are shelved.
func (t *Table) dropPast(h horizon, namesFrom second) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.horizon.advance(h)
	t.forget(h.journalFrom, namesFrom)
	if err := t.load(t.unsaved); err != nil { // what has changed since it was shelved
		panic("BUG: a table cannot read its own records: " + err.Error())
	}
	t.unsaved = nil
	t.blocks.Store(int64(t.ports.blocks))
}

// movePast brings the day files up to date, and returns from which end on a lease must stay in memory.
// It deletes by expiry, and moves by now. A failure stops no accounting: the leases then stay until the next time.
func (s *Store) movePast(g flow.Generation, expiry, now second) (stayFrom second) {
	keptFrom := expiry.minus(s.keep)
	stayFrom = max(keptFrom, now.minus(s.inMemory()))
	if s.path == "" {
		return stayFrom
	}
	s.pastDamage = nil
	errExpire := s.expire(keptFrom) // first, as it frees space
	err := cmp.Or(s.shelve(g, keptFrom, stayFrom), s.findPast(s.path, s.ciphers, keptFrom, now.minus(history)))
	if err != nil {
		stayFrom = keptFrom
	}
	err = cmp.Or(err, errExpire, s.pastDamage)
	s.pastError.Store(&err)
	return stayFrom
}

// PastError says what failed when former holders were last moved to their files or deleted, nil if nothing did.
func (s *Store) PastError() error {
	if err := s.pastError.Load(); err != nil {
		return *err
	}
	return nil
}

// inMemory returns how long a lease stays in memory after its end.
func (s *Store) inMemory() second {
	switch {
	case !s.InUse():
		return lateFlows
	case s.Size() > s.large && s.path != "":
		return shortHistory
	}
	return history
}

// rewrite replaces the file by one with the table as it is, and opens it for more.
func (s *Store) rewrite() (err error) {
	if s.path == "" {
		return nil
	}
	if err := atomicfile.Write(s.path, s.writeTable); err != nil {
		return err
	}
	s.file, err = os.OpenFile(s.path, os.O_WRONLY|os.O_APPEND, 0)
	return err
}

func (s *Store) writeTable(w io.Writer) error {
	if err := writeHeader(w, s.generation, s.aead); err != nil {
		return err
	}
	appendLease := func(b []byte, ref leaseRef) []byte { return s.appendRecord(b, &s.all[ref]) }
	write := func(records []byte) error { return writeBlock(w, s.aead, records) }
	s.mu.RLock()
	first := s.appendStretches(s.appendHorizon(nil, s.dateSaved))
	s.mu.RUnlock()
	if err := write(first); err != nil {
		return err
	}
	return s.inBlocks(appendLease, write)
}

func (s *Store) closeFile() error {
	if s.file == nil {
		return nil
	}
	err := s.file.Close()
	s.file = nil
	return err
}

// Close saves what is left, and closes the file.
func (s *Store) Close() error {
	err := s.Sync()
	s.writing.Lock()
	defer s.writing.Unlock()
	return errors.Join(err, s.closeFile())
}
