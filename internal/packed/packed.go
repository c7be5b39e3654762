// Package packed stores long lists of small records in JSON, at a third of their size as objects.
package packed

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
)

// Rows is a list whose JSON is one string: the fields of each element in their order, little-endian, in base64.
// T must have a fixed size and only exported fields. Its layout is a stored format.
type Rows[T any] []T

// MarshalJSON implements [json.Marshaler].
func (rows Rows[T]) MarshalJSON() ([]byte, error) {
	b, err := binary.Append([]byte{}, binary.LittleEndian, []T(rows))
	if err != nil {
		return nil, err
	}
	return json.Marshal(b)
}

// UnmarshalJSON reads what MarshalJSON writes.
func (rows *Rows[T]) UnmarshalJSON(text []byte) error {
	var b []byte
	if err := json.Unmarshal(text, &b); err != nil {
		return err
	}
	size := binary.Size(new(T))
	if len(b)%size != 0 {
		return fmt.Errorf("%d bytes: want rows of %d", len(b), size)
	}
	*rows = make(Rows[T], len(b)/size)
	_, err := binary.Decode(b, binary.LittleEndian, []T(*rows))
	return err
}
