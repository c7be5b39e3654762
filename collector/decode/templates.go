package decode

import (
	"errors"

	"github.com/flowhound/flowhound/collector/template"
)

// templateSet learns the templates of a template set, or of an options template
// set, and decodes the data sets that waited for them.
func (m *message) templateSet(body []byte, options bool) {
	for len(body) > 0 {
		rec, rest, err := template.Next(body, m.version, options)
		if body = rest; err == nil && len(rec.Bytes) == 0 {
			return // padding
		}
		switch {
		case err == nil && options:
			m.stats.OptionsTemplates++
		case err == nil:
			m.stats.Templates++
		}
		switch {
		case err != nil:
		case !m.domain.Repeats(rec):
			err = m.learn(rec)
		case len(m.session.waiting.sets) > 0: // since a restart of the exporter
			m.decodeWaiting(m.domain.Lookup(rec.ID))
		}
		if errors.Is(err, template.ErrWithdrawal) && m.session.id != 0 {
			err = m.withdraw(rec)
		}
		if err != nil {
			m.exporter.drop(reasonOf(err), 1)
		}
	}
}

// learn keeps a template that is new or has changed. A datagram teaches no more
// than MaxNewTemplates and MaxNewFields: the others are learnt when they are
// repeated. A session never repeats them, and its messages' length is bound
// enough.
func (m *message) learn(rec template.Record) error {
	if m.session.id == 0 && (m.newTemplates == MaxNewTemplates || m.newFields+rec.Fields > MaxNewFields) {
		return template.ErrLimit
	}
	m.newTemplates++
	m.newFields += rec.Fields
	t, err := template.Parse(template.Key{Domain: m.domainID, ID: rec.ID, Version: m.version}, rec)
	if err != nil {
		return err
	}
	changed, evicted := m.domain.Learn(t)
	if changed {
		m.stats.TemplateChanges++
		m.exporter.TemplateChanges++
	}
	if evicted {
		m.stats.TemplateEvicted++
	}
	m.boundTemplates()
	m.decodeWaiting(t)
	return nil
}

// settleTemplates decides at the end of a message for whom the templates hold
// that differ from the known ones.
func (m *message) settleTemplates() {
	if changed, contested := m.domain.Settle(); changed+contested > 0 {
		m.stats.TemplateChanges += changed
		m.exporter.TemplateChanges += changed
		m.stats.TemplateContests += contested
		m.exporter.TemplateContests += contested
	}
}

// withdraw removes templates that a session withdraws. Over UDP withdrawals are
// not allowed (RFC 7011 §8.4).
func (m *message) withdraw(rec template.Record) error {
	n, known := m.domain.Withdraw(rec)
	m.stats.Withdrawn += n
	if !known {
		return template.ErrWithdrawal
	}
	return nil
}

func reasonOf(err error) Reason {
	switch {
	case errors.Is(err, template.ErrWithdrawal):
		return TemplateWithdrawn
	case errors.Is(err, template.ErrEmpty):
		return TemplateEmpty
	case errors.Is(err, template.ErrLimit):
		return TemplateLimit
	}
	return TemplateMalformed
}
