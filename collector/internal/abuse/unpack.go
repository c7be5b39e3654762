package abuse

import (
	"archive/zip"
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/internal/email"
	"github.com/flowhound/flowhound/internal/textfile"
)

// The limits of one file, over all that is packed in it.
const (
	maxFile     = 1 << 30 // bytes
	maxUnpacked = 512 << 20
	// A small file may unpack to anyFile bytes, and maxRatio more for each byte that it has. Reports shrink to
	// a tenth or a thirtieth.
	anyFile  = 64 << 20
	maxRatio = 200

	maxParts  = 10_000
	maxLayers = 6        // archives and mails within each other
	maxNested = 64 << 20 // bytes of a mail, or of an archive within another: they are read into memory

	// peekSize is how much of a text tells its format.
	peekSize = 256 << 10
)

// ErrLimit occurs for a file that would take too much work.
var ErrLimit = errors.New("beyond the limit")

var (
	errUnpacked = fmt.Errorf("%w for what an archive of this size may unpack to: extract it", ErrLimit)
	errRows     = fmt.Errorf("%w of %d rows: split it", ErrLimit, MaxRows)
	errTar      = errors.New("a tar archive: extract it first")
	errOffice   = errors.New("a spreadsheet or a document: save it as CSV")
	errPassword = errors.New("a zip archive with a password: extract it first")
	errDamaged  = errors.New("a damaged or incomplete archive or attachment: fetch it again, or ask its reporter for it")
	errClosed   = errors.New("an archive or a document such as 7z, RAR, XLS or winmail.dat: extract it, or save it as CSV")
)

// watchedFile remembers whether an error came from the file itself, and not from its content.
type watchedFile struct {
	ctx context.Context
	in  io.ReaderAt
	err error
}

func (f *watchedFile) ReadAt(b []byte, at int64) (n int, err error) {
	if err = f.ctx.Err(); err == nil {
		n, err = f.in.ReadAt(b, at)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		f.err = err
	}
	return n, err
}

// unpacker finds the texts in a file.
type unpacker struct {
	// text reads one, and failed takes a part that has none.
	text   func(part, *bufio.Reader) error
	failed func(part, error)

	bytesLeft int64
	parts     int
	messages  []*message
	isMail    bool
}

// unpack reads the documents of a file. It first unpacks all without reading them, which is much faster, so
// that a file beyond the limits costs little.
func (r *reader) unpack(file *io.SectionReader, name string) error {
	if file.Size() > maxFile {
		return fmt.Errorf("%w of %d MiB: split it", ErrLimit, maxFile>>20)
	}
	// Each byte counts before and after it is decoded.
	room := max(3*file.Size(), 2*min(anyFile+maxRatio*file.Size(), maxUnpacked))
	var lines lineCounter
	trial := unpacker{bytesLeft: room, failed: func(part, error) {}}
	trial.text = func(_ part, in *bufio.Reader) error {
		begin, _ := in.Peek(peekSize)
		lines.perRow = 1
		if begin = bytes.TrimSpace(begin); isJSON(begin) && !isJSONLines(begin) {
			lines.perRow = 16
		}
		_, err := in.WriteTo(&lines)
		return err
	}
	if err := trial.open(part{around: new(remarks)}, file); err != nil {
		r.isMail = trial.isMail
		return err
	}

	u := unpacker{bytesLeft: room, text: r.readDocument}
	u.failed = func(p part, err error) {
		r.keep(p, &document{reader: r, place: p.place, err: err})
	}
	err := u.open(part{title: name, around: new(remarks)}, io.NewSectionReader(file, 0, file.Size()))
	r.isMail = u.isMail
	r.messages = u.messages
	return err
}

// lineCounter fails once the lines that were written to it may be too many rows.
type lineCounter struct {
	rows   float64
	perRow float64 // lines
}

func (c *lineCounter) Write(b []byte) (int, error) {
	c.rows += float64(bytes.Count(b, []byte("\n"))) / c.perRow
	if c.rows > MaxRows {
		return 0, errRows
	}
	return len(b), nil
}

// readDocument reads a text.
func (r *reader) readDocument(p part, in *bufio.Reader) error {
	d := &document{reader: r, place: p.place, named: NamedType(p.title), isPacked: p.depth > 0 && !p.mayBeCut}
	d.remarks.note(strings.ReplaceAll(p.title, "_", " "), true)
	d.remarks.outer = p.around
	for _, paragraph := range p.prose {
		d.remarks.note(paragraph, true)
	}
	r.sender = p.sender
	r.keep(p, d)
	if d.err = d.read(in); errors.Is(d.err, ErrLimit) {
		return d.err
	}
	if !d.hasStructure { // it may be the README of the reports beside it
		for _, x := range d.remarks.lines[1:] {
			p.around.note(x.text, true)
		}
	}
	return nil
}

