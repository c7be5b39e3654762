package pseudonym

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/flow"
)

// maxAuditLine bounds one line of an audit file in bytes.
const maxAuditLine = 1 << 14

// Request says who asks for addresses, and why. Every field is required.
type Request struct {
	Time       time.Time
	User       string // who asks
	Case       string // identifier in the operator's own case system
	Reason     string
	Pseudonyms []string // as printed, "p1.<generation>.<26 letters>"
}

// Revealed is the answer about one pseudonym.
type Revealed struct {
	Pseudonym string
	Address   netip.Addr
	Err       error // why there is no address: [ErrNoGeneration] or [ErrWrongKey]
}

// outcome is what the audit line says.
func (r Revealed) outcome() string {
	if r.Err != nil {
		return "refused: " + r.Err.Error()
	}
	return "revealed"
}

// auditLine is one line of an audit file. Hash is the SHA-256 of the line's
// bytes before `,"hash"`, and Prev the Hash of the line before.
type auditLine struct {
	Seq       uint64 `json:"seq"`
	Time      string `json:"time"`
	User      string `json:"user"`
	Case      string `json:"case"`
	Reason    string `json:"reason"`
	Pseudonym string `json:"pseudonym"`
	Outcome   string `json:"outcome"`
	Note      string `json:"note,omitempty"`
	Rotated   bool   `json:"rotated,omitempty"` // the first line of a file that continues another
	Pruned    uint64 `json:"pruned,omitempty"`  // the files with the lines up to this one are removed
	Prev      string `json:"prev"`
}

// Chain is the state of an audit file: how many lines it has and the hash of
// the last. A copy in the file <audit file>.head shows when lines were cut off.
// Who can write both files can forge both: only a copy that is kept elsewhere
// shows that.
type Chain struct {
	Lines uint64 `json:"lines"`
	Head  string `json:"head"` // 64 hex digits, zeros when there is no line
}

// Reveal turns pseudonyms back into their addresses, in the order of the request,
// and leaves an audit line for each in the file at path, which is created when
// missing. The lines are on disk before an address is returned; when they cannot
// be written, or the chain of the file is broken, nothing is revealed. Refused
// pseudonyms leave a line too. The lines never hold an address.
func Reveal(k *Keys, path string, r Request) ([]Revealed, error) {
	if r.User == "" || r.Case == "" || r.Reason == "" {
		return nil, errors.New("reveal: want a user, a case and a reason")
	}
	answers, entries := make([]Revealed, len(r.Pseudonyms)), make([]entry, len(r.Pseudonyms))
	for i, name := range r.Pseudonyms {
		s, g, err := flow.ParsePseudonym(name)
		if err != nil {
			return nil, fmt.Errorf("reveal: %w", err)
		}
		a, err := k.Reveal(s, g)
		answers[i] = Revealed{name, a, err}
		entries[i] = entry{pseudonym: name, outcome: answers[i].outcome()}
	}
	if err := appendAudit(path, r, entries); err != nil {
		return nil, fmt.Errorf("reveal: audit file %s: %w", path, err)
	}
	return answers, nil
}

// Note leaves one line about a use of the keys that shows nobody an address. The request names
// no pseudonyms, and outcome says what was done.
func Note(path string, r Request, outcome string) error {
	return NoteEach(path, r, []string{outcome})
}

// NoteEach is [Note] for several outcomes of one request. It writes their lines at once.
func NoteEach(path string, r Request, outcomes []string) error {
	entries := make([]entry, len(outcomes))
	for i, outcome := range outcomes {
		entries[i].outcome = outcome
	}
	if err := appendAudit(path, r, entries); err != nil {
		return fmt.Errorf("audit file %s: %w", path, err)
	}
	return nil
}

// CheckAudit returns an error unless the audit file at path can be opened for more lines, and its
// chain is whole. It creates the file when it is missing.
func CheckAudit(path string) error {
	if err := appendAudit(path, Request{}, nil); err != nil {
		return fmt.Errorf("audit file %s: %w", path, err)
	}
	return nil
}

