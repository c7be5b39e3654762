package files

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/cmd/internal/radacct"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/subscribers/kea"
	"github.com/flowhound/flowhound/collector/subscribers/lines"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/filetree"
	"github.com/flowhound/flowhound/internal/textfile"
)

const (
	// headSize is how much of a file shows its format, in bytes.
	headSize = 64 << 10
	// longestSilence is how long the accounting of a small network may have no record.
	longestSilence = 15 * time.Minute
)

// accounts are what the files of subscribers say. The zero value stands for no such files.
type accounts struct {
	table               *subscribers.Table
	radiusName, keaName string // what names a subscriber
	notes               io.Writer

	lines      []subscribers.Row
	lastRecord time.Time // of RADIUS accounting
	lastRow    time.Time // until when the table of holders proves sessions
	isTimed    bool      // the table has sessions or leases
	isZoneless bool      // the times of the flows are not known
	isWithheld bool      // so its sessions and leases are removed
	// Of the current file:
	records, unnamed, partial int
}

// readSubscribers reads the files of --subscribers and those in --config. missing names the configured
// files that could not be read; the others count nevertheless.
func (f *graphFlags) readSubscribers(notes io.Writer) (a accounts, missing, err error) {
	cfg := f.collector().Subscribers
	if len(f.subscribers) == 0 && len(cfg.Kea.Files) == 0 && cfg.Lines == "" {
		return accounts{}, nil, nil
	}
	a = accounts{table: subscribers.New(pseudonym.Namer{}, replay.HostBits), radiusName: cfg.RADIUS.Name, keaName: cfg.Kea.Name, notes: notes}
	if err := a.readAll(f.subscribers); err != nil {
		return accounts{}, nil, fmt.Errorf("--subscribers: %w", err)
	}
	if cfg.Lines != "" {
		missing = a.readAll([]string{cfg.Lines})
	}
	for _, path := range cfg.Kea.Files {
		missing = errors.Join(missing, a.readKea(path))
	}
	if missing != nil {
		missing = fmt.Errorf("not applied: %w", missing)
	}
	a.table.SetRows(a.lines, time.Time{}, time.Time{})
	if refused := a.table.Refused(); refused > 0 {
		return accounts{}, nil, fmt.Errorf("subscribers: no room for %d sessions and leases: analyse a shorter period", refused)
	}
	return a, missing, nil
}

// readAll reads files, directories and patterns. The detail files among them are read together, at the end.
func (a *accounts) readAll(paths []string) error {
	var details radacct.Set
	defer details.Close()
	var toSearch []string
	for _, path := range paths {
		if path == "" {
			return errors.New("want a file")
		}
		if places := placesToSearch(path); places != nil {
			toSearch = append(toSearch, places...)
			continue
		}
		if err := a.readFile(path, &details); err != nil {
			return err
		}
	}
	if err := details.AddFound(toSearch); err != nil {
		return err
	}
	return a.readDetails(&details)
}

// placesToSearch returns a directory, or the matches of a pattern. For a file it returns nil.
func placesToSearch(path string) []string {
	switch {
	case filetree.IsDir(path):
		return []string{path}
	case exists(path):
		return nil
	}
	matches, _ := filepath.Glob(path) // a bad pattern is a file that is missing
	return matches
}

func (a *accounts) readDetails(details *radacct.Set) error {
	if err := details.Read(a.radiusName, a.add); err != nil {
		return err
	}
	for _, warning := range details.Warnings() {
		fmt.Fprintln(a.notes, warning)
	}
	if paths := details.Paths(); len(paths) > 0 {
		a.endFile(filetree.Names(paths), nil)
	}
	return nil
}

// readFile reads leases or static lines. A detail file is only added to details.
func (a *accounts) readFile(path string, details *radacct.Set) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	text, head, err := openWithHead(file)
	if err == nil && radius.IsDetail(head) {
		details.Add(file, text)
		return nil
	}
	defer file.Close()
	if err == nil {
		err = a.read(path, text, head, lines.Written(file, time.Now()))
	}
	err = a.warnOfFaults(path, err)
	a.endFile(path, err)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// warnOfFaults returns an error unless it is about single records, and the file has good ones too.
func (a *accounts) warnOfFaults(path string, err error) error {
	if _, ok := errors.AsType[*subscribers.Faults](err); !ok || a.records == 0 {
		return err
	}
	fmt.Fprintf(a.notes, "%s: %v (the rest of the file is used)\n", path, err)
	return nil
}

// openWithHead returns the content of a file, and its first bytes, which are valid until it is read.
func openWithHead(file io.Reader) (text *bufio.Reader, head []byte, err error) {
	if text, err = textfile.Open(file); err != nil {
		return nil, nil, err
	}
	head, err = text.Peek(headSize)
	if errors.Is(err, io.EOF) {
		return text, head, nil
	}
	return text, head, err
}

func (a *accounts) read(path string, text *bufio.Reader, head []byte, written time.Time) error {
	if kea.IsLeases(head) {
		return kea.ReadWithEarlier(path, text, a.keaName, a.add)
	}
	binary := textfile.WhyNotText(head)
	wasLeases := kea.IsAltered(head) // reading overwrites head
	more, err := lines.ReadTable(text, written)
	isUnusable := err != nil && len(more) == 0
	if isUnusable && binary != nil {
		return binary
	}
	if isUnusable && wasLeases {
		return errors.New("a lease file that was edited: want it as Kea writes it, with its header in line 1 and unquoted cells between commas")
	}
	if _, hasLayout := errors.AsType[*subscribers.Faults](err); isUnusable && hasLayout {
		return err
	}
	if isUnusable {
		return fmt.Errorf("%w (read as a CSV of prefix and name, as it is no lease file of Kea or ISC dhcpd and no detail file of FreeRADIUS)", err)
	}
	for i := range more {
		a.countRow(&more[i])
	}
	var overlaps error
	a.lines, overlaps = lines.JoinTables(a.lines, more)
	return errors.Join(err, overlaps)
}

