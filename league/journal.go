package league

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

// Journal remembers the newest round of an operator, and leaves one line for each in the audit
// file. A round that died with its process has its line at the next start.
type Journal struct {
	Dir   string // of the league
	Audit string // the audit file, "" for none: a searcher reveals nobody
	User  string
}

// reportName is the name of the newest report within the directory of the league.
const reportName = "round.json"

// Last returns the newest report, nil before the first.
func (j Journal) Last() (*Report, error) {
	b, err := os.ReadFile(filepath.Join(j.Dir, reportName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	r := new(Report)
	if err == nil {
		err = json.Unmarshal(b, r)
	}
	if err != nil {
		return nil, fmt.Errorf("last round: %w", err)
	}
	return r, nil
}

// Ready returns an error unless a round can have its audit line. Without one nothing may be told.
func (j Journal) Ready() error {
	if err := j.Recover(); err != nil || j.Audit == "" {
		return err
	}
	return pseudonym.CheckAudit(j.Audit)
}

// Recover leaves the audit line of a round that has none: its process ended, or the audit file broke.
func (j Journal) Recover() error {
	last, err := j.Last()
	if err != nil || last == nil || !last.UnderWay {
		return err
	}
	last.Failed = "interrupted before its audit line was written"
	return j.End(*last)
}

// Begin takes note of what is about to be told.
func (j Journal) Begin(r Report) error {
	r.UnderWay = true
	return j.save(r)
}

// End takes note of how a round ended. If anything was told there is a line in the audit file when
// it returns.
func (j Journal) End(r Report) error {
	r.UnderWay = false
	if j.Audit != "" && r.Told.Names+len(r.Asked) > 0 {
		err := pseudonym.Note(j.Audit, pseudonym.Request{Time: r.Time, User: j.User, Case: "league", Reason: r.reason()}, r.outcome())
		if err != nil {
			return err
		}
	}
	return j.save(r)
}

func (j Journal) save(r Report) error {
	err := atomicfile.Write(filepath.Join(j.Dir, reportName), func(w io.Writer) error { return json.NewEncoder(w).Encode(r) })
	if err != nil {
		return fmt.Errorf("last round: %w", err)
	}
	return nil
}

func (r *Report) reason() string {
	if r.Searcher == "" { // the searcher's own
		return "a round with " + strings.Join(r.With, ", ")
	}
	return fmt.Sprintf("a round with %s, coordinated by %s", strings.Join(r.With, ", "), r.Searcher)
}

// String says in a line how the round went.
func (r *Report) String() string {
	switch {
	case len(r.With) == 0:
		return "no round: " + r.Failed
	case r.UnderWay:
		return r.reason() + ": started, not finished"
	case r.Searcher != "":
		return r.reason() + ": " + r.outcome()
	case r.Failed != "":
		return r.reason() + " failed: " + r.Failed + r.refusals()
	}
	return r.reason() + r.refusals()
}

// outcome says what was told and asked, for a data protection officer.
func (r *Report) outcome() string {
	text := finding.English.Sprintf("%d outside hosts got tokens, and partners saw only blinded values; %s received these tokens and %d links of %d customers, who are numbered for this round only",
		r.Told.Names, r.Searcher, r.Told.Links, r.Told.Customers)
	for _, partner := range slices.Sorted(maps.Keys(r.Asked)) {
		text += finding.English.Sprintf("; computed %d tokens for %s", r.Asked[partner], partner)
	}
	text += r.refusals()
	if r.Failed != "" {
		return "failed: " + r.Failed + "; shared before the failure, at most: " + text
	}
	if r.LeftOut > 0 {
		text += finding.English.Sprintf("; groups left out by the size limit: %d", r.LeftOut)
	}
	return text + finding.English.Sprintf("; own customers found in groups: %d, groups: %d", r.Customers, r.Groups)
}

// refusals returns the clause that counts refused messages, "" if there were none.
func (r *Report) refusals() string {
	if len(r.Refused) == 0 {
		return ""
	}
	var counts []string
	for _, reason := range slices.Sorted(maps.Keys(r.Refused)) {
		counts = append(counts, fmt.Sprintf("%d (%s)", r.Refused[reason], reason))
	}
	return "; refused messages: " + strings.Join(counts, ", ")
}