// entry is what an audit line says beside the request.
type entry struct {
	pseudonym, outcome string
	rotated            bool
	pruned             uint64
}

// VerifyAudit checks that each line of the audit file at path, and of the rotated files
// that it continues, is whole and names the hash of the line before, and that none is
// missing. The error names the first line that does not fit.
func VerifyAudit(path string) (Chain, error) {
	trail, err := ReadAudit(path, nil)
	return trail.Chain, err
}

// headSuffix ends the name of the file that holds an audit file's [Chain]. It
// is written after the lines of a request and before it is answered.
const headSuffix = ".head"

// readHead returns the chain as the head file has it, the zero Chain if there is
// none.
func readHead(path string) (head Chain, err error) {
	text, err := os.ReadFile(path + headSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return Chain{}, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &head)
	}
	if err != nil {
		return Chain{}, fmt.Errorf("%s%s: %w", filepath.Base(path), headSuffix, cause(err))
	}
	return head, nil
}

// ending is what a crash can leave at the end of an audit file, when nothing was
// answered yet.
type ending struct {
	rest     int // bytes of a last line without its newline
	requests int // that have lines after the head; a crash leaves one at most
}

// segment is what one file has of the chain.
type segment struct {
	start, end Chain  // before its first line, and with its last
	newest     string // the time of its last line
	pruned     uint64 // the most that a line says is removed
	ending
}

// readChain follows the chain through one file, which must contain head.
func readChain(r io.Reader, head Chain) (s segment, err error) {
	br := bufio.NewReaderSize(r, maxAuditLine)
	s.start = startOf(br)
	s.end = s.start
	if head.Lines < s.start.Lines { // the head is written before a file is rotated
		s.requests++
	}
	return followChain(br, s, head)
}

// followChain continues a segment to the end of its file.
func followChain(br *bufio.Reader, s segment, head Chain) (segment, error) {
	for c := &s.end; ; {
		line, err := br.ReadSlice('\n')
		switch {
		case err == io.EOF && c.Lines < head.Lines:
			return s, fmt.Errorf("%d lines, but there were %d: the file was truncated", c.Lines, head.Lines)
		case err == io.EOF:
			s.rest = len(line)
			return s, nil
		case errors.Is(err, bufio.ErrBufferFull):
			return s, fmt.Errorf("line %d: longer than %d KiB, the limit for an audit line", c.Lines+1, maxAuditLine>>10)
		case err != nil:
			return s, fmt.Errorf("line %d: %w", c.Lines+1, err)
		}
		hash, l, err := checkLine(bytes.TrimSuffix(line, []byte("\n")), *c)
		if err != nil {
			return s, fmt.Errorf("line %d: %w", c.Lines+1, err)
		}
		if c.Lines == head.Lines || c.Lines > head.Lines && l.Time != s.newest {
			s.requests++
		}
		s.newest, s.pruned = l.Time, max(s.pruned, l.Pruned)
		*c = Chain{Lines: c.Lines + 1, Head: hash}
		if c.Lines == head.Lines && *c != head {
			return s, fmt.Errorf("line %d: differs from the line that was written", c.Lines)
		}
	}
}

// checkLine returns the hash and the content of a line that continues chain c.
func checkLine(line []byte, c Chain) (hash string, l auditLine, err error) {
	const tail = len(`,"hash":""}`) + 2*sha256.Size
	if len(line) <= tail {
		return "", l, errors.New("too short for an audit line")
	}
	body := line[:len(line)-tail]
	sum := sha256.Sum256(body)
	hash = hex.EncodeToString(sum[:])
	if string(line[len(body):]) != `,"hash":"`+hash+`"}` {
		return "", l, errors.New("the hash does not match the line")
	}
	if err := json.Unmarshal(append(bytes.Clone(body), '}'), &l); err != nil {
		return "", l, err
	}
	if l.Prev != c.Head || l.Seq != c.Lines+1 {
		return "", l, errors.New("the hash chain from the previous line is broken")
	}
	return hash, l, nil
}

