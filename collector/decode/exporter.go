package decode

import (
	"slices"

	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/decode/sequence"
	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/collector/template/lru"
)

// exporter is what the decoder keeps for one exporter address.
type exporter struct {
	Exporter
	rule     SamplingRule
	sessions []*session // the first one is UDP
	total    *Stats     // of all exporters

	initMS     int64 // Unix ms of its start, as it told last in any domain (IPFIX), 0 for never
	activeMS   int64 // its active timeout, 0 if not told
	translates bool  // it told what a NAT did to flows
	answers    bool  // it tells answers in the counters OUT_BYTES and OUT_PKTS

	relayed clock.Clock // of the records that another collector has decoded
}

// session is a transport session (RFC 7011 §2): templates and sequence numbers
// mean nothing outside of it. Over UDP all that comes from one address is one
// session, since ports change when an exporter restarts.
type session struct {
	id         uint64 // 0 for UDP
	exporter   *exporter
	templates  *template.Cache
	domains    *lru.Map[domainKey, *domain]
	lastDomain *domain // of the previous message
	streams    int     // of sequence numbers, besides the first of each domain
	waiting    waitingSets
}

// domainKey names what has a sequence of its own: an engine of v5, a source id
// of v9, an observation domain of IPFIX, an agent and sub-agent of sFlow.
type domainKey struct {
	version uint8
	id      uint32
	agent   uint64 // sFlow only
}

// domain is what the decoder keeps for one observation domain.
type domain struct {
	template.Domain
	key      domainKey
	sequence sequence.Streams
	initMS   int64 // Unix ms of the exporter's start (IPFIX), 0 if not told
	clock    clock.Clock
}

func (d *Decoder) newSession(e *exporter, id uint64) *session {
	return &session{
		id: id, exporter: e,
		templates: template.NewCache(&d.templateBytes, id == 0),
		domains:   lru.New[domainKey, *domain](MaxDomains),
		waiting:   waitingSets{limit: d.cfg.HoldBytes, total: &d.waitingBytes},
	}
}

// domain returns an observation domain of the session, a new one if need be.
func (s *session) domain(key domainKey) *domain {
	if s.lastDomain == nil || s.lastDomain.key != key {
		s.lastDomain = s.findDomain(key)
	}
	return s.lastDomain
}

func (s *session) findDomain(key domainKey) *domain {
	d, ok := s.domains.Get(key)
	if !ok {
		d = &domain{Domain: s.templates.Domain(key.version, key.id), key: key}
		if _, old, evicted := s.domains.Put(key, d); evicted {
			old.Forget()
			s.streams -= old.sequence.More()
		}
		s.exporter.speaks(key.version)
	}
	return d
}

// speaks notes the version of an export protocol.
func (e *exporter) speaks(version uint8) {
	if !slices.Contains(e.Versions, version) {
		e.Versions = append(e.Versions, version)
		slices.Sort(e.Versions)
	}
}

// drop counts a part of a datagram that was not used.
func (e *exporter) drop(why Reason, n int) {
	if n > 0 {
		e.total.Drops[why] += uint64(n)
		e.Dropped += uint64(n)
		e.Fault = why
	}
}

// view returns a copy for readers.
func (e *exporter) view() Exporter {
	v := e.Exporter
	v.Versions = slices.Clone(e.Versions)
	for _, s := range e.sessions {
		v.Held += uint64(len(s.waiting.sets))
		v.Templates += s.templates.Len()
	}
	return v
}
