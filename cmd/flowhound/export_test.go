package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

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
	for _, l := range readRows[exportedLink](a.t, dir, "links") {
		line, err := json.Marshal(l)
		if err != nil {
			a.t.Fatal(err)
		}
		links.Write(append(line, '\n'))
	}
	for _, h := range readRows[exportedHost](a.t, dir, "hosts") {
		fmt.Fprintf(&hosts, `{"pseudonym":"%s","client_rank":%g,"server_rank":%g,"score":%g}`+"\n", h.Pseudonym, h.ClientRank, h.ServerRank, h.Score)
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
	cases := readRows[exportedCase](a.t, dir, "cases")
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

// A stream that is not whole leaves the file of the last export as it was.
func TestExportIsWhole(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "links.parquet")
	if err := os.WriteFile(path, []byte("old"), 0o600); err != nil {
		t.Fatal(err)
	}
	const line = `{"from":"a","to":"b","port":53}` + "\n"
	f := func(answer string, length int, want string) {
		t.Helper()
		c := newClient(serve(t, answer, length), "")
		err := export(t.Output(), dir, "links", lines[exportedLink](t.Context(), c, "/api/v1/links"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("answer %q: got %v, want an error with %q", answer, err, want)
		}
		if b, err := os.ReadFile(path); err != nil || string(b) != "old" {
			t.Errorf("answer %q: the file is now %q, %v", answer, b, err)
		}
	}
	f(line+`{"missing":["box2"]}`+"\n", 0, "detector box2")
	f(line+line, 1, "unexpected EOF")
	f(line+`{"from":`, 8, "unexpected EOF")
	f("nonsense\n", 0, "invalid character")
}

// serve answers every request, as if so many bytes more were to come.
func serve(t *testing.T, answer string, more int) (address string) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", strconv.Itoa(len(answer)+more))
		_, _ = io.WriteString(w, answer)
	}))
	t.Cleanup(s.Close)
	return s.URL
}
