package files

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

// Every form of detect's output has the server of a campaign, and tells known bots from quiet clients.
func TestDetectCampaign(t *testing.T) {
	const customers, clients, scanners, begin = 600, 30, 12, 1_790_000_000
	var flows strings.Builder
	flows.WriteString("start_time,end_time,src_ip,dst_ip,src_port,dst_port,protocol,tcp_flags,packets,bytes\n")
	for i := range customers {
		customer := fmt.Sprintf("100.64.%d.%d", i/250, i%250+1)
		connect := func(server string, port, seconds int) {
			fmt.Fprintf(&flows, "%d,%d,%s,%s,40000,%d,6,27,8,900\n", begin+i-seconds, begin+i, customer, server, port)
			fmt.Fprintf(&flows, "%d,%d,%s,%s,%d,40000,6,27,8,900\n", begin+i-seconds, begin+i, server, customer, port)
		}
		connect(fmt.Sprintf("23.1.0.%d", i%200), 443, 0)
		if i < clients {
			connect("203.0.113.9", 5555, 1800)
		}
		for target := 0; i < scanners && target < 100; target++ {
			fmt.Fprintf(&flows, "%d,%[1]d,%s,60.%d.%d.1,40000,23,6,2,1,44\n", begin+i, customer, i, target)
		}
	}
	path := filepath.Join(t.TempDir(), "flows.csv")
	if err := os.WriteFile(path, []byte(flows.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	f := func(output string, want ...string) {
		t.Helper()
		var out, said strings.Builder
		if code := cli.Run(t.Context(), newRoot(), []string{"detect", path, "--customers", "100.64.0.0/10", "--output", output}, nil, &out, &said); code != 0 {
			t.Fatalf("%s: exit %d: %s", output, code, said.String())
		}
		for _, text := range want {
			if !strings.Contains(out.String(), text) {
				t.Errorf("%s: want %q in\n%.6000s", output, text, out.String())
			}
		}
	}
	const server = "203.0.113.9 on TCP 5555: 30 clients, 12 known bots (candidate)"
	f("table", "server "+server, "12 known bots: 100.64.0.", "18 other clients: 100.64.0.", "vendor's cloud")
	f("html", "<dd>"+server, "<td>100.64.0.1</td><td>known bot</td>", "<td>100.64.0.30</td><td>other client</td>", "<td>203.0.113.9</td><td>server</td>")
	f("json", `"servers":[{"host":"203.0.113.9","proto":6,"port":5555,"clients":30,"known_bots":12,"class":"candidate","use":"stays","proposed":true}]`, `"quiet client"`)
	f("csv", "shared-servers,203.0.113.9,server,30,false", "shared-servers,100.64.0.1,,1,true", "shared-servers,100.64.0.30,,1,false")
}
