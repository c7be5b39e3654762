package files

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

// Two hosts scan all day from 2:00 on. One of them is reported at noon, as is a host that only browses.
func TestDetectPrintsTheScoreboard(t *testing.T) {
	if testing.Short() {
		t.Skip("reads a day of flows three times")
	}
	var flows strings.Builder
	flows.WriteString(flowHeader)
	for minute := range 24 * 60 {
		flows.WriteString(call(60*minute, "198.19.1.3", "23.0.0.1", 30000+minute, 443))
		for n := 0; minute >= 120 && n < 4; n++ {
			fmt.Fprintf(&flows, "%d,198.19.1.%d,45.%d.%d.%d,%d,23,6,1,40,2\n", midnight+60*minute, 1+n%2, minute%251, minute%241, 1+n, 40000+minute)
		}
	}
	noon := time.Unix(midnight+12*hour, 0).UTC().Format(time.DateTime)
	report := writeFile(t, "cert.csv", fmt.Sprintf("ip,timestamp,malware\n198.19.1.1,%s,mirai\n198.19.1.3,%[1]s,qsnatch\n203.0.113.1,%[1]s,mirai\n", noon))
	arguments := []string{"detect", writeFile(t, "flows.csv", flows.String()), "--customers", customers}
	run := func(flags ...string) string {
		t.Helper()
		var out, said strings.Builder
		if cli.Run(t.Context(), newRoot(), append(arguments, flags...), nil, &out, &said) != 0 {
			t.Fatal(said.String())
		}
		return out.String()
	}

	var found struct {
		Scoreboard detectedScoreboard
		Infected   []listedHost
	}
	if err := json.Unmarshal([]byte(run("--reports", filepath.Dir(report), "--output", "json")), &found); err != nil {
		t.Fatal(err)
	}
	all := found.Scoreboard.Rows[0]
	if all.ReportedOnly != 1 || all.FoundOnly != 1 || all.Both != 1 || *all.HoursEarlier < 8.5 || *all.HoursEarlier > 10 || len(found.Infected) != 3 {
		t.Errorf("got %+v, %s hours earlier and %d infected; want one host in each column, 9 hours and 3", all, all.SayHoursEarlier(), len(found.Infected))
	}
	if found.Scoreboard.Warning == "" {
		t.Error("got no warning that it counts addresses")
	}

	lines := writeFile(t, "lines.csv", "198.19.1.1,anna\n198.19.1.3,carl\n")
	text := run("--reports", report, "--subscribers", lines)
	_, board, _ := strings.Cut(text, "cert: 3 rows in 1 file: 2 named, 1 not a customer\n")
	if got := strings.Join(strings.Fields(board), " "); !strings.Contains(got, "7 all 1 1 1") || !strings.Contains(got, "7 qsnatch 1 0 0 -") || strings.Contains(got, "--subscribers") {
		t.Errorf("got %s, want the rows and the scoreboard", text)
	}
	if strings.Contains(board, "198.19") || strings.Contains(board, "anna") || !strings.Contains(text, "(carl)") {
		t.Errorf("got %s, want carl on the infected list, and nobody in the scoreboard", text)
	}
	if text := run(); strings.Contains(text, "REPORTED_ONLY") {
		t.Errorf("without reports got %s", text)
	}
}
