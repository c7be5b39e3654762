package flowfile

import (
	"fmt"
	"strconv"
	"strings"
)

// Fault says what is wrong with a line: as text, "file:line: reason". Lines with the
// same reason are one fault.
type Fault struct {
	File   string
	Line   int64 // the first one; 0 if the file has none
	Reason string
	Lines  int64 // how many there are
}

// String returns the fault as one line.
func (f Fault) String() string {
	if f.Line == 0 {
		return f.File + ": " + f.Reason
	}
	text := fmt.Sprintf("%s:%d: %s", f.File, f.Line, f.Reason)
	if f.Lines > 1 {
		text += fmt.Sprintf(" (%d such lines)", f.Lines)
	}
	return text
}

// reason is what can be wrong with a line.
type reason uint8

const (
	noColumns reason = iota
	badLine
	badAddress
	badTime
	unsetClock
	backwards
	badLabel
	badJSON
	badCount
	noHalf
	noDate
	twoTimes
	badPort
	noPort
	noProtocol
	badProtocol
	noTime
	badRate
	badExporter
	noConnection
	otherEvent
	otherLog
	noAddresses
	impossibleTime
	otherFile
	reasons
)

var reasonTexts = [reasons]string{
	noColumns:      "%q: no header line before it: skipped",
	badLine:        "%q: too few columns: skipped",
	badAddress:     "%q: not an IP address: skipped",
	badTime:        "time %q: not a time",
	unsetClock:     "time %q: before 1990, the clock was probably not set",
	backwards:      "time %q: the flow ends before it begins",
	badLabel:       "label %q: neither botnet, normal nor background",
	badJSON:        "%q: not a JSON object: skipped",
	badCount:       "%q: not a number of packets or bytes",
	noHalf:         "time %q has no AM or PM: hours before 8 are read as PM",
	noDate:         "time %q has no date: assuming that the file starts on 2000-01-01",
	twoTimes:       "the clocks of the time zone were changed in this hour, and its two readings give the flow to different subscribers: skipped",
	badPort:        "port %q: neither a number nor a known service: skipped",
	noPort:         "no column for the destination port: services cannot be distinguished",
	noProtocol:     "no column for the protocol: TCP and UDP cannot be distinguished",
	badProtocol:    "protocol %q: neither a number nor a known name",
	noTime:         "no time",
	badRate:        "sampling rate %q: out of range: ignored",
	badExporter:    "exporter %q: not an IP address: ignored",
	noConnection:   "%q: not a connection: skipped",
	otherEvent:     "event type %q and other events that are not flows: skipped",
	otherLog:       "a Zeek log other than conn.log, which has no connections: skipped",
	noAddresses:    "records without IP addresses: skipped",
	impossibleTime: "time %q: after the year 9999: skipped",
	otherFile:      "%q and anything else that is not a file of nfcapd: skipped",
}

// faults are the first of each reason.
type faults struct {
	all  []Fault
	seen [reasons]int // place in all, from 1
}

// fault notes what is wrong with the current line, and its part that is.
func (f *File) fault(r reason, part []byte) {
	if at := f.faults.seen[r]; at > 0 {
		f.faults.all[at-1].Lines++
		return
	}
	text := strings.Replace(reasonTexts[r], "%q", strconv.Quote(clip(part)), 1)
	f.faults.all = append(f.faults.all, Fault{File: f.name, Line: f.lines, Reason: text, Lines: 1})
	f.faults.seen[r] = len(f.faults.all)
}

// clip shortens text of a file that goes into a message.
func clip(b []byte) string {
	const most = 40
	if len(b) <= most {
		return string(b)
	}
	return string(b[:most]) + "…"
}
