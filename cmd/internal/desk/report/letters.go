package report

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
)

// keepLetters gives each incident the text of its newest notice. A notice that no output has got yet will go
// out with the present texts, so its letter follows a change of these.
func (s *Service) keepLetters(st *state, keys *keyring, texts *advice.Texts) {
	packer := advice.Packer{Wording: texts.Wording()}
	wording := packer.Wording.ID()
	for _, q := range slices.Backward(st.Queue) {
		in := st.incidentOf(&q.Event)
		if in == nil || !s.isUnsentNotice(q) {
			continue
		}
		isSuperseded := in.Letter.Seq > q.Seq
		isKept := in.Letter.Seq == q.Seq && in.Letter.Wording == wording
		if isSuperseded || isKept {
			continue
		}
		packed, err := keys.packLetter(q, texts, &packer)
		if err != nil { // the notice matters more than its copy
			in.Letter = notice.Letter{Seq: q.Seq}
			if s.news.Due(err.Error()) {
				s.deps.Logger.Warn("cannot keep the text of a notice", "err", err)
			}
			continue
		}
		in.Letter = notice.Letter{Seq: q.Seq, Wording: wording, Sealed: keys.sealBytes(packed)}
	}
	st.keepWordings(packer.Wording)
}

func (k *keyring) packLetter(q queued, texts *advice.Texts, packer *advice.Packer) ([]byte, error) {
	events, err := k.reveal([]queued{q})
	if err != nil {
		return nil, err
	}
	return packer.Pack(events[0].Advice(texts))
}

// isUnsentNotice reports whether some output will get an event's text for the subscriber, and none has it yet.
func (s *Service) isUnsentNotice(q queued) (isDue bool) {
	if !q.Type.Accuses() {
		return false
	}
	for _, c := range s.couriers {
		out := s.cfg.Outputs[c.name]
		_, isTaken := out.Take(q.Event)
		getsText := isTaken && q.isFor(c.name) && out.HasAdvice()
		if !getsText {
			continue
		}
		if c.cursor.Load() >= q.Seq {
			return false
		}
		isDue = true
	}
	return isDue
}

// incidentOf returns that of an event, nil if it is forgotten or another has followed it.
func (st *state) incidentOf(e *notice.Event) *notice.Incident {
	c := st.Customers[e.Pseudonym]
	if c == nil {
		return nil
	}
	for _, in := range c.Incidents {
		if in.Last != nil && in.Last.Incident == e.Incident {
			return in
		}
	}
	return nil
}

// keepWordings leaves the state with those that its letters need.
func (st *state) keepWordings(present advice.Wording) {
	known := map[string]advice.Wording{present.ID(): present}
	maps.Copy(known, st.Wordings)
	needed := map[string]advice.Wording{}
	for _, c := range st.Customers {
		for _, in := range c.Incidents {
			if id := in.Letter.Wording; known[id] != nil {
				needed[id] = known[id]
			}
		}
	}
	st.Wordings = needed
}

// resealLetter moves the letter of an incident to the newest generation, or drops it if its own is erased.
func (k *keyring) resealLetter(in *notice.Incident) {
	if in.Letter.Data == nil || in.Letter.Generation == k.Newest() {
		return
	}
	packed, err := k.openBytes(in.Letter.Sealed)
	if err != nil {
		in.Letter = notice.Letter{}
		return
	}
	in.Letter.Sealed = k.sealBytes(packed)
}