// readKea reads a lease file that a DHCP server is using, and what its cleanup has left beside it.
func (a *accounts) readKea(path string) error {
	follower := kea.NewFollower(kea.Config{Files: []string{path}, Name: a.keaName})
	defer follower.Close()
	err := follower.Poll(time.Now(), a.add)
	if rows, last := follower.Skipped(); rows > 0 {
		fmt.Fprintf(a.notes, "%v (%s skipped)\n", last, finding.Plural(int(rows), "bad row"))
	}
	a.endFile(path, err)
	return err
}

func (a *accounts) add(u subscribers.Update) {
	a.table.Apply(u)
	a.isTimed = true
	if u.Session != "" && u.Time.After(a.lastRecord) {
		a.lastRecord = u.Time
	}
	isOnlyAnEnd := u.Kind == subscribers.Restart || u.Kind == subscribers.Stop && u.Session == ""
	if isOnlyAnEnd {
		return
	}
	shortest := 0
	for i, p := range u.Prefixes {
		if i == 0 || p.Bits() < shortest {
			shortest = p.Bits()
		}
	}
	a.count(u.Name, shortest)
}

// countRow counts a row of the table of holders. Other files may have the name of an inside address.
func (a *accounts) countRow(r *subscribers.Row) {
	a.isTimed = a.isTimed || r.IsSession()
	if r.Seen.After(a.lastRow) {
		a.lastRow = r.Seen
	}
	if r.Inside.IsValid() {
		a.records++
		return
	}
	a.count(r.Name, r.Prefix.Bits())
}

// count counts a record by its name, and by the length of its shortest prefix.
func (a *accounts) count(name string, bits int) {
	a.records++
	switch {
	case name == "":
		a.unnamed++
	case bits > replay.HostBits:
		a.partial++
	}
}

// endFile says which records of a file that was read without an error name no host.
func (a *accounts) endFile(path string, err error) {
	records, unnamed, partial := a.records, a.unnamed, a.partial
	a.records, a.unnamed, a.partial = 0, 0, 0
	if err != nil {
		return
	}
	if records == 0 {
		fmt.Fprintf(a.notes, "%s: no subscriber in it\n", path)
	}
	if unnamed > 0 {
		fmt.Fprintf(a.notes, "%s: %d of %d records have no name: check the name setting in collector.subscribers\n", path, unnamed, records)
	}
	if partial > 0 {
		fmt.Fprintf(a.notes, "%s: %d of %d records are not applied: an IPv6 /%d is one host, and they have only a part of one\n", path, partial, records, replay.HostBits)
	}
}

// keepOnlyLines removes what holds only for a time, and reports whether there was any.
func (a *accounts) keepOnlyLines() bool {
	wasTimed := a.isTimed
	isDated := func(r subscribers.Row) bool { return !r.From.IsZero() || !r.Until.IsZero() }
	if a.isZoneless || !wasTimed && !slices.ContainsFunc(a.lines, isDated) {
		return false
	}
	a.lines = slices.DeleteFunc(a.lines, func(r subscribers.Row) bool { return r.IsSession() })
	for i := range a.lines {
		holdInAnyZone(&a.lines[i])
	}
	a.table.Clear()
	a.table.SetRows(a.lines, time.Time{}, time.Time{})
	a.lastRecord, a.lastRow = time.Time{}, time.Time{}
	a.isTimed, a.isZoneless, a.isWithheld = false, true, wasTimed
	return wasTimed
}

// holdInAnyZone shortens a row by as much as the time of a flow is wrong if it is local.
func holdInAnyZone(r *subscribers.Row) {
	const mostAhead, mostBehind = 14 * time.Hour, 12 * time.Hour
	if !r.From.IsZero() {
		r.From = r.From.Add(mostAhead)
	}
	if !r.Until.IsZero() {
		r.Until = r.Until.Add(-mostBehind)
	}
}

// explain says what the subscribers did to a replay, and whether their files cover it.
func (a *accounts) explain(r *replay.Result, note func(string)) {
	if a.table == nil || a.isWithheld && len(a.lines) == 0 {
		return
	}
	note(subscribersLine(r))
	if a.table.Len() > 0 && !a.table.InUse() {
		note("the port blocks lead to inside addresses, and nothing names these: add their accounting, or a column \"name\"")
	}
	endsEarly := !a.lastRecord.IsZero() && r.To.Sub(a.lastRecord) > longestSilence
	if endsEarly {
		note(fmt.Sprintf("the accounting ends at %s UTC, the flows at %s UTC: the later flows may be given to former holders; add the next detail file",
			a.lastRecord.UTC().Format(time.DateTime), r.To.UTC().Format(time.DateTime)))
	}
	if !a.lastRow.IsZero() && r.To.Sub(a.lastRow) > longestSilence {
		note(fmt.Sprintf("the table's sessions end at %s UTC, the flows at %s UTC: the later flows have no subscriber; export it again",
			a.lastRow.UTC().Format(time.DateTime), r.To.UTC().Format(time.DateTime)))
	}
}

// subscribersLine says what the subscribers did to the flows.
func subscribersLine(r *replay.Result) string {
	if r.Holders.Len() == 0 && r.Ambiguous == 0 {
		return "no flow belongs to a known subscriber: check that the files cover the same addresses and times"
	}
	return finding.English.Sprintf("subscribers with traffic: %d; flow records dropped because two holders fit: %d", r.Holders.Len(), r.Ambiguous)
}
