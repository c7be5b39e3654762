package query

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
)

func TestRanges(t *testing.T) {
	f := func(text string, numbers ...uint32) {
		t.Helper()
		if got := ranges(numbers); got != text {
			t.Errorf("%v: got %q, want %q", numbers, got, text)
		}
		if got, err := ParseRanges(strings.Fields(text)); err != nil || !slices.Equal(got, numbers) {
			t.Errorf("%q: got %v, %v, want %v", text, got, err, numbers)
		}
	}
	f("")
	f("3", 3)
	f("3-4 6 8-11", 3, 4, 6, 8, 9, 10, 11)
	for _, bad := range []string{"0", "x", "", "-3", "3-", "5-3", "1-99999", "4294967296", "3-4-5", "1-4294967295"} {
		if got, err := ParseRanges([]string{bad}); err == nil {
			t.Errorf("%q: got %v, want an error", bad, got)
		}
	}
}

// What is probably harmless is one line for people, and whole for programs.
func TestListCases(t *testing.T) {
	list := api.Cases{Open: 4, Total: 5, Folded: api.Folded{Cases: []uint32{2, 3, 5}, Hosts: 1234, Looks: []finding.Looks{finding.Sharing}}}
	add := func(number uint32, state string, level finding.Level) {
		var c api.ListedCase
		c.Number, c.State, c.Level, c.Says = number, state, level, "they do something"
		c.Signs = []finding.Sign{{For: true, Text: fmt.Sprint("odd about ", number)}, {Text: fmt.Sprint("usual about ", number)}}
		list.Cases = append(list.Cases, c)
	}
	add(7, cases.Open, finding.Likely)
	for _, n := range list.Folded.Cases {
		add(n, cases.Open, finding.Harmless)
	}
	add(1, cases.Harmless, finding.Harmless)
	var people, programs bytes.Buffer
	if err := ListCases(&list).Print(&people, cli.Table); err != nil {
		t.Fatal(err)
	}
	if err := ListCases(&list).Print(&programs, cli.CSV); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"they do something\n      + odd about 7\n      - usual about 7\n   1  probably harmless",
		"they do something\n\n  flowhound case 7 ", // a case that is judged has no signs
		"3 cases with 1,234 hosts are probably harmless: file sharing\n  for example, case 2: usual about 2\n  flowhound judge 2-3 5 harmless --reason file-sharing",
	} {
		if text := people.String(); strings.Count(text, "they do something") != 2 || !strings.Contains(text, want) {
			t.Errorf("people see\n%s\nwant %q in it", text, want)
		}
	}
	list.Folded.Looks = append(list.Folded.Looks, finding.Ordinary)
	if text := ListCases(&list).Short.Outro; strings.Contains(text, "file-sharing") {
		t.Errorf("ordinary use is to be judged as file sharing:\n%s", text)
	}
	if text := programs.String(); strings.Count(text, "they do something") != 5 || !strings.HasPrefix(text, "case,state,kind,hosts,seeds,gain,life,since,seen,level,says,centre,last_active,customers,outside_hosts\r\n") {
		t.Errorf("programs see\n%s", text)
	}
}

// One verdict is for several cases. Where one of them is refused, the others are judged all
// the same, and the error says which.
func TestJudgeSeveral(t *testing.T) {
	judged := ""
	mux := http.NewServeMux()
	mux.HandleFunc("POST /api/v1/cases/{number}/verdict", func(w http.ResponseWriter, r *http.Request) {
		number := r.PathValue("number")
		if number == "4" {
			w.WriteHeader(http.StatusBadRequest)
			_, _ = w.Write([]byte(`{"error": "case 4 is gone"}`))
			return
		}
		judged += number + " "
		_, _ = w.Write([]byte(`{"number": ` + number + `, "state": "harmless"}`))
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	var out, said strings.Builder
	judge := NewJudgeCommand()
	judge.SilenceUsage = true
	code := cli.Run(t.Context(), judge, []string{"3-5", "7", "harmless", "--reason", "file-sharing", "--server", server.URL}, nil, &out, &said)
	if code == 0 || judged != "3 5 7 " || !strings.Contains(said.String(), "case 4 is gone") || strings.Count(out.String(), "harmless") != 3 {
		t.Errorf("status %d, judged %q, said %q and %q", code, judged, out.String(), said.String())
	}
}
