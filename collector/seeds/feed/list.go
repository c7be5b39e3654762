package feed

import (
	"errors"
	"fmt"
	"hash/maphash"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

var errEmpty = errors.New("no address in the file")

// reason is why a line gives no entry. The zero value is no reason.
type reason uint8

const (
	fine reason = iota

	// The line is bad. Too many of these refuse the feed.
	unreadable
	mistyped
	tooLarge
	noHost
	backwards
	badMask
	several
	misplaced
	badTime
	badRule
	badPattern
	tooLong

	// The line is about something else.
	noAddress
	hostName
	outside

	// The feed has an address, and says that it is no indicator.
	notForDetection
	revoked
	innocent
	conditional

	reasons
)

// leastBits is the shortest prefix of a network that may be listed: the largest one in
// Spamhaus' DROP had 10.
const leastBits = 8

var reasonTexts = [reasons]string{
	unreadable:      "want an IP address or a network such as 192.0.2.0/24",
	mistyped:        "a malformed IP address",
	tooLarge:        fmt.Sprintf("a prefix shorter than /%d", leastBits),
	noHost:          "not a valid address for an Internet host",
	backwards:       "a range that ends before it begins",
	badMask:         "an invalid netmask or prefix length",
	several:         "several addresses, and it is unclear which is the bot's: keep only that column",
	misplaced:       "JSON or a rule after other text",
	badTime:         "a time that cannot be read: want RFC 3339",
	badRule:         "a rule whose header cannot be read",
	badPattern:      "a STIX pattern with an operator other than =, IN or ISSUBSET",
	tooLong:         fmt.Sprintf("a text longer than the limit of %d MiB", maxString>>20),
	noAddress:       "no IP address",
	hostName:        "a host name, not an IP address",
	outside:         "an address outside the feed's indicators",
	notForDetection: "not for detection (to_ids is false)",
	revoked:         "revoked, deleted or replaced",
	innocent:        "marked as benign, as vulnerable or as a victim, not as a bot",
	conditional:     "a rule that matches on content, not on the address alone",
}

func (r reason) Error() string { return reasonTexts[r] }

// takesBack reports whether a line says that its address was listed by mistake.
func (r reason) takesBack() bool { return r == notForDetection || r == revoked || r == innocent }

// lineSet counts lines or records, and keeps the first different line numbers.
type lineSet struct {
	count int
	first [10]int32 // ascending, then zeros
}

func (s *lineSet) add(line int) {
	s.count++
	if s.first[len(s.first)-1] == 0 && !slices.Contains(s.first[:], int32(line)) {
		s.first[slices.Index(s.first[:], 0)] = int32(line)
	}
}

// tally is what became of the lines so far.
type tally struct {
	taken lineSet
	skips [reasons]lineSet
}

// list collects entries, each once.
type list struct {
	tally
	entries []Entry
	seen    map[uint64]int32 // places in entries, by hashes: a third of the memory of the keys
}

var seed = maphash.MakeSeed()

func (e *Entry) key() uint64 {
	type key struct {
		prefix netip.Prefix
		port   uint16
		sure   bool
	}
	return maphash.Comparable(seed, key{e.Prefix, e.Port, e.Doubt == ""})
}

// put takes the entries of a line, or notes why it has none.
func (l *list) put(line int, entries []Entry, why reason) {
	if why != fine {
		l.skip(line, why)
		return
	}
	l.taken.add(line)
	l.add(entries)
}

func (l *list) skip(line int, why reason) { l.skips[why].add(line) }

func (l *list) add(entries []Entry) {
	if l.seen == nil {
		l.seen = map[uint64]int32{}
	}
	for _, e := range entries {
		place, known := l.seen[e.key()]
		if !known {
			l.seen[e.key()] = int32(len(l.entries))
			l.entries = append(l.entries, e)
			continue
		}
		// A newer report of the same server keeps it current.
		if first := &l.entries[place]; first.Until != 0 && (e.Until == 0 || e.Until > first.Until) {
			first.Until = e.Until
		}
	}
}

// mark is a state of a list to which it can return.
type mark struct {
	tally
	entries int
}

func (l *list) mark() mark { return mark{l.tally, len(l.entries)} }

func (l *list) undo(m *mark) {
	for _, e := range l.entries[m.entries:] {
		delete(l.seen, e.key())
	}
	l.tally, l.entries = m.tally, l.entries[:m.entries]
}

// merge moves the content of o into l.
func (l *list) merge(o *list) {
	if len(l.entries) == 0 {
		l.entries, l.seen = o.entries, o.seen
	} else {
		l.add(o.entries)
	}
	l.taken.count += o.taken.count
	for why := range reasons {
		s, more := &l.skips[why], &o.skips[why]
		lines := slices.Concat(s.lines(), more.lines())
		slices.Sort(lines)
		s.count += more.count
		copy(s.first[:], lines)
	}
	*o = list{}
}

func (s *lineSet) lines() []int32 {
	if end := slices.Index(s.first[:], 0); end >= 0 {
		return s.first[:end]
	}
	return s.first[:]
}

// faults returns the number of bad lines, and the first one.
func (t *tally) faults() (n, line int, why reason) {
	for r := unreadable; r < noAddress; r++ {
		s := &t.skips[r]
		if s.count > 0 && (n == 0 || int(s.first[0]) < line) {
			line, why = int(s.first[0]), r
		}
		n += s.count
	}
	return n, line, why
}

// withdrawn returns the number of lines whose address is no indicator.
func (t *tally) withdrawn() (n int) {
	for _, s := range t.skips[notForDetection:] {
		n += s.count
	}
	return n
}

// warnings names the skipped lines of a file, by reason.
func (t *tally) warnings(name string) (all []error) {
	for why := range reasons {
		if s := &t.skips[why]; s.count > 0 {
			all = append(all, s.warning(name, fmt.Errorf("skipped: %w", why)))
		}
	}
	return all
}

// warning names the lines of a file with what is wrong with them, nil if there are none.
func (s *lineSet) warning(name string, what error) error {
	if s.count == 0 {
		return nil
	}
	var numbers []string
	for _, line := range s.lines() {
		numbers = append(numbers, strconv.Itoa(int(line)))
	}
	more := ""
	switch {
	case len(numbers) == len(s.first) && s.count > len(numbers):
		more = fmt.Sprintf(" (%d in all, first in lines %s)", s.count, strings.Join(numbers, ", "))
	case len(numbers) > 1:
		more = fmt.Sprintf(" (%d in all, in lines %s)", s.count, strings.Join(numbers, ", "))
	case s.count > 1:
		more = fmt.Sprintf(" (%d in all)", s.count)
	}
	return fmt.Errorf("%s:%s: %w%s", name, numbers[0], what, more)
}
