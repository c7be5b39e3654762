package abuse

import (
	"bufio"
	"bytes"
	"slices"
	"time"
)

// document collects the rows of one text: a file, a member of an archive, or an attachment.
type document struct {
	*reader
	place    string // in the file, for messages; "" if it is the whole file
	named    string // see [NamedType]
	isPacked bool   // in an archive or a mail, which would show a cut
	line     int    // at hand
	err      error  // why it cannot be read

	rows    []pendingRow
	faults  [faults]lineCount
	remarks remarks

	hasStructure  bool // it has a header or an object that names a host, or is an empty array
	isUnderstood  bool // some row has a claim about a bot, or a known type
	isAboutBots   bool
	hasUnreadTime bool // a row would accuse, but its time is in a field that was not read
	hasWeakClaim  bool // see [Event]
	looseLines    int  // that have an address, and are no row

	// These tell a report from an operator's own list.
	isReport     bool
	hasInnocents bool // a row says that its host is no bot
	hasTimes     bool
	isLog        bool // a row has a time of day, and more than a list has

	// These are of the operator's own file.
	vouched        []int  // the places of the rows that accuse only on the operator's word
	isMoreThanList bool   // a row has fields that are not among the listNames
	guessedHost    string // the name of the column of the hosts, unless it is one of the hostNames
	hasRivalHosts  bool   // another column may have them too
	hasOtherEnds   bool   // a row has only the address of a target or a server

	newestUnzoned Row // of those whose zone the file does not state
}

// pendingRow is a row whose time and port the rest of its document may change.
type pendingRow struct {
	Row
	form       timeForm
	isUTC      bool // see [Event]
	isBarePort bool
}

// read reads a text in the format that its beginning shows.
func (d *document) read(in *bufio.Reader) error {
	if d.IsVouched {
		defer d.settleVouched()
	}
	begin, _ := in.Peek(peekSize)
	if comments := commentsBeforeJSON(begin); len(comments) > 0 {
		d.noteComments(string(comments))
		_, _ = in.Discard(len(comments)) // they were peeked
		begin, _ = in.Peek(peekSize)
	}
	start := bytes.TrimSpace(begin)
	isWhole := len(begin) < peekSize
	switch {
	case len(start) == 0 && isWhole:
		return ErrEmpty
	case bytes.IndexByte(begin[:min(len(begin), 1024)], 0) >= 0, bytes.HasPrefix(start, []byte("%PDF")):
		return errNoText
	case isJSON(start) && isJSONLines(start):
		return d.jsonLines(in)
	case isJSON(start):
		return d.json(in, start[0] == '[')
	}
	if isWhole && bytes.Contains(bytes.ToLower(begin), []byte("reported-from:")) && d.xarfText(string(start)) {
		return nil
	}
	return d.table(in)
}

// xarfText reads a text if it is X-ARF 0.2, and reports whether it is.
func (d *document) xarfText(text string) bool {
	reports := xarfReports(text)
	for i, r := range reports {
		d.line = i + 1
		d.isReport = true
		d.hasStructure = true
		d.add(xarfText.Event(r, ""), nil) // its User-Agent is the reporter's program
	}
	return reports != nil
}

// formatAmongAll is [FormatOf] with the formats that only an inbox reads.
func formatAmongAll(r Record) *Format {
	switch known := FormatOf(r); {
	case known != nil:
		return known
	case crowdSecBans.matches(r):
		return &crowdSecBans
	case certTables.matches(r):
		return &certTables
	}
	return nil
}

// record reads a row.
func (d *document) record(format *Format, r Record) {
	if d.IsVouched && format == &certTables {
		d.ownRecord(r)
		return
	}
	d.add(d.eventOf(format, r), r)
}

// eventOf returns what a row states, and notes what it tells of its file.
func (d *document) eventOf(format *Format, r Record) Event {
	d.hasStructure = true
	e := format.Event(r, d.named)
	isFirst := len(d.rows) == 0
	d.noteZoneCells(r, isFirst)
	if format == &certTables || format == &crowdSecBans {
		e.hasUnreadTime = e.hasUnreadTime || isFirst && r.hasRivalTime(&e)
		d.noteKind(&e, r)
	} else {
		d.isReport = true
	}
	d.disown(&e, r)
	return e
}

// add takes an event. r has its details, and may be nil.
func (d *document) add(e Event, r Record) {
	d.isUnderstood = d.isUnderstood || e.Claim >= Infected || e.Type != "" && meaningOf(e.Type, "") != unknownWords
	d.hasTimes = d.hasTimes || e.Time != ""
	if e.hasUnknownType {
		d.fault(unknownType)
		return
	}
	row, why := d.rowOf(&e)
	if isAboutSite := why == noHost && e.Claim != Unstated && !e.Accuses(); isAboutSite {
		row.Type = d.types.of(e.Type)
	} else if why != 0 {
		d.fault(why)
		return
	}
	if row.Accuses {
		row.Details = d.detailsOf(r)
		d.isAboutBots = true
		d.hasUnreadTime = d.hasUnreadTime || e.hasUnreadTime
		d.hasWeakClaim = d.hasWeakClaim || e.isWeak
	}
	if len(d.rows) == cap(d.rows) { // append would copy a large report dozens of times
		d.rows = slices.Grow(d.rows, len(d.rows))
	}
	d.rows = append(d.rows, row)
	d.rowCount++
}

// rowOf reads the texts of an event.
func (d *document) rowOf(e *Event) (pendingRow, fault) {
	host, ok := hostOf(e.Address)
	if !ok {
		return pendingRow{}, noHost
	}
	row := pendingRow{isUTC: e.isUTC, isBarePort: e.isBarePort, Row: Row{
		Addr: host.Addr(), Proto: protocolOf(e.Protocol), Port: portOf(e.Port), DstPort: portOf(e.DstPort),
		Family: d.families.of(e.Family), Reporter: d.families.of(e.Reporter), Type: ListType,
		Accuses: e.Accuses(), IsAttack: !e.SaysInfected(), Margin: e.margin,
	}}
	if e.Type != "" {
		row.Type = d.types.of(e.Type)
	}
	if host.Port() != 0 {
		row.Port = host.Port()
		row.isBarePort = false
	}
	if row.Port == 0 && isStated(e.Port) && !e.isBarePort {
		return pendingRow{}, unreadablePort
	}
	if e.Time == "" {
		return row, 0
	}
	at, form := parseTime(e.Time)
	if form == wallClock && e.Zone != "" {
		at, form = inZone(at, ZoneNamed(e.Zone))
	}
	if !row.setTime(at, form) {
		return pendingRow{}, unreadableTime
	}
	return row, 0
}

// setTime reports whether a row can have a time.
func (r *pendingRow) setTime(at time.Time, form timeForm) bool {
	const latest = 1<<32 - 1
	r.Time = uint32(min(at.Unix(), latest))
	r.IsDate = form == dateOnly
	r.form = form
	return form != noTime && at.Unix() > 0
}

// noteEmptyTable notes a header without rows: a report that had nothing to report.
func (d *document) noteEmptyTable(h header) {
	if d.looseLines > 0 {
		return
	}
	d.hasStructure = true
	e := h.format.Event(h.names, d.named)
	namesFamily := e.Claim == Unstated && h.names.has(familyNames...)
	d.isAboutBots = d.isAboutBots || e.Claim >= Infected || namesFamily
}
