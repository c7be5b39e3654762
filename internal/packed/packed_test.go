package packed

import (
	"encoding/json"
	"slices"
	"testing"
)

type row struct {
	Port  uint16
	IsSet bool
}

func TestRows(t *testing.T) {
	want := Rows[row]{{443, true}, {23, false}}
	text, err := json.Marshal(want)
	if err != nil || string(text) != `"uwEBFwAA"` {
		t.Fatalf("got %s, %v, want the bytes bb 01 01 17 00 00", text, err)
	}
	var got Rows[row]
	if err := json.Unmarshal(text, &got); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
	for _, damaged := range []string{`"uwEBFw=="`, `"?"`, `7`} {
		if json.Unmarshal([]byte(damaged), &got) == nil {
			t.Errorf("%s was read", damaged)
		}
	}
}
