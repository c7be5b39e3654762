package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/pseudonym"
)

// addAuditFlag gives cmd the flag that names the audit file.
func addAuditFlag(cmd *cobra.Command, key *string) func() string {
	audit := cmd.Flags().String("audit", "", "the audit `file` (default: audit.jsonl beside the key file)")
	return func() string { return cmp.Or(*audit, filepath.Join(filepath.Dir(*key), "audit.jsonl")) }
}

func verifyAudit(cmd *cobra.Command, path string, output cli.Format) error {
	chain, err := pseudonym.VerifyAudit(path)
	if err != nil {
		return fmt.Errorf("audit file %s: %w", path, err)
	}
	if output == cli.JSON {
		return cli.PrintJSON(cmd.OutOrStdout(), chain)
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: %d lines, chain whole, head %s\n", path, chain.Lines, chain.Head)
	return err
}

// disclosure is what the audit file tells of somebody who was told a host's address.
type disclosure struct {
	Time   time.Time `json:"time"`
	User   string    `json:"user"`
	Case   string    `json:"case"`
	Reason string    `json:"reason"`
}

// String tells it in one line.
func (d disclosure) String() string {
	return fmt.Sprintf("revealed %s to %s for case %s: %s", cli.Minute(d.Time), d.User, d.Case, d.Reason)
}

// disclosures returns who was told the addresses of hosts, by their pseudonyms, the first
// one first. The error says that lines may be missing.
func disclosures(path string) (told map[string][]disclosure, err error) {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil // nobody was told any yet
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	told = map[string][]disclosure{}
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		var line struct {
			disclosure
			Pseudonym, Outcome string
		}
		if json.Unmarshal(lines.Bytes(), &line) == nil && line.Outcome == "revealed" {
			told[line.Pseudonym] = append(told[line.Pseudonym], line.disclosure)
		}
	}
	if _, err := pseudonym.VerifyAudit(path); err != nil {
		return told, fmt.Errorf("audit file %s: %w", path, err)
	}
	return told, lines.Err()
}
