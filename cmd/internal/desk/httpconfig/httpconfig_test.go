package httpconfig

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestErrorsQuoteNoPassword(t *testing.T) {
	path := filepath.Join(t.TempDir(), "http.yml")
	for text, want := range map[string]string{
		"\nbasic_auth: {username: a, password:hunter2}": "line 2: invalid YAML",
		"authorization: hunter2":                        "line 1: invalid YAML",
		"bearer_token: *hunter2":                        "invalid YAML",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := NewClient(path)
		if got := fmt.Sprint(err); !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%q: got %s, want %s without the password", text, got, want)
		}
	}
}
