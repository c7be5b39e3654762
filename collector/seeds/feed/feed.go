// Package feed reads threat feeds by their structure, so that only the addresses which a
// feed means are taken: not its sinkholes, victims, comments or revoked indicators.
//
//	lines.go    text: comments, and lines of addresses, networks, ranges and URLs
//	table.go, rows.go  text with a line of column names; each row is a record
//	json.go     each object is a record
//	record.go   records of an unknown structure
//	columns.go  which of several fields has the listed host
//	doubts.go   confidence, status and dates of a record
//	mentions.go times beside an entry, wherever they stand
//	ports.go    the ports of a record
//	schemas.go  records of MISP and abuse.ch
//	events.go   records of Shadowserver, IntelMQ, XARF and Cowrie
//	crowdsec.go, maltrail.go, routeros.go  the lists of these programs
//	stix.go     STIX 2 indicators
//	rules.go    Suricata and Snort rules
//	word.go     one address, in the ways that it is written
//
// No error or warning quotes an address: it may be a subscriber's.
package feed

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/textfile"
)

// Bounds of a feed. A larger one is refused.
const (
	// MaxEntries is the number of entries that differ in address or port.
	MaxEntries = 1 << 20

	maxFile = 1 << 30 // bytes, unpacked
)

// Entry is a host or a network that a feed lists, with what the feed states of it.
type Entry struct {
	Prefix netip.Prefix // masked; a host is a network of one address
	Family string       // of malware, as the feed spells it; "" if not stated
	Port   uint16       // on which the host serves, never a bot's source port; 0 if not stated
	Role   Role
	// Doubt is why the entry should give only hints, "" if the feed gives no reason.
	Doubt wire.Doubt
	// Since is when the entry was listed, and Until when it becomes outdated. Both are Unix seconds,
	// 0 if not stated.
	Since, Until uint32

	named bool // the name of its field says that it is the listed host
}

// Role is what a listed host does.
type Role uint8

// The roles.
const (
	Unstated     Role = iota
	Bot               // it is infected
	C2                // it controls bots
	Distribution      // it serves malware, a web skimmer or a phishing page
	Attacker          // it scans, guesses passwords or sends spam
)

// String returns the role in one word.
func (r Role) String() string {
	return [...]string{"unstated", "bot", "c2", "distribution", "attacker"}[r]
}

// Feed is the content of one file.
type Feed struct {
	// Entries has each pair of address and port once, as it was stated first. A pair that is stated
	// both with and without a doubt is there twice.
	Entries []Entry
	// Revoked are the addresses that the feed calls no indicator: revoked, deleted, benign or not for detection.
	Revoked []Entry
	// Skipped has one warning for each reason why lines gave no entry or an uncertain one, with
	// their numbers.
	Skipped []error
	// UnusedPorts warns of lines that may state a port which no entry has, nil if there are none. It
	// matters in a list of C2 servers.
	UnusedPorts error
	// Newest is the latest date on which the feed added or saw an entry, zero if it states none.
	Newest time.Time
	// Ending is how a text file ends. A download that ends otherwise than the last one may be cut.
	Ending Ending
	// ErrorPage says that the file looks like a server's error message, nil if it does not. That is a reason
	// to refuse a download. A file that somebody maintains may have the same words.
	ErrorPage error
	// IsKnown says that the file has a format that the maker of a program or of a feed defines.
	IsKnown bool
	// Mentions has the times beside the entries, unless the format is known. Only [Read] and [ReadHosts] fill it.
	Mentions map[netip.Prefix]Mention

	// Only [ReadReports] fills the rest.

	// Reports has one for each row about a single address, in the file's order, repeats included.
	Reports []Report
	// BadRows counts the rows that give no Report.
	BadRows int
	// RowFaults has one warning for each reason why rows give no report.
	RowFaults []error
	// IsAboutBots says that a row accuses, or that the file has only the header of a report about bots.
	IsAboutBots bool
}

// Ending is the end of a file.
type Ending uint8

// The endings, the most complete one last.
const (
	MidLine Ending = iota // the last line has no line break
	WholeLine
	Footer // a comment follows the entries, or the format shows a cut by itself
)

// ReadFile reads the feed at path as [Read] does.
func ReadFile(path string, now time.Time) (Feed, error) { return readFile(path, &parser{now: now}) }

// ReadNetworks reads a list of networks that accuses nobody, such as that of a CDN. Unlike
// [ReadFile] it takes the addresses in all fields of an unknown structure.
func ReadNetworks(path string, now time.Time) (Feed, error) {
	return readFile(path, &parser{now: now, allFields: true})
}

func readFile(path string, p *parser) (Feed, error) {
	f, err := os.Open(path)
	if err != nil {
		return Feed{}, err
	}
	defer f.Close()
	return p.read(f, path)
}

// Read reads a feed, packed or not. It refuses a file that has as many bad lines as good ones.
// Errors and warnings begin with name:line.
func Read(in io.Reader, name string, now time.Time) (Feed, error) {
	return hostsParser(now).read(in, name)
}

