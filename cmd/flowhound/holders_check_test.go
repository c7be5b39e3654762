package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Rows that cannot be used keep no appliance from starting, so both checks only warn of them.
func TestCheckListsSkippedRows(t *testing.T) {
	dir := t.TempDir()
	config, table := filepath.Join(dir, "flowhound.yaml"), filepath.Join(dir, "lines.csv")
	for path, content := range map[string]string{
		config: fmt.Sprintf("state_dir: %q\ncollector: {subscribers: {lines: %q}}\n", dir, table),
		table:  "name,ip,contract end\nbakery,198.51.100.8,\ndoe,198.51.100.20,2020-06-30\n",
	} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range [][]string{{"check", config}, {"check", "--reload", config}} {
		if status, said := invoke(t, args...); status != 0 || !strings.Contains(said, "column 3 has dates that have passed") {
			t.Errorf("%s: got %d %.300q", args, status, said)
		}
	}
}
