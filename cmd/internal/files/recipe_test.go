package files

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/testdata/modbus"
	released "github.com/flowhound/flowhound/detector/finding/testdata/released"
)

func readText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The example of "Add a detection" in docs/design.md is the package that TestRecipe runs.
func TestRecipeDocument(t *testing.T) {
	const example = "detector/finding/testdata/modbus/modbus.go"
	block := "```go\n" + readText(t, "../../../"+example) + "```\n"
	if !strings.Contains(readText(t, "../../../docs/design.md"), block) {
		t.Errorf("docs/design.md does not show %s as it is", example)
	}
}

// modbusLines returns the flows of a host that polls a number of devices, one each second.
func modbusLines(host string, devices int) string {
	var b strings.Builder
	for i := range devices {
		at := 1767225600 + i
		device := fmt.Sprintf("151.%d.7.9", i)
		fmt.Fprintf(&b, "%d,%s,%s,%d,502,6,27,6,%d,192.0.2.1,1\n", at, host, device, 40000+i, 400+i)
		fmt.Fprintf(&b, "%d,%s,%s,502,%d,6,27,5,%d,192.0.2.1,9\n", at, device, host, 40000+i, 500+i)
	}
	return b.String()
}

// A rule needs only its entry in all.Rules to reach the infected list, the exemptions and the notices.
func TestRecipe(t *testing.T) {
	before := all.Rules
	t.Cleanup(func() { all.Rules = before })
	// A reader who follows the recipe has added the rule already.
	others := slices.DeleteFunc(slices.Clone(before), func(r finding.Rule) bool { return r.Name == modbus.Rule.Name })
	all.Rules = append(others, modbus.Rule)

	const bot = "10.0.0.1"
	flows := writeFile(t, "flows.csv", routerHeader+modbusLines(bot, 200)+modbusLines("10.0.0.2", 199))
	got, _, _ := detectJSON(t, flows, "--customers", "10.0.0.0/8")
	if infectedOf(got) != bot {
		t.Fatalf("got the infected list %+v, want %s", got.Infected, bot)
	}
	findings := got.Infected[0].Findings
	if f := findings[0]; f.Kind != "modbus" || f.Flow == nil || f.Flow.DstPort != 502 || f.Flow.Time.IsZero() {
		t.Fatalf("got %+v, want the finding modbus with an evidence flow to port 502", f)
	}

	t.Run("exemption", func(t *testing.T) {
		config := writeFile(t, "flowhound.yaml", "collector: {harmless: {exempt: {modbus: ["+bot+"]}}}\n")
		for _, option := range []string{"--config=" + config, "--exempt=modbus=" + bot} {
			got, _, _ := detectJSON(t, flows, "--customers", "10.0.0.0/8", option)
			if len(got.Infected) > 0 {
				t.Errorf("%s: got the infected list %+v, want it empty", option, got.Infected)
			}
		}
	})

	wantNotice := func(format, want string) {
		t.Run(format, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "notices.jsonl")
			out, err := output.New(output.Config{Format: format, File: path, Reporter: "Example ISP <abuse@isp.example>"})
			if err != nil {
				t.Fatal(err)
			}
			event := output.Event{Event: notice.Event{Type: notice.Infected, Findings: findings}, Host: netip.MustParsePrefix(bot + "/32")}
			if _, err := out.Send(t.Context(), []output.Event{event}); err != nil {
				t.Fatal(err)
			}
			if got := readText(t, path); !strings.Contains(got, want) {
				t.Errorf("got %s, want %s in it", got, want)
			}
		})
	}
	wantNotice("intelmq", `"classification.taxonomy":"information-gathering","classification.type":"scanner"`)
	wantNotice("xarf", `"category":"connection","type":"port_scan"`)
	wantNotice("ecs", `"rule":{"name":"modbus"}`)
}

// The example of release 0.5.0, which reads graph.Outbound, still compiles and finds the same.
func TestReleasedRecipe(t *testing.T) {
	before := all.Rules
	t.Cleanup(func() { all.Rules = before })
	flows := writeFile(t, "flows.csv", routerHeader+modbusLines("10.0.0.1", 200)+modbusLines("10.0.0.2", 199))
	with := func(rule finding.Rule) detected {
		all.Rules = []finding.Rule{rule}
		got, _, _ := detectJSON(t, flows, "--customers", "10.0.0.0/8")
		return got
	}
	got, want := with(released.Rule).Infected, with(modbus.Rule).Infected
	if len(got) != 1 || !reflect.DeepEqual(got, want) {
		t.Errorf("got the infected list %+v, want %+v", got, want)
	}
}
