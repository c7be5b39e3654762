package files

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// runRecipe runs the script of docs/manual/nat.md that mentions a file, and returns the path of its table.
func runRecipe(t *testing.T, input string, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, time.Time{}, time.Unix(midnight+6*hour, 0)); err != nil {
			t.Fatal(err)
		}
	}
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(readText(t, "../../../docs/manual/nat.md"), -1) {
		if !strings.Contains(block[1], input) {
			continue
		}
		script := exec.Command("sh", "-ec", block[1])
		script.Dir = dir
		if said, err := script.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, said)
		}
		return filepath.Join(dir, "lines.csv")
	}
	t.Fatalf("the manual has no script for %s", input)
	return ""
}

// reportedBehindNAT returns the subscribers that a report about a port of 198.19.9.1 names.
func reportedBehindNAT(t *testing.T, table string, port, at int) string {
	t.Helper()
	var flows, names string
	for i, name := range []string{"alice", "bob", "carol"} {
		inside := fmt.Sprint("100.64.0.", i+1)
		flows += call(600, inside, "203.0.113.80", 40000, 443)
		names += inside + "," + name + "\n"
	}
	report := fmt.Sprintf("timestamp,protocol,src_ip,src_port,infection\n%d,tcp,198.19.9.1,%d,mirai\n", midnight+at, port)
	got, _, _ := detectJSON(t, writeFile(t, "flows.csv", flowHeader+flows), "--customers", "100.64.0.0/10",
		"--subscribers", table, "--subscribers", writeFile(t, "names.csv", names), "--reports", writeFile(t, "sinkhole.csv", report))
	var listed []string
	for _, h := range got.Infected {
		listed = append(listed, h.Subscriber)
	}
	return strings.Join(listed, " ")
}

func TestRecipeForAFixedTable(t *testing.T) {
	table := runRecipe(t, "allocation.txt", map[string]string{"allocation.txt": "" +
		"Internal IP    External IP    Port range\n" +
		"-------------  -------------  ------------\n" +
		"100.64.0.1     198.19.9.1     1024-17023\n" +
		"100.64.0.2     198.19.9.1     17024-33023\n"})
	for port, want := range map[int]string{17023: "alice", 17024: "bob", 33024: ""} {
		if got := reportedBehindNAT(t, table, port, hour); got != want {
			t.Errorf("port %d: got %q, want %q", port, got, want)
		}
	}
	_, _, said := detectJSON(t, writeFile(t, "flows.csv", homeFlows), "--subscribers", table)
	if !strings.Contains(said, "nothing names these") {
		t.Errorf("without names: said %q", said)
	}
}

func TestRecipeForSyslog(t *testing.T) {
	logged := func(at int, event string, host, first int) string {
		stamp := time.Unix(int64(midnight+at), 0).In(time.FixedZone("", hour)).Format("2006-01-02T15:04:05.000000-07:00")
		verb := map[bool]string{false: "allocates", true: "releases"}[event == "RELEASE"]
		return fmt.Sprintf("%s cgn1 RT_NAT: RT_SRC_NAT_PBA_%s: Subscriber 100.64.0.%d used/maximum [1/8] blocks, %s port block [%d-%d] "+
			"from 198.19.9.1 in source pool homes lsys_id: 0\n", stamp, event, host, verb, first, first+127)
	}
	table := runRecipe(t, "nat.log", map[string]string{
		"nat.log.1": logged(0, "ALLOC", 1, 1024) + logged(0, "ALLOC", 1, 2048) + logged(hour, "INTERIM", 3, 4096),
		// The release of the block at 2048 is lost, and so is the allocation after it.
		"nat.log": logged(2*hour, "RELEASE", 1, 1024) + logged(3*hour, "ALLOC", 2, 1024) + logged(4*hour, "RELEASE", 2, 2048) +
			"2026-12-24T06:00:00+01:00 cgn1 sshd[7]: Accepted key from 192.0.2.7\n",
	})
	for _, c := range []struct {
		port, at int
		want     string
	}{
		{1100, hour, "alice"}, {1100, 2*hour + 1800, ""}, {1100, 5 * hour, "bob"}, {1100, 6*hour + 1800, ""},
		{2100, 3 * hour, ""}, {4100, 1800, ""}, {4100, 2 * hour, "carol"},
	} {
		if got := reportedBehindNAT(t, table, c.port, c.at); got != c.want {
			t.Errorf("port %d after %d s: got %q, want %q", c.port, c.at, got, c.want)
		}
	}
}

