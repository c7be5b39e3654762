// Package capture decodes export datagrams that files hold: pcap and pcapng,
// and raw export messages one behind the other, each as it is or packed.
//
// Raw files do not say who sent them. Files of one directory are taken for
// one exporter's; where a name holds one of the marks "_opttpl", "_tpl",
// "_data" or "_dpi", as collections of captures use them, only the files with
// the same directory and the same name in front of the mark are.
package capture

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/textfile"
)

// Count is what one file held. Its JSON form is one line of
// "flowhound decode --count --output json".
type Count struct {
	File             string            `json:"file"`
	Packets          uint64            `json:"packets"`    // export datagrams
	Records          uint64            `json:"records"`    // data records and flow samples, with or without addresses
	NATEvents        uint64            `json:"nat_events"` // of these, those that tell what a NAT did
	Options          uint64            `json:"options"`
	Templates        uint64            `json:"templates"`
	OptionsTemplates uint64            `json:"options_templates"`
	FlowSamples      uint64            `json:"flow_samples"`
	CounterSamples   uint64            `json:"counter_samples"`
	OtherSamples     uint64            `json:"other_samples"`
	Errors           map[string]uint64 `json:"errors"` // what could not be used, by reason
}

// Emit receives the records of one datagram, and of sets that had waited for
// its templates. records belong to it only during the call.
type Emit func(exporter netip.Addr, records []flow.Record) error

// EmitPorts receives what a NAT told of a customer's ports.
type EmitPorts func(exporter netip.Addr, b flow.PortBlock)

// Reader has the settings for decoding files. The functions of the package are those of its
// zero value.
type Reader struct {
	Transition *transition.Rules // see [decode.Config]
	PartMS     int64             // likewise; a collector has [flow.PartMS]

	Rates         Rates // nil for none
	V5RawSampling bool  // see [decode.Config]

	// CorrectClocks corrects the exporters' clocks by the timestamps of a capture, if those are
	// receive times and the error is a day at most, or the clock was never set.
	CorrectClocks bool
	Clocks        Clocks // nil for none
}

// Clocks learn what CorrectClocks works with.
type Clocks interface {
	// Exported gets the times of each datagram of a capture whose timestamps are receive times, and what was
	// subtracted from those of its flows.
	Exported(exporter netip.Addr, exportMS, receivedMS, correctionMS int64)
}

// Rates are the configured sampling rates.
type Rates interface {
	// Sampling returns the rule of an exporter. That of a raw file is 0.0.0.0.
	Sampling(exporter netip.Addr) decode.SamplingRule
}

// run is one call of Decode.
type run struct {
	Reader
	stdin  io.Reader
	emit   Emit
	ports  EmitPorts // nil while templates are learnt
	counts []Count
	// groups has a decoder for each exporter that raw files are taken for, so
	// that nobody's templates are another's.
	groups  map[string]*decode.Decoder
	file    int   // that is read now
	stopped error // of emit
	records []flow.Record
}

// FileError is the reason in [Count.Errors] of a file that could not be read
// to its end. What it held before counts.
const FileError = "file_error"

// FragmentError is the reason in [Count.Errors] of a datagram that came in
// several IP packets, the first of which the file does not have.
const FragmentError = "fragment_missing"

// RateError is the reason in [Count.Errors] of a sampling rate above [decode.MaxRate]. Its
// records count as if the exporter had told none.
const RateError = "absurd_sampling_rate"

// Decode decodes files in order and calls emit for the records of each datagram,
// and ports for each block of ports; both may be nil. It returns one Count per
// file, in order. A data set that waited for a template of a later file counts for
// its own file. A file that cannot be read, or not to its end, does not keep the
// others from being read; the error joins those of all files. An error of emit ends
// the reading.
func Decode(files []string, emit Emit, ports EmitPorts) ([]Count, error) {
	return DecodeFrom(nil, files, emit, ports)
}

// Stdin is the name of the file that [DecodeFrom] reads from elsewhere.
const Stdin = "-"

// DecodeFrom does what [Decode] does, where the file called - is stdin.
func DecodeFrom(stdin io.Reader, files []string, emit Emit, ports EmitPorts) ([]Count, error) {
	return Reader{}.DecodeFrom(stdin, files, emit, ports)
}

// DecodeFrom is [DecodeFrom] with the reader's settings.
func (c Reader) DecodeFrom(stdin io.Reader, files []string, emit Emit, ports EmitPorts) ([]Count, error) {
	r := c.newRun(files, emit)
	r.stdin = stdin
	r.learn(files)
	r.ports = ports
	var errs []error
	for i, file := range files {
		r.file = i
		err := r.open(file)
		if r.stopped != nil {
			return r.counts, r.stopped
		}
		if err != nil {
			r.counts[i].Errors[FileError]++
			errs = append(errs, err)
		}
	}
	return r.counts, errors.Join(errs...)
}

// Read does what Decode does for one file that is open, and keeps little of it in
// memory.
func Read(in io.Reader, name string, emit Emit) (Count, error) {
	return Reader{}.Read(in, name, emit)
}

