package abuse

import (
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/internal/email"
	"github.com/flowhound/flowhound/federation/wire"
)

// What FlowHound wrote is no evidence. Back in the inbox, a notice would confirm itself, and outlive its retraction.
// The marks below are those that all releases have written.

var (
	ownSubject = regexp.MustCompile(`\[FlowHound\s+[0-9a-f]{12}\]`)
	ownText    = regexp.MustCompile(`FlowHound[\s>]+watches[\s>]+the[\s>]+network`)
)

// isOwnMail reports whether a mail is a notice, or answers or quotes one.
func isOwnMail(mail *email.Message) bool {
	quotesNotice := func(p email.Part) bool { return p.IsText && ownText.Match(p.Content) }
	return mail.Has("X-FlowHound-Incident") || ownSubject.MatchString(mail.Subject) || slices.ContainsFunc(mail.Parts, quotesNotice)
}

// outsideSender returns the domain of a mail's author, "" unless the mail is news from another organisation.
func outsideSender(mail *email.Message) string {
	from, to := mail.Domains("From"), mail.Domains("To")
	if len(from) != 1 || len(to) == 0 || mail.IsReply() || mail.IsForward() {
		return ""
	}
	if slices.ContainsFunc(to, func(domain string) bool { return isWithin(domain, from[0]) || isWithin(from[0], domain) }) {
		return ""
	}
	return from[0]
}

// isWithin reports whether a domain is another one, or below it.
func isWithin(domain, other string) bool { return strings.HasSuffix("."+domain, "."+other) }

// disown keeps an event from accusing if its record is one of FlowHound's notices.
func (d *document) disown(e *Event, r Record) {
	if !r.isOwnEvent() && !r.isOwnXARF(d.sender) {
		return
	}
	*e = Event{Claim: Harmless, Type: wire.OwnNotice}
	d.isReport = true
	d.isUnderstood = true
}

// isOwnEvent recognises the formats flowhound, intelmq and ecs.
func (r Record) isOwnEvent() bool {
	isNative := r.has("pseudonym") && r.has("incident")
	return isNative || r.get("feedname") == "FlowHound" || r.has("extrapseudonym", "flowhoundpseudonym")
}

// isOwnXARF recognises the format xarf, which names no program. The FlowHound of another network writes the same,
// so it is a report if its reporter has mailed it to us.
func (r Record) isOwnXARF(sender string) bool {
	evidence := r.get("compromiseevidence")
	if evidence == "" {
		return false
	}
	description, at := strings.TrimSuffix(r.get("description"), "…"), r.get("timestamp")
	repeatsEvidence := description != "" && strings.HasPrefix(evidence, description)
	repeatsTime := r.get("firstseen") == at && r.get("lastseen") == at
	isFromReporter := sender != "" && isWithin(sender, strings.ToLower(r.get("reporterdomain")))
	return repeatsEvidence && repeatsTime && !isFromReporter
}
