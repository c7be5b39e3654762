package wire

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/packed"
)

const (
	// MaxQuestions is the largest number of questions in a Close.
	MaxQuestions = 1 << 15
	// MaxTenures is the largest number of answers that stay below the log's message limit.
	MaxTenures = 20_000
)

// Question asks the collectors whose a flow of a host is.
type Question struct {
	Host Name `json:"host"`
	// Source is the address that the flow came from, or else Host. It is zero in a question of release 0.6.0.
	Source Name   `json:"source,omitzero"`
	At     uint32 `json:"at"` // Unix seconds
	// Proto and Port decide if several customers share the address. Port is 0 if it is not known.
	Proto uint8  `json:"proto,omitempty"`
	Port  uint16 `json:"port,omitempty"`
}

// Questions are packed in JSON, without their sources: each Close repeats them.
type Questions []Question

// questionBytes is the size of a packed question: pseudonym generation:u8 at:u32 proto:u8 port:u16.
const questionBytes = len(flow.Pseudonym{}) + 8

// MarshalJSON packs the questions.
func (qs Questions) MarshalJSON() ([]byte, error) {
	b := make([]byte, 0, len(qs)*questionBytes)
	for _, q := range qs {
		b = append(b, q.Host.Pseudonym[:]...)
		b = append(b, byte(q.Host.Generation))
		b = binary.LittleEndian.AppendUint32(b, q.At)
		b = append(b, q.Proto)
		b = binary.LittleEndian.AppendUint16(b, q.Port)
	}
	return json.Marshal(b)
}

// UnmarshalJSON reads what MarshalJSON writes.
func (qs *Questions) UnmarshalJSON(text []byte) error {
	var b []byte
	if err := json.Unmarshal(text, &b); err != nil {
		return err
	}
	if len(b)%questionBytes != 0 {
		return fmt.Errorf("questions of %d bytes: want rows of %d", len(b), questionBytes)
	}
	*qs = nil
	for row := range slices.Chunk(b, questionBytes) {
		var q Question
		row = row[copy(q.Host.Pseudonym[:], row):]
		q.Host.Generation = flow.Generation(row[0])
		q.At = binary.LittleEndian.Uint32(row[1:])
		q.Proto = row[5]
		q.Port = binary.LittleEndian.Uint16(row[6:])
		*qs = append(*qs, q)
	}
	return nil
}

// closeMessage is a Close as it is written. Release 0.6.0 reads no longer rows of questions, and skips Sources.
type closeMessage struct {
	Close
	Sources packed.Rows[Name] `json:"sources,omitempty"`
	// MoreConfirmed are those beyond [MaxConfirmed], for which release 0.7.0 would refuse the message.
	MoreConfirmed packed.Rows[confirmedRow] `json:"more_confirmed,omitempty"`
}

type confirmedRow struct {
	Host       flow.Host
	Generation flow.Generation
	Port       uint16
}

func newCloseMessage(c Close) closeMessage {
	m := closeMessage{Close: c}
	m.Confirmed = c.Confirmed[:min(len(c.Confirmed), MaxConfirmed)]
	for _, s := range c.Confirmed[len(m.Confirmed):] {
		m.MoreConfirmed = append(m.MoreConfirmed, confirmedRow{s.Host, s.Generation, s.Port})
	}
	for _, q := range c.Questions {
		if q.Source != (Name{}) { // all have one, or none
			m.Sources = append(m.Sources, q.Source)
		}
	}
	return m
}

func (m *closeMessage) valid() bool {
	return m.Close.valid() && len(m.Sources) <= len(m.Questions) && len(m.Confirmed)+len(m.MoreConfirmed) <= MaxServers
}

func readClose(m Message) (Control, error) {
	var c closeMessage
	if _, err := read(m, &c, c.valid); err != nil {
		return nil, err
	}
	for i, source := range c.Sources {
		c.Questions[i].Source = source
	}
	for _, s := range c.MoreConfirmed {
		c.Confirmed = append(c.Confirmed, Seed{Host: s.Host, Generation: s.Generation, Port: s.Port})
	}
	return c.Close, nil
}

// Tenure answers a question. Without one, a flow is its host's.
type Tenure struct {
	Question
	// Subscriber is the host for which the flow counts. Below [flow.Awaited] that is its address, and so it is if
	// no holder is known.
	Subscriber Host       `json:"subscriber"`
	Proof      flow.Proof `json:"proof,omitempty"`
	// Presumed is the subscriber who fits, if the proof is overdue.
	Presumed Host `json:"presumed,omitzero"`
	// OfSubscriber says that the question's host is a subscriber.
	OfSubscriber bool `json:"of_subscriber,omitempty"`
	// From is when the lease began, and Until how long later flows have the same answer: Unix seconds, both included.
	From  uint32 `json:"from"`
	Until uint32 `json:"until"`
	// Shared says that the subscriber held only the question's port.
	Shared bool `json:"shared,omitempty"`
	// Private says that the routers of another collector may have given out the address too.
	Private bool `json:"private,omitempty"`
}

// Has reports whether a time, in Unix seconds, lies in the tenure.
func (t Tenure) Has(at uint32) bool { return t.From <= at && at <= t.Until }

// Answers reports whether the tenure answers a question: its own, or one about a later flow.
func (t Tenure) Answers(q Question) bool {
	hasSource := t.Source == q.Source || t.Source == Name{}
	hasPort := !t.Shared || t.Proto == q.Proto && t.Port == q.Port
	return t.Host == q.Host && hasSource && hasPort && t.At <= q.At && q.At <= t.Until
}

// IsOwn reports whether the answer leaves the flow with its host.
func (t Tenure) IsOwn() bool { return t.Subscriber.Host.Pseudonym == t.Host.Pseudonym }

// Tenures replaces the answers of one collector. It has those to the questions of the newest Close.
type Tenures struct {
	Collector string   `json:"-"` // in the key
	Held      []Tenure `json:"held,omitempty"`
}

// Message implements Control.
func (t Tenures) Message() Message { return encode(TenuresKey(t.Collector), t) }

func (t Tenures) valid() bool {
	isWrong := func(x Tenure) bool { return !x.Has(x.At) }
	return len(t.Held) <= MaxQuestions && CheckName(t.Collector) == nil && !slices.ContainsFunc(t.Held, isWrong)
}