// Read is [Read] with the reader's settings.
func (c Reader) Read(in io.Reader, name string, emit Emit) (Count, error) {
	r := c.newRun([]string{name}, emit)
	err := r.read(name, in)
	return r.counts[0], err
}

func (c Reader) newRun(files []string, emit Emit) *run {
	r := &run{Reader: c, emit: emit, groups: make(map[string]*decode.Decoder), counts: make([]Count, len(files))}
	for i, file := range files {
		r.counts[i] = Count{File: file, Errors: make(map[string]uint64)}
	}
	return r
}

// waitMS is how long a data set may wait for its template. The times of a file
// do not matter: nothing expires while it is read.
const waitMS = 1 << 40

// learn decodes the raw files for their templates: those may stand in another
// file than the data, and nobody says in which order the files belong.
func (r *run) learn(files []string) {
	// So long ago that no data set still waits when the files are read.
	const before = -2 * waitMS
	for _, file := range files {
		if file == Stdin {
			continue // it can be read once; data sets wait for their templates
		}
		_ = eachMessage(file, func(m []byte) error { // reading it again will tell of an error
			r.records = r.group(file).Decode(r.records[:0], netip.IPv4Unspecified(), m, before)
			return nil
		})
	}
}

func (r *run) open(file string) error {
	if file == Stdin && r.stdin != nil {
		return r.read(file, r.stdin)
	}
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	return r.read(file, f)
}

func (r *run) read(file string, in io.Reader) error {
	unpacked, err := textfile.Open(in)
	if err != nil {
		return fileError(file, 0, err.Error())
	}
	s := newSource(unpacked, file)
	if begin, _ := s.peek(beginning); IsTrace(begin) {
		return r.trace(file, s.in)
	}
	return s.messages(func(m []byte) error {
		return r.datagram(r.group(file), netip.IPv4Unspecified(), m, 0)
	})
}

// group returns the decoder of a raw file and of those that belong to it.
func (r *run) group(file string) *decode.Decoder {
	scope := scopeOf(file)
	if r.groups[scope] == nil {
		r.groups[scope] = r.newDecoder()
	}
	return r.groups[scope]
}

func (r *run) newDecoder() *decode.Decoder {
	cfg := decode.Config{
		HoldMS: waitMS, HoldBytes: 256 << 20, PartMS: r.PartMS, Transition: r.Transition, V5RawSampling: r.V5RawSampling,
		OnPortBlock: func(exporter netip.Addr, b flow.PortBlock) {
			if r.ports != nil {
				r.ports(exporter, b)
			}
		},
	}
	if r.Rates != nil {
		cfg.Sampling = r.Rates.Sampling
	}
	return decode.New(cfg)
}

// datagram decodes one datagram of the current file.
func (r *run) datagram(g *decode.Decoder, exporter netip.Addr, b []byte, receivedMS int64) error {
	before := g.Stats()
	r.records = g.Decode(r.records[:0], exporter, b, receivedMS)
	after := g.Stats()
	r.counts[r.file].Packets++
	r.counts[r.file].add(&before, &after)
	if r.emit == nil || len(r.records) == 0 {
		return nil
	}
	r.stopped = r.emit(exporter, r.records)
	return r.stopped
}

// add counts what a decoder did between two moments.
func (c *Count) add(before, after *decode.Stats) {
	c.Records += after.DataRecords + after.FlowSamples - before.DataRecords - before.FlowSamples
	c.NATEvents += after.NATEvents - before.NATEvents
	c.Options += after.Options - before.Options
	c.Templates += after.Templates - before.Templates
	c.OptionsTemplates += after.OptionsTemplates - before.OptionsTemplates
	c.FlowSamples += after.FlowSamples - before.FlowSamples
	c.CounterSamples += after.CounterSamples - before.CounterSamples
	c.OtherSamples += after.OtherSamples - before.OtherSamples
	if n := after.AbsurdRates - before.AbsurdRates; n > 0 {
		c.Errors[RateError] += n
	}
	for reason := range decode.Reasons {
		n := after.Drops[reason] - before.Drops[reason]
		if reason == decode.NoTemplate {
			// What waits is lost, unless the template comes after all.
			n += after.HeldSets - before.HeldSets
		}
		c.Errors[reason.String()] += n
		if c.Errors[reason.String()] == 0 {
			delete(c.Errors, reason.String())
		}
	}
}

// scopeOf returns what the raw files of one exporter have in common.
func scopeOf(file string) string {
	dir, name := filepath.Split(file)
	for _, mark := range []string{"_opttpl", "_tpl", "_data", "_dpi"} {
		if i := strings.Index(name, mark); i > 0 {
			return dir + name[:i]
		}
	}
	return dir
}

// fileError says where in a file reading it stopped.
func fileError(file string, at int, cause string) error {
	return fmt.Errorf("capture %s: byte %d: %s", file, at, cause)
}
