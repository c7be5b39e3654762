package query

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/exporters"
)

func TestCoverageColumn(t *testing.T) {
	f := func(format cli.Format, want string, known ...exporters.Status) {
		t.Helper()
		answer, err := json.Marshal(known)
		if err != nil {
			t.Fatal(err)
		}
		var all []heardExporter
		if err := json.Unmarshal(answer, &all); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		if err := withCoverage(listExporters(all), all).Print(&out, format); err != nil {
			t.Fatal(err)
		}
		if !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("got\n%swant %q", out.String(), want)
		}
	}
	bng := exporters.Status{Name: "bng", SubscriberCoverage: new(0.625), Advice: "Look.", Notes: []string{"A note."}}
	core := exporters.Status{Name: "core"}
	f(cli.Table, `(?s)SEEN +COVERAGE +PROBLEM\nbng [^\n]* 62 % +Look\.\ncore [^%]*A note`, bng, core)
	f(cli.CSV, `seen,problem,coverage\r\nbng,.*,Look\.,0.625\r\ncore,.*,,\r\n$`, bng, core)
	f(cli.Table, `SEEN +PROBLEM\n`, core)
	f(cli.Table, `\nFORKS counts signs that two senders`, core)
	f(cli.CSV, `seen,problem\r\n`, core)
}
