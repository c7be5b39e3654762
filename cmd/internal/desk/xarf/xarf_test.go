package xarf

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/netip"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

var sent = time.Date(2026, 12, 17, 11, 3, 21, 0, time.FixedZone("CET", 3600))

func incident(host string, findings ...Finding) Incident {
	return Incident{ID: NewID(), Reporter: Contact{"Example ISP", "abuse@isp.example", "isp.example"}, Host: netip.MustParsePrefix(host), Findings: findings}
}

func found(kind string, proto uint8, from, to uint16) Finding {
	return Finding{Kind: kind, Text: "did " + kind, Flow: &flow.Evidence{Time: sent, Proto: proto, SrcPort: from, DstPort: to}}
}

func encode(t *testing.T, in Incident) string {
	t.Helper()
	r, err := New(in)
	b, errJSON := json.Marshal(r)
	if err := errors.Join(err, errJSON); err != nil {
		t.Fatalf("%+v: %v", in, err)
	}
	return string(b)
}

func TestReports(t *testing.T) {
	f := func(in Incident, want ...string) {
		t.Helper()
		got := encode(t, in)
		for _, w := range append(want, `"timestamp":"2026-12-17T10:03:21Z"`, `"first_seen":"2026-12-17T10:03:21Z","last_seen":"2026-12-17T10:03:21Z"`) {
			if !strings.Contains(got, w) {
				t.Errorf("got %s, want %s", got, w)
			}
		}
	}
	const host = "192.0.2.1/32"
	f(incident(host, found("scan", 6, 51234, 23)),
		`"source_identifier":"192.0.2.1","source_port":51234,"category":"connection","type":"port_scan","protocol":"tcp","destination_port":23`)
	f(incident(host, found("brute-force", 6, 51234, 22)), `"type":"login_attack"`)
	f(incident(host, found("flood", 17, 51234, 80)), `"type":"ddos","protocol":"udp"`)
	f(incident(host, found("spam", 6, 51234, 25)), `"category":"messaging","type":"spam","protocol":"other","destination_port":25`)
	f(incident(host, found("c2", 6, 51234, 443)), `"type":"botnet"`, `"c2_protocol":"tcp"`, `"evidence_source":"flow_analysis"`)
	f(incident(host, found("listed", 6, 51234, 80)), `"type":"botnet"`, `"evidence_source":"threat_intelligence"`)
	f(incident(host, found("scan", 1, 0, 0)), `"192.0.2.1","category":"infrastructure","type":"botnet","protocol":"icmp"`)
	f(incident("2001:db8:1:2::/64", found("overlay", 17, 600, 700)), `"source_identifier":"2001:db8:1:2::/64"`, `"c2_protocol":"p2p"`)

	natted, listed := found("scan", 6, 2048, 23), Finding{Kind: "listed", Text: "is listed", Family: "mirai"}
	natted.Public = netip.MustParseAddr("198.51.100.7")
	f(incident("100.64.0.7/32", listed, natted), `"source_identifier":"198.51.100.7","source_port":2048`, `"port_scan"`, `"is listed; did scan"`, `"mirai"`)
	if _, err := New(incident(host, listed)); !errors.Is(err, ErrNoFlow) {
		t.Errorf("a feed's word alone: got %v, want %v", err, ErrNoFlow)
	}
}

// validate checks reports, one a line, against the schemas in a folder.
const validate = `
import json, pathlib, sys
import jsonschema, referencing
schemas = {p.name: json.loads(p.read_text()) for p in pathlib.Path(sys.argv[1]).rglob('*.json')}
registry = referencing.Registry().with_resources((s['$id'], referencing.Resource.from_contents(s)) for s in schemas.values())
for line in sys.stdin:
    r = json.loads(line)
    for name in 'xarf-v4-master.json', f"{r['category']}-{r['type'].replace('_', '-')}.json":
        validator = jsonschema.Draft202012Validator(schemas[name], registry=registry, format_checker=jsonschema.FormatChecker())
        for error in validator.iter_errors(r):
            print(name, error.message[:200], line[:600])
`

// Reports of all kinds are valid by the folder schemas/v4 of github.com/xarf/xarf-spec.
func TestPublishedSchemas(t *testing.T) {
	schemas := peer.Data(t, "data", "xarf", "v4")
	if err := exec.Command("python3", "-c", "import jsonschema, referencing").Run(); err != nil {
		t.Skipf("no Python with the module jsonschema: %v", err)
	}
	kinds := []string{"of a later release"}
	for _, k := range all.Kinds() {
		kinds = append(kinds, k.Name)
	}
	var reports bytes.Buffer
	for _, kind := range kinds {
		long := found(kind, 17, 51234, 0)
		long.Text, long.Family = strings.Repeat("ä", 2000), strings.Repeat("ä", 300)
		for _, f := range []Finding{found(kind, 6, 51234, 23), found(kind, 1, 0, 0), found(kind, 47, 0, 0), long} {
			reports.WriteString(encode(t, incident("192.0.2.1/32", f)) + "\n")
		}
		reports.WriteString(encode(t, incident("2001:db8::/64", found(kind, 6, 51234, 23))) + "\n")
	}
	cmd := exec.Command("python3", "-c", validate, schemas)
	cmd.Stdin = &reports
	if out, err := cmd.CombinedOutput(); err != nil || len(out) > 0 {
		t.Errorf("%v\n%s", err, out)
	}
}
