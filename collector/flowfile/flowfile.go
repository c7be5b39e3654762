// Package flowfile reads flow records from the files that analysts have: captures of
// export packets or of the traffic itself, nfcapd's files, and the CSV and JSON of Zeek, Argus,
// nfdump and other programs, each as it is, packed, or saved again by a spreadsheet. What a
// file is, its content tells; what its columns are, one table of their names (names.go).
//
// A line that cannot be used is passed over, and told as a [Fault]. Little of a file
// is in memory at a time.
package flowfile

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/netip"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/capture"
	"github.com/flowhound/flowhound/collector/flowfile/internal/nffile"
	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/textfile"
)

// format is a kind of file.
type format struct {
	name string
	// is tells it from the others by a file's first bytes, up to bufferSize.
	is   func(begin []byte) bool
	read func(*File) error
}

// formats are tried in this order; what is none of them is taken for text.
var formats = []format{
	{"capture of export packets", isExportTrace, (*File).exports},
	{"capture of packets", isTrace, (*File).packets},
	{"export packets", isExport, (*File).exports},
	{nfcapdFormat, nffile.Is, (*File).nfcapd},
}

// ErrFormat is in the error of a file of no known format.
var ErrFormat = errors.New("unknown format")

// Emit receives flow records, which belong to it only during the call.
type Emit func([]flow.Record) error

// EmitFrom receives flow records of one exporter, which belong to it only during the call. The
// exporter is the zero address if the file names none.
type EmitFrom func(exporter netip.Addr, records []flow.Record) error

// Admit reports whether some records of an exporter are wanted. It sees them before their repair.
type Admit func(exporter netip.Addr, records []flow.Record) bool

// File is a file that is open. It is not safe for concurrent use.
type File struct {
	name    string
	format  string // as people call it
	in      *bufio.Reader
	tree    *tree // nil unless it is a directory
	repairs *Repairs
	admit   Admit

	transition      *transition.Rules
	rates           capture.Rates // nil for none
	v5RawSampling   bool
	defaultExporter netip.Addr

	lastExporter exporterField
	unnamed      int64 // see [File.Unnamed]
	counters     Counters
	blocks       blocks
	translations decode.Translations[netip.Addr]
	translates   bool              // a line has told of a translated source
	readings     map[reading]int64 // flow records

	flows     int64 // emitted
	lines     int64 // of text, read until now
	search    search
	columns   columns
	objects   jsonReader
	program   *program // of the line at hand
	events    string   // the type of Suricata's events that counts
	otherLog  bool     // lines of Zeek's other logs were met
	otherPath bool     // the last #path named one of them
	dates     dates
	labels    labels
	services  map[string]uint16 // that the machine was asked for; 0 for none
	repeats   *Repeats
	read      int64         // lines that are flows
	timeless  int64         // those of them without a time
	uncounted int64         // and without counters
	records   []flow.Record // not yet emitted
	facts     []facts       // of each
	from      netip.Addr    // their exporter
	faults    faults
	bots      map[flow.Addr]bool
	sender    func(flow.Record) flow.Addr // may be nil
}

// bufferSize is what is kept of a file at a time. It bounds a line.
const bufferSize = textfile.BufferSize

// New returns a file whose content is in; name stands in errors and faults. An archive in
// the form of zip must be a file, not a pipe.
func New(in io.Reader, name string) (*File, error) {
	unpacked, err := textfile.Open(in)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return &File{name: name, in: unpacked, bots: make(map[flow.Addr]bool), labels: make(labels), repeats: new(Repeats)}, nil
}

// SetTransition names the rules that tell the softwires of customers from other tunnels.
func (f *File) SetTransition(rules *transition.Rules) { f.transition = rules }

// Begin returns the first bytes of the file, unpacked.
func (f *File) Begin() []byte {
	begin, _ := f.in.Peek(bufferSize) // an error comes again when the file is read
	return begin
}

// Unpacked returns the whole content instead of its flows, for other readers.
func (f *File) Unpacked() io.Reader { return f.in }

// Read calls emit with all flow records of the file, after their [Repairs], which may change their order.
// Its error is [ErrFormat], one of
// emit, or says where a damaged file ended; what came before it was emitted.
func (f *File) Read(emit Emit) error {
	return f.ReadByExporter(func(_ netip.Addr, records []flow.Record) error { return emit(records) })
}

// ReadByExporter is [File.Read] with the exporter of the records.
func (f *File) ReadByExporter(emit EmitFrom) error {
	repairs := NewRepairs(emit)
	unread := f.ReadInto(repairs, func(netip.Addr, []flow.Record) bool { return true })
	_, err := repairs.Finish()
	if errors.Is(unread, err) { // emit has failed
		err = nil
	}
	return errors.Join(unread, err, repairs.Close())
}

// ReadInto is [File.ReadByExporter] for one of several files that share their repairs.
func (f *File) ReadInto(repairs *Repairs, admit Admit) error {
	f.repairs = repairs
	f.admit = admit
	if f.tree != nil {
		return errors.Join(f.readTree(), f.releaseBlocks(), f.flush())
	}
	begin := f.Begin()
	for _, known := range formats {
		if known.is(begin) {
			f.format = known.name
			return errors.Join(known.read(f), f.releaseBlocks(), f.flush())
		}
	}
	if _, err := f.in.Peek(1); err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("%s: %w", f.name, err)
	}
	if err := needsConverter(begin, f.name); err != nil {
		return err
	}
	if len(begin) == 0 {
		return fmt.Errorf("%s: the file is empty", f.name)
	}
	return errors.Join(f.textOrBinary(), f.releaseBlocks(), f.flush())
}

// String says what the file was taken for and how much was in it.
func (f *File) String() string {
	text := fmt.Sprintf("%s: %s, %d flow records", f.name, f.format, f.flows)
	if f.uncounted > 0 {
		text += fmt.Sprintf("; lines without counters, which do not show whether a connection was answered: %d", f.uncounted)
	}
	return text
}

// Faults returns what was wrong with single lines or packets.
func (f *File) Faults() []Fault { return f.faults.all }

// Bots returns the hosts that a label names as bots.
func (f *File) Bots() map[flow.Addr]bool { return f.bots }

// batch is how many records are emitted at a time.
const batch = 1 << 10

func (f *File) add(from netip.Addr, r *flow.Record, about facts) error {
	if from != f.from {
		if err := f.flush(); err != nil {
			return err
		}
		f.from = from
	}
	f.records = append(f.records, *r)
	f.facts = append(f.facts, about)
	if len(f.records) < batch {
		return nil
	}
	return f.flush()
}

func (f *File) flush() error {
	if len(f.records) == 0 {
		return nil
	}
	err := f.emit(f.from, f.records, f.facts)
	f.records = f.records[:0]
	f.facts = f.facts[:0]
	return err
}

// emit passes records on. about is nil for those that the decoder has repaired.
func (f *File) emit(from netip.Addr, records []flow.Record, about []facts) error {
	f.flows += int64(len(records))
	p := f.repairs
	switch {
	case p.err != nil, !f.admit(from, records):
	case about == nil:
		p.err = p.emit(from, records)
	default:
		p.err = p.add(from, records, about)
	}
	return p.err
}
