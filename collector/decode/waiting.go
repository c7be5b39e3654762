package decode

import (
	"slices"

	"github.com/flowhound/flowhound/collector/template"
)

// waitingSets are the data sets of a session that came before their template,
// oldest first. Without them, what arrives until the template is repeated is
// lost: minutes, on most routers.
type waitingSets struct {
	sets  []*waitingSet
	bytes int
	limit int
	total *int // bytes of all sessions
}

type waitingSet struct {
	key    template.Key
	port   uint16 // of its sender
	header        // of its message
	body   []byte // its capacity is slack bytes longer
}

// setOverhead is what a waiting set counts for besides its body, in bytes. That
// is more than it takes, and so bounds the number of small sets.
const setOverhead = 256

func (w *waitingSet) size() int { return setOverhead + cap(w.body) }

// wait keeps a data set whose template is not known, or counts it as lost if
// that cannot be. In a session over TCP the template would have come before.
func (m *message) wait(id uint16, body []byte) {
	m.expireWaiting()
	q, need := &m.session.waiting, setOverhead+len(body)+slack
	if m.session.id != 0 || need > q.limit {
		m.exporter.drop(NoTemplate, 1)
		return
	}
	// Once the room is used up, the oldest set gives its memory to the new one.
	var w *waitingSet
	for q.bytes+need > q.limit {
		w = q.sets[0]
		m.session.dropWaiting(1)
	}
	if w == nil || w.size() < need {
		w = &waitingSet{body: make([]byte, 0, len(body)+slack)}
	}
	if *q.total+w.size() > max(MaxHeldBytes, q.limit) {
		m.exporter.drop(NoTemplate, 1)
		return
	}
	w.key = template.Key{Domain: m.domainID, ID: id, Version: m.version}
	w.port, w.header = m.port, m.header
	w.body = append(w.body[:0], body...)
	q.sets = append(q.sets, w)
	q.grow(w.size())
	m.stats.HeldSets++
	m.exporter.Waited++
}

// expireWaiting drops the sets that have waited for too long.
func (m *message) expireWaiting() {
	sets, n := m.session.waiting.sets, 0
	for n < len(sets) && m.receivedMS-sets[n].receivedMS > m.cfg.HoldMS {
		n++
	}
	m.session.dropWaiting(n)
}

// dropWaiting drops the n oldest sets and counts them as lost.
func (s *session) dropWaiting(n int) {
	q := &s.waiting
	for _, w := range q.sets[:n] {
		q.grow(-w.size())
	}
	q.sets = slices.Delete(q.sets, 0, n)
	s.exporter.total.HeldSets -= uint64(n)
	s.exporter.drop(NoTemplate, n)
}

// decodeWaiting decodes the data sets that waited for t.
func (m *message) decodeWaiting(t *template.Template) {
	m.expireWaiting()
	for _, w := range m.take(t.Key) {
		m.stats.HeldSets--
		// Its records have the times of their own message, and do not count
		// for the sequence number of this one.
		now, carried := m.header, m.carried
		m.header = w.header
		m.dataSet(t, w.body)
		m.header, m.carried = now, carried
	}
}

// take removes the sets that wait for a template of the message at hand, and returns
// them. Where several exporters share the domain, those of others go on waiting.
func (m *message) take(key template.Key) (taken []*waitingSet) {
	q, shared := &m.session.waiting, m.domain.sequence.More() > 0
	q.sets = slices.DeleteFunc(q.sets, func(w *waitingSet) bool {
		its := w.key == key && (!shared || w.port == m.port)
		if its {
			taken = append(taken, w)
			q.grow(-w.size())
		}
		return its
	})
	return taken
}

func (q *waitingSets) grow(bytes int) {
	q.bytes += bytes
	*q.total += bytes
}
