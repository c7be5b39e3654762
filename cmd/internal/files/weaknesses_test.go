package files

import (
	"slices"
	"strings"
	"testing"
)

func TestMissingCounters(t *testing.T) {
	f := func(name, columns, values, want string) {
		t.Run(name, func(t *testing.T) {
			content := "timestamp,src_ip,dst_ip,src_port,dst_port,protocol," + columns + "\n1767225600,10.0.0.1,203.0.113.5,40000,53,17," + values + "\n"
			paths := []string{writeFile(t, "a.csv", content), writeFile(t, "b.csv", content)}
			got, _, warned := detectJSON(t, paths...)
			if want == "" {
				if len(got.Weaknesses) > 0 || warned != "" {
					t.Errorf("got %+v and %q, want no warning", got.Weaknesses, warned)
				}
				return
			}
			if len(got.Weaknesses) != 1 || got.Weaknesses[0].Problem != want || !slices.Equal(got.Weaknesses[0].Files, paths) {
				t.Errorf("got %+v, want %q once, for both files", got.Weaknesses, want)
			}
			if table := said(t, content, "detect", "FILE"); !strings.HasPrefix(table, "warning: ") || !strings.Contains(table, "\n  fix:  Export both") {
				t.Errorf("got %s, want the warning first", table)
			}
			page := said(t, content, "detect", "FILE", "--output", "html")
			if _, body, _ := strings.Cut(page, "<main>"); !strings.Contains(body, want) {
				t.Errorf("the page lacks %q", want)
			}
		})
	}
	f("none missing", "pkt,byt", "1,70", "")
	f("unknown names", "frames,size", "1,70", "flows have no packet and byte counts")
	f("empty", "packets,bytes", ",", "flows have no packet and byte counts")
	f("no packets", "bytes", "70", "flows have no packet counts")
	f("no bytes", "packets", "1", "flows have no byte counts")
}
