// Package abuse reads abuse reports. A row accuses only if it says that its host is infected or attacked
// somebody, and a file that is not understood has no rows.
//
//	unpack.go, mail.go   archives and mails give texts, within the limits of one file
//	inline.go, extent.go the prose of a mail gives its tables
//	table.go, json.go    a text gives records
//	formats.go           a record gives an [Event]: Shadowserver, IntelMQ, XARF, IDEA, and the tables of CERTs
//	event.go             [Event.Accuses] judges it
//	document.go          an event gives a [Row]; remarks.go and ports.go settle what only all rows tell
//	mailbox.go, own.go   which mails count, and what FlowHound wrote itself
//	retraction.go        words around the rows that take them back
//	problems.go          why a text or a row is not understood
//	lists.go             whether a text may be an operator's own list
//
// No error or warning quotes the file: it has subscribers' addresses, and may have their names.
package abuse

import (
	"context"
	"errors"
	"io"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/reportfile"
)

// MaxRows bounds the rows of a file.
const MaxRows = 1 << 21

// Row is what one row states of a single address.
type Row struct {
	Addr  netip.Addr // unmapped, without a zone; a row that does not accuse may have none
	Proto uint8      // IP protocol number, 0 if not stated
	// Port is that of Addr, and DstPort that of the other end. Both are 0 if not stated.
	Port, DstPort uint16
	// Time is when the host used Addr and Port, in Unix seconds, 0 if not stated.
	Time   uint32
	IsDate bool // Time is only a date, at midnight UTC
	// Margin is by how many seconds the event may lie before or after Time, if the reporter knows only a window.
	Margin uint16
	// Accuses is [Event.Accuses]. IsAttack says that the reporter does not call the host infected.
	Accuses, IsAttack bool
	// Family, Reporter and Type are "" or in the form of [wire.NameOf]. Type is never "".
	Family, Reporter, Type string
	Details                *reportfile.Details // nil for none; shared, so never changed
}

// Report is the content of one file.
type Report struct {
	Rows    []Row // in the file's order, repeats included
	Invalid int   // further rows that cannot be read
	// IsAboutBots says that a row accuses, or that the file has only the header of a report about bots.
	IsAboutBots bool
	// Problem says why the file is not understood, or the first of its parts that is not. That part has no rows.
	Problem  error
	Warnings []error
	// Future is the newest row, if the Problem is [ErrFuture].
	Future Row

	// IsMail says that the file is a mail or an mbox, or an archive of them. Its report is the [Join] of its Messages.
	IsMail   bool
	Messages []Report
	// Ordinary counts the mails without a report, and Discarded those that are marked as deleted or as junk.
	Ordinary, Discarded int

	// IsKnown says that the file is a mail, or has a format that only reports have.
	IsKnown bool
	// HasInnocents says that a row calls its host something other than a bot.
	HasInnocents bool
	// HasTimes says that a row has a time or a date.
	HasTimes bool
	// IsLog says that rows have a time of day, and more beside it than a list of addresses has.
	IsLog bool
}

// IsRead reports whether a report in the file is understood, also one without rows.
func (all *Report) IsRead() bool {
	if all.IsMail {
		return slices.ContainsFunc(all.Messages, func(m Report) bool { return m.Ordinary+m.Discarded == 0 && m.IsRead() })
	}
	return all.Problem == nil || len(all.Rows) > 0
}

// Options say how a file is read.
type Options struct {
	Now time.Time
	// Written is when the file last changed, zero if that is not known.
	Written time.Time
	// Zone is that of the times in a file that states none. nil means UTC.
	Zone *time.Location
	// IsGrowing says that the file is being written, so that its last line may be incomplete.
	IsGrowing bool
	// IsVouched says that the file is the operator's own list, whose addresses need no claim.
	IsVouched bool
}

// reader reads one file.
type reader struct {
	Options
	texts    []text // outside of mails
	messages []*message
	sender   string // of the text at hand, see [part]
	rowCount int
	isMail   bool

	fields          fieldNames
	families, types names
	details         map[[details]string]*reportfile.Details
}

// ReadFile reads the file at path as [Read] does. It sets o.Written.
func ReadFile(ctx context.Context, path string, o Options) (Report, error) {
	file, err := os.Open(path)
	if err != nil {
		return Report{}, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return Report{}, err
	}
	o.Written = info.ModTime()
	return Read(ctx, file, info.Size(), info.Name(), o)
}

// Read reads a file of some size, whose name may tell the type of its rows. The error is that of in, or of ctx:
// another try may succeed.
func Read(ctx context.Context, in io.ReaderAt, size int64, name string, o Options) (Report, error) {
	file := &watchedFile{ctx: ctx, in: in}
	r := &reader{Options: o, fields: fieldNames{}, details: map[[details]string]*reportfile.Details{}}
	r.families.name = FamilyName
	r.types.name = typeName
	problem := r.unpack(io.NewSectionReader(file, 0, size), name)
	if file.err != nil {
		return Report{}, file.err
	}
	if problem != nil {
		return Report{Problem: problem, IsMail: r.isMail, IsKnown: r.isMail || errors.Is(problem, ErrLimit)}, nil
	}
	return r.report(), nil
}

// full returns an error once the file has too many rows.
func (r *reader) full() error {
	if r.rowCount > MaxRows {
		return errRows
	}
	return nil
}

// report returns what the file states.
func (r *reader) report() Report {
	if len(r.messages) == 0 {
		return r.reportOf(r.texts)
	}
	var messages []Report
	for _, m := range r.messages {
		messages = append(messages, r.reportOfMessage(m))
	}
	if others := slices.DeleteFunc(r.texts, text.isOpaque); len(others) > 0 { // beside the mails in an archive
		messages = append(messages, r.reportOf(others))
	}
	return Join(messages)
}

// reportOf puts some texts together.
func (r *reader) reportOf(texts []text) Report {
	var all Report
	for _, t := range texts {
		d := t.document
		all.IsKnown = all.IsKnown || d.isReport
		all.HasInnocents = all.HasInnocents || d.hasInnocents
		all.HasTimes = all.HasTimes || d.hasTimes
		all.IsLog = all.IsLog || d.isLog
		problem := d.problem()
		if problem == nil {
			problem = all.take(d)
		}
		if problem != nil && all.Problem == nil {
			all.Problem = d.locate(problem)
		}
	}
	if len(texts) == 0 {
		all.Problem = ErrEmpty
	}
	if row, isFuture := r.newest(all.Rows, texts); isFuture {
		return Report{Problem: ErrFuture, Future: row, IsKnown: true}
	}
	return all
}

// take adds the rows of a document that is understood, or returns why they cannot be used.
func (all *Report) take(d *document) error {
	if err := d.settleZone(); err != nil {
		all.IsKnown = true // as a list, it would be read without its zone
		return err
	}
	if d.settlePorts() {
		all.Warnings = append(all.Warnings, d.locate(errBarePort))
	}
	for _, lines := range d.faults {
		all.Invalid += lines.count
	}
	faults := d.rowFaults()
	if len(d.rows) == 0 && len(faults) > 0 {
		return faults[0]
	}
	for _, err := range faults {
		all.Warnings = append(all.Warnings, d.locate(err))
	}
	all.IsAboutBots = all.IsAboutBots || d.isAboutBots
	all.Rows = slices.Grow(all.Rows, len(d.rows))
	for i := range d.rows {
		all.Rows = append(all.Rows, d.rows[i].Row)
	}
	return d.unknownTypes()
}