func TestTableLimitsItsRows(t *testing.T) {
	const c2 = "203.0.113.40"
	flows := writeFile(t, "flows.csv", flowHeader+call(600, "198.19.1.1", c2, 40000, 443)+call(600, "198.19.9.1", c2, 2100, 443))
	args := []string{flows, "--c2", writeFile(t, "c2.txt", homeC2), "--subscribers"}
	stamp := func(at int) string { return time.Unix(int64(midnight+at), 0).UTC().Format(time.RFC3339) }
	for table, want := range map[string]string{
		"login,ip,start,end\nyesterday,198.19.1.1," + stamp(-20*hour) + "," + stamp(-10*hour) + "\n": "198.19.1.1// 198.19.9.1//",
		"login,ip,start,end\ntoday,198.19.1.1," + stamp(-hour) + "," + stamp(hour) + "\n":            "198.19.1.1/today/ 198.19.9.1//",
		"name,ip,ports\nalice,198.19.9.1,1024-2047\nbob,198.19.9.1,2048-3071\n":                      "198.19.1.1// 198.19.9.1/bob/",
	} {
		if got, _, _ := detectJSON(t, append(args, writeFile(t, "table.csv", table))...); accountsOf(got) != want {
			t.Errorf("%q: got %q, want %q", table, accountsOf(got), want)
		}
	}
}

// A flow whose time has no zone may be from before or after a row.
func TestLocalTimesMeetNoRowNearby(t *testing.T) {
	flows := writeFile(t, "flows.csv", strings.ReplaceAll(flowHeader+call(0, "198.19.1.1", "203.0.113.40", 40000, 443), fmt.Sprint(midnight), "2026-12-24 00:00:00"))
	for times, want := range map[string]string{
		"2019-01-01T00:00Z,":                  "alice",
		"2019-01-01T00:00Z,2026-12-24T03:00Z": "",
		"2026-12-23T21:00Z,2030-01-01T00:00Z": "",
		"2026-12-22T00:00Z,2026-12-26T00:00Z": "", // a session
	} {
		table := writeFile(t, "table.csv", "name,ip,start,end\nalice,198.19.1.1,"+times+"\n")
		got, _, _ := detectJSON(t, flows, "--c2", writeFile(t, "c2.txt", homeC2), "--subscribers", table)
		if accountsOf(got) != "198.19.1.1/"+want+"/" {
			t.Errorf("%s: got %q, want %q", times, accountsOf(got), want)
		}
	}
}

// An event of IDEA lies somewhere in the last 20 minutes before its DetectTime.
func TestWindowNamesItsOnlyHolder(t *testing.T) {
	flows := writeFile(t, "flows.csv", flowHeader+call(600, "198.19.1.1", "203.0.113.80", 40000, 443))
	detail := writeFile(t, "detail", session("alice", "a", 0, hour, framed("198.19.1.1")))
	listed := func(detected string, args ...string) string {
		event := `{"Format": "IDEA0", "DetectTime": "2026-12-24T` + detected + `:00Z", "Category": ["Attempt.Login"],
			"Source": [{"IP4": ["198.19.1.1"], "Proto": ["tcp"]}], "Node": [{"AggrWin": "00:20:00"}]}`
		got, _, _ := detectJSON(t, append(args, flows, "--customers", customers, "--reports", writeFile(t, "event.json", event))...)
		return accountsOf(got)
	}
	if got := listed("00:50", "--subscribers", detail); !strings.Contains(got, "alice") {
		t.Errorf("within her session: got %q, want alice", got)
	}
	if got := listed("01:05", "--subscribers", detail); got != "" {
		t.Errorf("partly after her session: got %q, want nobody", got)
	}
}
