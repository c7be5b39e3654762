package cli

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"
	"time"
)

var listing = Listing{
	Intro:   "two hosts:\n",
	Columns: []string{"host", "flows", "rate", "known", "seen"},
	Rows: [][]any{
		{"a, \"b\"", 7, 1234.56, true, time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)},
		{"×", 1000, -0.01, false, nil},
	},
	Outro: "that is all\n",
}

func TestListingForPeople(t *testing.T) {
	const want = `two hosts:
HOST    FLOWS  RATE  KNOWN  SEEN (UTC)
a, "b"      7  1235  yes    2026-01-02 03:04
×        1000   0.0  -      -
that is all
`
	var b strings.Builder
	if err := listing.Print(&b, Table); err != nil || b.String() != want {
		t.Errorf("got %v\n%swant\n%s", err, b.String(), want)
	}
	b.Reset()
	if err := (Listing{Columns: []string{"host"}, Outro: "\nnone\n"}).Print(&b, Table); err != nil || b.String() != "none\n" {
		t.Errorf("without rows: got %v, %q", err, b.String())
	}
}

// RFC 4180: lines end with CRLF, the first one names the columns, fields with commas
// or quotes are quoted.
func TestListingAsCSV(t *testing.T) {
	var b strings.Builder
	if err := listing.Print(&b, CSV); err != nil {
		t.Fatal(err)
	}
	rows, err := csv.NewReader(strings.NewReader(b.String())).ReadAll()
	want := [][]string{listing.Columns, {`a, "b"`, "7", "1234.56", "true", "2026-01-02T03:04:05Z"}, {"×", "1000", "-0.01", "false", ""}}
	if err != nil || !slices.EqualFunc(rows, want, slices.Equal) || strings.Count(b.String(), "\r\n") != 3 {
		t.Errorf("got %v, %q, want %q", err, b.String(), want)
	}
}
