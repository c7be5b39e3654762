package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/detector/api"
)

// checkExport compares the exported files with the API, line by line.
func (a *appliance) checkExport(ask func(args ...string) string) {
	a.t.Helper()
	var settled []byte // some flows come a flush later than the links that they belong to
	a.await("flows that stay the same", hangTimeout, func() bool {
		before := settled
		a.awaitRanked()
		settled = a.get("/api/v1/links")
		return bytes.Equal(settled, before)
	})
	dir := filepath.Join(a.t.TempDir(), "window")
	if out := ask("export", dir); strings.Count(out, "\n") != 3 {
		a.t.Errorf("export: want a line for each file, got\n%s", out)
	}
	var links, hosts strings.Builder
	for _, l := range readRows[query.ExportedLink](a.t, dir, "links") {
		line, err := json.Marshal(l)
		if err != nil {
			a.t.Fatal(err)
		}
		links.Write(append(line, '\n'))
	}
	for _, h := range readRows[query.ExportedHost](a.t, dir, "hosts") {
		fmt.Fprintf(&hosts, `{"pseudonym":"%s","client_rank":%g,"server_rank":%g,"gain":%g,"score":%g,"bot_score":%d}`+"\n", h.Pseudonym, h.ClientRank, h.ServerRank, h.Gain, h.Score, h.BotScore)
	}
	for path, got := range map[string]string{"/api/v1/links": links.String(), "/api/v1/scores": hosts.String()} {
		if want := string(a.get(path)); got != want || want == "" {
			a.t.Errorf("exported\n%.300s\nwant what %s has\n%.300s", got, path, want)
		}
	}
	var want api.CaseDetails
	if err := json.Unmarshal(a.get("/api/v1/cases/1?top=1000000"), &want); err != nil {
		a.t.Fatal(err)
	}
	cases := readRows[query.ExportedCase](a.t, dir, "cases")
	same := func(a string, b api.CaseMember) bool { return a == b.Pseudonym }
	if len(cases) != 1 || cases[0].Number != 1 || !cases[0].Since.Equal(want.Since) || !slices.EqualFunc(cases[0].Members, want.Members, same) {
		a.t.Errorf("exported cases %+v, want only %+v", cases, want)
	}
}

func readRows[T any](t *testing.T, dir, name string) []T {
	t.Helper()
	rows, err := parquet.ReadFile[T](filepath.Join(dir, name+".parquet"))
	if err != nil {
		t.Fatal(err)
	}
	return rows
}
