package admin

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
)

func TestExplainCredential(t *testing.T) {
	for path, want := range map[string]bool{"/run/credentials/flowhound-report.service/smtp": true, "/etc/flowhound/smtp.password": false} {
		missing := &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
		err := explainCredential(fmt.Errorf("password_file: %w", missing))
		if strings.Contains(err.Error(), "--secret-file") != want {
			t.Errorf("%s: got %q, want the hint: %v", path, err, want)
		}
	}
}
