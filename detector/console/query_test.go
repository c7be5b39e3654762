package console

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
)

// The address alone says which cases are listed and in which order: no script has a part in
// it.
func TestQuery(t *testing.T) {
	server := "p1.1." + strings.Repeat("s", 26)
	list := someCases(6)
	all := list.Cases
	for i := range all {
		all[i].Ports, all[i].Level, all[i].Hosts, all[i].Seeds = []api.CasePort{{Port: 6881, Proto: 17, Share: .01}}, finding.Likely, 100+i, 0
	}
	all[1].Kind, all[1].Centre, all[1].Says = "star", server, "1,234 hosts call one server on TCP 8443 every 5 minutes"
	all[2].Level = finding.Harmless
	all[3].State, all[3].Verdict = cases.Botnet, &api.CaseVerdict{Is: cases.Botnet, By: "anna", Note: "ticket 2026-117"}
	all[4].State, all[4].Life = string(cases.Gone), cases.Gone
	all[5].Number, all[5].Seeds, all[5].Ports = 84, 2, []api.CasePort{{Port: 23, Proto: 6, Share: .9}}
	list.Open = 4
	url := serve(t, map[string]any{"status": well, "cases": list})
	row := regexp.MustCompile(`id="case-(\d+)"`)
	f := func(query string, want ...int) {
		t.Helper()
		answer, err := http.Get(url + "/cases?" + query)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		page, _ := io.ReadAll(answer.Body)
		got := []int{}
		for _, m := range row.FindAllSubmatch(page, -1) {
			n := 0
			_, _ = fmt.Sscan(string(m[1]), &n)
			got = append(got, n)
		}
		if !slices.Equal(got, append([]int{}, want...)) {
			t.Errorf("%q lists %v, want %v", query, got, want)
		}
	}
	f("", 1, 2, 84)
	f("search=2", 2) // no part of 84, of 1,234 or of a longer port
	f("search=case+84", 84)
	f("search=8443", 2)
	f("search=tcp+23", 84)
	f("search=6881") // hardly any link uses it
	f("search="+server, 2)
	f("search=TICKET+anna", 4)
	f("search=<script>")
	f("level=probably+harmless", 3)
	f("kind=star", 2)
	f("state=closed", 4, 5)
	f("state=gone", 5)
	f("state=open&sort=hosts", 84, 3, 2, 1)
	f("sort=bots", 84, 1, 2)
	f("sort=case&state=open", 1, 2, 3, 84)
	f("from=2", 84)
	f("from=99")
	f("from=-1&sort=nothing&more=1", 1, 2, 84)
}
