package kafka

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLargeCertificates(t *testing.T) {
	large := filepath.Join(t.TempDir(), "large")
	if err := os.WriteFile(large, make([]byte, 1<<20+1), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, files := range []TLS{{CA: large}, {Certificate: large, Key: large}} {
		if _, err := files.load(); err == nil || !strings.Contains(err.Error(), "larger than the limit of 1 MiB") {
			t.Errorf("%+v: got %v, want the limit", files, err)
		}
	}
}