// auditFile is the newest file of a chain, under an exclusive lock.
type auditFile struct {
	*os.File
	segment
	path string
	size int64 // without the rest of a line
}

// openAudit locks the audit file at path, which is created when missing, and checks its lines.
func openAudit(path string) (*auditFile, error) {
	fd, info, err := lockAudit(path, os.O_RDWR|os.O_CREATE|os.O_APPEND|syscall.O_NOFOLLOW, syscall.LOCK_EX)
	if err != nil {
		return nil, err
	}
	f := &auditFile{File: fd, path: path}
	var head Chain
	if err = cause(atomicfile.Give(fd, filepath.Dir(path))); err == nil {
		head, err = readHead(path)
	}
	if err == nil {
		f.segment, err = recheckChain(fd, info.Size(), head)
	}
	if err != nil {
		return nil, errors.Join(err, fd.Close())
	}
	f.size = info.Size() - int64(f.rest)
	return f, nil
}

// appendAudit adds a line for each entry, after it has rotated a file that is full.
func appendAudit(path string, r Request, entries []entry) error {
	for {
		f, err := openAudit(path)
		if err != nil {
			return err
		}
		if len(entries) == 0 {
			return f.Close()
		}
		if f.size < maxAuditFile {
			return errors.Join(f.add(r, entries), f.Close())
		}
		if err := errors.Join(f.rotate(r), f.Close()); err != nil {
			return err
		}
	}
}

// add appends a line for each entry and syncs them to disk, then the new head.
func (f *auditFile) add(r Request, entries []entry) error {
	text, c, err := r.lines(entries, f.end, f.rest)
	if err != nil {
		return err
	}
	if f.rest > 0 {
		if err := f.Truncate(f.size); err != nil {
			return cause(err)
		}
	}
	if _, err := f.Write(text); err != nil {
		return cause(err)
	}
	if err := f.Sync(); err != nil {
		return cause(err)
	}
	return writeHead(f.path, c)
}

func writeHead(path string, c Chain) error {
	return atomicfile.Write(path+headSuffix, func(w io.Writer) error { return json.NewEncoder(w).Encode(c) })
}

// lines returns the lines that continue chain c, and the chain with them. The
// first one notes the rest of a request that died before its line was whole.
func (r Request) lines(entries []entry, c Chain, rest int) (text []byte, _ Chain, err error) {
	for i, e := range entries {
		line := auditLine{Seq: c.Lines + 1, Time: r.Time.UTC().Format(time.RFC3339Nano), User: r.User, Case: r.Case,
			Reason: r.Reason, Pseudonym: e.pseudonym, Outcome: e.outcome, Rotated: e.rotated, Pruned: e.pruned, Prev: c.Head}
		if i == 0 && rest > 0 {
			line.Note = fmt.Sprintf("removed an incomplete line of %d bytes", rest)
		}
		b, hash, err := line.text()
		if err != nil {
			return nil, c, err
		}
		text, c = append(text, b...), Chain{Lines: line.Seq, Head: hash}
	}
	return text, c, nil
}

// text returns the line with its hash and a newline, and the hash.
func (l auditLine) text() (text []byte, hash string, err error) {
	b, err := json.Marshal(l)
	if err != nil {
		return nil, "", err
	}
	b = escape.JSON(b[:len(b)-1])
	sum := sha256.Sum256(b)
	hash = hex.EncodeToString(sum[:])
	b = fmt.Appendf(b, `,"hash":"%s"}`+"\n", hash)
	if len(b) > maxAuditLine {
		return nil, "", fmt.Errorf("a line of %d bytes, want at most %d: shorten the reason", len(b), maxAuditLine)
	}
	return b, hash, nil
}
