package abuse

import (
	"cmp"
	"errors"
	"slices"

	"github.com/flowhound/flowhound/collector/internal/email"
)

// Each message of a mailbox is judged by itself, so that a bad one costs no other.

// ErrOrdinary occurs for a file that has only mail without any report.
var ErrOrdinary = errors.New("ordinary mail, without a table or an attached report: its headers and its prose accuse nobody")

var (
	errDisputed = errors.New("a table in a reply or in a forwarded text, which may dispute it: if it is true, save the table as a file")
	errGarbled  = errors.New("times without a zone, in a mail with text that cannot be decoded and may state it: add the zone, and save the report as a file")
	errStruck   = errors.New("a table in a mail with text that is struck out: save the rows that still hold as a file")
	errReturned = errors.New("a report in a bounce or an automatic reply, whose sender does not vouch for it: if it is true, save it as a file")
	errSpam     = errors.New("a report that the spam filter has marked: if it is genuine, save it as a file, and let its reporter pass the filter")
)

// doubtOf returns why no report in a mail counts, nil if one does.
func doubtOf(mail *email.Message) error {
	switch {
	case mail.IsSpam():
		return errSpam
	case mail.IsBounce(), mail.IsAutoReply():
		return errReturned
	}
	return nil
}

// reportOfMessage returns what one message of a mailbox states.
func (r *reader) reportOfMessage(m *message) Report {
	if m.isDiscarded {
		return Report{Discarded: 1}
	}
	hasAttachedReport := slices.ContainsFunc(m.texts, func(t text) bool { return !t.isInline && t.problem() == nil })
	var texts []text
	for _, t := range m.texts {
		// A mail has pictures, signatures, logs and excerpts beside its report.
		isEnclosure := t.isInline && !t.isAboutBots || t.isOpaque()
		switch {
		case isEnclosure && hasAttachedReport && t.problem() != nil:
			continue
		case t.isOpaque() && !t.namesAddresses():
			continue
		case t.isOpaque():
			t.err = errLooseRows
		case t.isInline && t.isDisputed && t.isAboutBots:
			t.err = errDisputed
		case t.isInline && m.isStruck && t.isAboutBots:
			t.err = errStruck
		case m.isGarbled && t.needsZone():
			t.err = errGarbled
		}
		texts = append(texts, t)
	}
	report := r.reportOf(texts)
	switch {
	case m.doubt != nil && report.IsAboutBots:
		return Report{Problem: (&document{place: m.place}).locate(m.doubt)}
	case m.doubt != nil, len(texts) == 0:
		return Report{Ordinary: 1}
	}
	return report
}

// isOpaque reports whether a text is intact, but neither a table nor JSON that names a host.
func (t text) isOpaque() bool {
	isIntact := t.err == nil || errors.Is(t.err, errNoText) || errors.Is(t.err, ErrEmpty)
	return isIntact && !t.hasStructure
}

// namesAddresses reports whether a text may be a report in a format that is not known.
func (t text) namesAddresses() bool {
	belowTitle := t.remarks.lines[min(1, len(t.remarks.lines)):]
	return t.looseLines > 0 || slices.ContainsFunc(belowTitle, func(x remark) bool { return hasAddress(x.text) })
}

// needsZone reports whether a row has a time whose zone only the words around it can tell.
func (t text) needsZone() bool {
	return slices.ContainsFunc(t.rows, func(row pendingRow) bool { return row.form == wallClock && !row.isUTC })
}

// Join returns the report of a mailbox that has some messages.
func Join(messages []Report) Report {
	all := Report{Messages: messages, IsMail: true, IsKnown: true}
	for _, m := range messages {
		all.Rows = append(all.Rows, m.Rows...)
		all.Warnings = append(all.Warnings, m.Warnings...)
		all.Problem = cmp.Or(all.Problem, m.Problem)
		all.Invalid += m.Invalid
		all.Ordinary += m.Ordinary
		all.Discarded += m.Discarded
		all.IsAboutBots = all.IsAboutBots || m.IsAboutBots
	}
	if all.Ordinary+all.Discarded == len(messages) {
		all.Problem = ErrOrdinary
	}
	return all
}
