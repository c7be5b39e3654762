package login

import (
	"encoding/json"
	"maps"
	"testing"

	"golang.org/x/crypto/bcrypt"
)

// Release 0.7.0 knows no stored role. It must not admit such a login, nor drop the role when it writes the file.
func TestRoleSurvivesDowngrade(t *testing.T) {
	const password = "correct horse"
	anna, err := New(password, true)
	if err != nil {
		t.Fatal(err)
	}
	copyJSON := func(from, to any) {
		text, _ := json.Marshal(from)
		if err := json.Unmarshal(text, to); err != nil {
			t.Fatal(err)
		}
	}
	table := Table{"anna": anna, "sam": {Hash: anna.Hash, Role: SupportRole}}
	var released map[string]struct {
		Hash   string `json:"hash"`
		Reveal bool   `json:"reveal"`
	}
	copyJSON(table, &released)
	for name, want := range map[string]bool{"anna": true, "sam": false} {
		if got := bcrypt.CompareHashAndPassword([]byte(released[name].Hash), []byte(password)) == nil; got != want {
			t.Errorf("0.7.0 admits %s: got %t, want %t", name, got, want)
		}
	}
	var upgraded Table
	copyJSON(released, &upgraded)
	if !maps.Equal(upgraded, table) {
		t.Errorf("got %v, want %v", upgraded, table)
	}
}