func (p *parser) read(in io.Reader, name string) (Feed, error) {
	p.namedType = abuse.NamedType(filepath.Base(name))
	text, err := textfile.Open(in)
	if err != nil {
		return Feed{}, fmt.Errorf("%s:1: %w", name, err)
	}
	peeked, _ := text.Peek(1 << 16)
	begin := string(peeked)
	if isJSON(peeked) {
		p.ending = Footer
		err = p.json(textfile.Limit(text, maxFile))
	} else {
		err = p.lines(textfile.Limit(text, maxFile))
	}
	if err == nil {
		err = p.finish()
	}
	if err != nil {
		return Feed{}, fmt.Errorf("%s:%d: %w", name, max(p.line, 1), err)
	}
	var errorPage error
	if p.known == 0 && isErrorPage(begin, len(p.sure.entries)) {
		errorPage = fmt.Errorf("%s:1: %w", name, errErrorPage)
	}
	if p.known > 0 {
		p.mentions = nil
	}
	return Feed{
		Entries: p.sure.entries, Revoked: p.revoked, Newest: p.newest, Ending: p.ending, ErrorPage: errorPage,
		IsKnown:     p.known > 0,
		Mentions:    p.mentions,
		Skipped:     append(p.sure.warnings(name), p.uncertainties(name)...),
		UnusedPorts: p.unusedPorts.warning(name, errUnusedPort),
	}, nil
}

var errUnusedPort = errors.New("a possible port is not used, so all ports match: write ADDRESS:PORT, or name the column port")

// uncertainties returns the warnings about entries that may be misread.
func (p *parser) uncertainties(name string) (all []error) {
	const remedy = "keep only the column with the bots or C2 servers, for example with cut or jq"
	if p.allFields {
		return nil
	}
	if p.known == 0 && p.fields.clash != "" {
		outcome := "the first one is used"
		if slices.ContainsFunc(p.sure.entries, func(e Entry) bool { return e.Doubt == wire.UncertainColumn }) {
			outcome = "uncertain entries give only hints"
		}
		all = append(all, fmt.Errorf("%s:%d: %s: %s; %s", name, p.fields.clashLine, p.fields.clash, outcome, remedy))
	}
	all = append(all,
		p.severalAddresses.warning(name, errors.New("several addresses in a line: uncertain entries give only hints; "+remedy)),
		p.afterText.warning(name, errors.New("JSON or a rule after other text: its first address gives only hints; remove the text")),
		p.inText.warning(name, errors.New("no column of addresses: the first address of each line gives only hints; "+remedy)),
		p.unreadableDates.warning(name, errors.New("a date that cannot be read, so the entry may never become outdated: want YYYY-MM-DD")),
		p.severalLists.warning(name, errors.New("several address lists, so all entries give only hints: export only one list")))
	return slices.DeleteFunc(all, func(err error) bool { return err == nil })
}

// doubtScattered doubts the entries of records that have their address in different fields, unless
// the field's name tells that it is the listed host.
func (p *parser) doubtScattered() {
	if !p.fields.scattered || p.allFields {
		return
	}
	for i, e := range p.guessed.entries {
		if !e.named {
			doubt(p.guessed.entries[i:i+1], wire.UncertainColumn)
		}
	}
}

// parser reads one feed.
type parser struct {
	now       time.Time
	allFields bool   // see [ReadNetworks]
	namedType string // of Shadowserver's report, as the file's name states it
	line      int    // at hand; after an error, the one that it is about
	newest    time.Time
	ending    Ending

	// Lines that give entries and deserve a warning.
	severalAddresses, severalLists, afterText, inText, unusedPorts, unreadableDates lineSet

	sure       list // from lines, and from records of a known structure
	guessed    list // from other records; they count in a feed without known ones
	lastResort list // the first address of each line, for a text file that gives no other entry
	known      int  // records of a known structure
	comments   int  // lines
	fields     addressFields
	stix       indicators
	revoked    []Entry
	mentions   map[netip.Prefix]Mention // nil if they are not wanted
}

// revoke notes addresses that the feed takes back.
func (p *parser) revoke(entries []Entry) {
	if len(p.revoked) < MaxEntries {
		p.revoked = append(p.revoked, entries...)
	}
}

// full returns an error once the feed has too many entries.
func (p *parser) full() error {
	if max(len(p.sure.entries)+len(p.guessed.entries), p.stix.size()) > MaxEntries {
		return fmt.Errorf("more than %d addresses and networks", MaxEntries)
	}
	return nil
}

// finish settles what only the whole feed tells, and returns why it is refused.
func (p *parser) finish() error {
	p.settleIndicators()
	if p.known > 0 {
		p.sure.skips[outside] = p.guessed.taken
	} else {
		p.doubtScattered()
		p.sure.merge(&p.guessed)
	}
	if p.severalLists.count > 0 && !p.allFields {
		doubt(p.sure.entries, wire.UncertainColumn)
	}
	if p.sure.taken.count+p.known+p.sure.withdrawn() == 0 && p.lastResort.taken.count > 0 {
		p.inText = p.lastResort.taken
		p.sure.merge(&p.lastResort)
		p.sure.skips[several] = lineSet{}
		p.sure.skips[badMask] = lineSet{}
	}
	good := p.sure.taken.count
	bad, line, why := p.sure.faults()
	other := p.sure.skips[noAddress].count + p.sure.skips[hostName].count
	switch {
	case bad > 0 && bad >= good+p.sure.withdrawn():
		p.line = line
		return why
	case good == 0 && p.known == 0 && (p.comments == 0 || other > 0): // an empty list says so in a comment
		return errEmpty
	}
	return p.full()
}