// open unpacks a part. A part that is damaged costs only itself, so the error is always an [ErrLimit].
func (u *unpacker) open(p part, in io.Reader) error {
	u.parts++
	if u.parts > maxParts || p.depth > maxLayers {
		return fmt.Errorf("%w of %d files in %d layers: extract it", ErrLimit, maxParts, maxLayers)
	}
	err := u.openContent(p, in)
	switch {
	case u.bytesLeft < 0:
		return errUnpacked
	case errors.Is(err, ErrLimit):
		return err
	case err != nil:
		u.failed(p, err)
	}
	return nil
}

func (u *unpacker) openContent(p part, in io.Reader) error {
	packed := bufio.NewReader(in)
	magic, _ := packed.Peek(len("PK\x03\x04"))
	if string(magic) == "PK\x03\x04" {
		if file, ok := in.(*io.SectionReader); ok {
			return u.openZip(p, file, file.Size())
		}
		archive, err := u.readNested(u.metered(packed, 1))
		if err != nil {
			return err
		}
		return u.openZip(p, bytes.NewReader(archive), int64(len(archive)))
	}
	cost := costOf(magic)
	unpacked, err := textfile.Open(u.metered(packed, 1))
	if err != nil {
		return errDamaged
	}
	text := bufio.NewReaderSize(u.metered(unpacked, cost), peekSize)
	begin, err := text.Peek(peekSize)
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return err
	case isTar(begin):
		return errTar
	case isClosed(begin):
		return errClosed
	case email.IsMail(begin):
		return u.openMails(p, text)
	}
	return u.text(p, text)
}

// costOf returns how often each byte of a text counts, by the first bytes of its file.
func costOf(magic []byte) int64 {
	switch {
	case bytes.HasPrefix(magic, []byte("BZh")): // bzip2 and xz are slow
		return 32
	case bytes.HasPrefix(magic, []byte("\xfd7z")):
		return 16
	case bytes.HasPrefix(magic, []byte("\x1f\x8b")), bytes.HasPrefix(magic, []byte("\x28\xb5")):
		return 2 // as much as in a zip archive
	}
	return 1
}

func (u *unpacker) openZip(p part, file io.ReaderAt, size int64) error {
	archive, err := zip.NewReader(file, size)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return errDamaged
	}
	members := slices.DeleteFunc(archive.File, func(f *zip.File) bool {
		return f.FileInfo().IsDir() || strings.HasPrefix(f.Name, "__MACOSX/")
	})
	isOfDocument := func(f *zip.File) bool { return f.Name == "[Content_Types].xml" || f.Name == "mimetype" }
	if slices.ContainsFunc(members, isOfDocument) {
		return errOffice
	}
	for i, member := range members {
		inner := p.within("file", i+1, member.Name)
		if len(members) == 1 {
			inner.place = p.place
		}
		if isEncrypted := member.Flags&1 != 0; isEncrypted {
			return errPassword
		}
		content, err := member.Open()
		if err != nil {
			return errDamaged
		}
		if err := u.open(inner, content); err != nil {
			return err
		}
	}
	return nil
}

// isTar reports whether a file begins as a tar archive does, whose headers would hide those of its tables.
func isTar(begin []byte) bool {
	const magicAt = 257
	return len(begin) > magicAt && begin[magicAt-1] == 0 && bytes.HasPrefix(begin[magicAt:], []byte("ustar"))
}

// isClosed reports whether a file begins as 7z, RAR, an old document of Office or Outlook's TNEF. In a mail, it would
// pass for a picture, and its report would be lost without a word.
func isClosed(begin []byte) bool {
	begins := func(magic string) bool { return bytes.HasPrefix(begin, []byte(magic)) }
	return slices.ContainsFunc([]string{"7z\xbc\xaf", "Rar!\x1a", "\xd0\xcf\x11\xe0", "\x78\x9f\x3e\x22"}, begins)
}

// readNested reads a mail or an archive into memory.
func (u *unpacker) readNested(in io.Reader) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(in, maxNested+1))
	if len(content) > maxNested {
		return nil, fmt.Errorf("%w of %d MiB for a mail, or for an archive within another", ErrLimit, maxNested>>20)
	}
	return content, err
}

// metered returns a reader whose bytes count against the limit, each so many times.
func (u *unpacker) metered(in io.Reader, cost int64) io.Reader { return &meter{u, in, cost} }

type meter struct {
	*unpacker
	in   io.Reader
	cost int64
}

func (m *meter) Read(b []byte) (int, error) {
	if m.bytesLeft < 0 {
		return 0, errUnpacked
	}
	n, err := m.in.Read(b)
	m.bytesLeft -= int64(n) * m.cost
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, ErrLimit) {
		err = errDamaged // an unpacker's message may quote the file
	}
	return n, err
}
