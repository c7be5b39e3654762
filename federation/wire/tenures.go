package wire

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// MaxQuestions is the largest number of questions in a Close, and of tenures in a Tenures message,
// which then stays below the log's message limit.
const MaxQuestions = 1 << 15

// Question asks the collectors which subscriber held a host's address at some time.
type Question struct {
	Host Name   `json:"host"`
	At   uint32 `json:"at"` // Unix seconds
	// Proto and Port decide if several customers share the address. Port is 0 if it is not known.
	Proto uint8  `json:"proto,omitempty"`
	Port  uint16 `json:"port,omitempty"`
}

// Questions are packed in JSON: each Close repeats them.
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

// Tenure answers a question: one subscriber alone held the address from one time to another.
type Tenure struct {
	Question
	Subscriber Host `json:"subscriber"`
	// From and Until are Unix seconds, both included. The subscriber may have held the address for longer.
	From  uint32 `json:"from"`
	Until uint32 `json:"until"`
	// Shared says that the subscriber held only the question's port.
	Shared bool `json:"shared,omitempty"`
	// Private says that the routers of another collector may have given out the address too.
	Private bool `json:"private,omitempty"`
}

// Has reports whether a time, in Unix seconds, lies in the tenure.
func (t Tenure) Has(at uint32) bool { return t.From <= at && at <= t.Until }

// Answers reports whether the tenure answers a question, which need not be its own.
func (t Tenure) Answers(q Question) bool {
	hasPort := !t.Shared || t.Proto == q.Proto && t.Port == q.Port
	return t.Host == q.Host && t.Has(q.At) && hasPort
}

// Tenures replaces the answers of one collector. It has those to the questions of the newest Close.
type Tenures struct {
	Collector string   `json:"-"` // in the key
	Held      []Tenure `json:"held,omitempty"`
}

// Message implements Control.
func (t Tenures) Message() Message { return encode(TenuresKey(t.Collector), t) }

func (t Tenures) valid() bool {
	isWrong := func(x Tenure) bool { return !x.Has(x.At) || x.Subscriber.Host.Pseudonym == x.Host.Pseudonym }
	return len(t.Held) <= MaxQuestions && CheckName(t.Collector) == nil && !slices.ContainsFunc(t.Held, isWrong)
}
