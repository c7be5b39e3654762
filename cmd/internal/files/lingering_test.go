package files

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

func hasServerList(cases []string, host string) bool {
	return slices.ContainsFunc(cases, func(c string) bool { return strings.HasPrefix(c, "fan, may be") && strings.Contains(c, host) })
}

// Connections that a server keeps open for a minute are a beacon. The parts of one connection are not.
func TestLingeringConnections(t *testing.T) {
	f := func(what string, want bool, state string, portStep int) {
		t.Helper()
		log := []byte("#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tduration\tconn_state\thistory\torig_ip_bytes\tresp_ip_bytes\n")
		for i := range 120 {
			log = fmt.Appendf(log, "%d\t10.0.0.1\t%d\t%d.1.2.3\t443\ttcp\t65\t%s\t900\t1500\n", 1_765_800_000+437*i, 50_000+portStep*i, 60+i/40, state)
		}
		cases := detectedCases(t, writeLog(t, log))
		if hasServerList(cases, "10.0.0.1") != want {
			t.Errorf("%s: got %q, want a server list: %t", what, cases, want)
		}
	}
	f("connections", true, "SF\tShADadFf", 1)
	f("connections without flags", true, "-\t-", 1)
	f("parts", false, "OTH\tDadA", 0)
	f("parts without flags", false, "-\t-", 0)
}

func TestRealTrickbotsWithoutFlags(t *testing.T) {
	cases := detectedCases(t, peer.Data(t, "data/real", "computers.log.gz"))
	for _, bot := range []string{"10.77.0.8", "10.77.0.9"} {
		if !hasServerList(cases, bot) {
			t.Errorf("no server list of %s among %q", bot, cases)
		}
	}
}
