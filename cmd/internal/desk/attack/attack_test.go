package attack

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/federation/wire"
)

func TestTypesOfReports(t *testing.T) {
	f := func(want Type, isAttack bool, reportTypes string) {
		t.Helper()
		for reportType := range strings.SplitSeq(reportTypes, " ") {
			label := wire.Label{Feed: "spam", Reporter: "anti-ddos", Type: wire.NameOf(reportType), IsAttack: isAttack}
			text := c2.Reported(wire.Report{Label: label}).Text
			if got := Of(text); got != want {
				t.Errorf("%q: got %q, want %q", text, got, want)
			}
		}
	}
	f(Spam, true, "spam Abusive.Spam spammer")
	f(BruteForce, true, "login_attack Attempt.Login honeypot-brute-force bruteforce sshpwauth")
	f(Flood, true, "ddos ddos-participant")
	f(Exploit, true, "Attempt.Exploit sql_injection")
	f(Scan, true, "port_scan scanner Recon.Scanning honeypot-smb-scan reconnaissance")
	f(Other, true, "honeypot attacker hack-attack regbot list")
	f(Other, true, "")
	f(None, false, "sinkhole botnet spam list")
}

func TestStoredText(t *testing.T) {
	const ofRelease070 = "was reported by cert as the source of an attack (spam, 2026-01-02 03:04:05 UTC, TCP, to port 25)"
	if got := Of(ofRelease070); got != Spam {
		t.Errorf("got %q, want %q", got, Spam)
	}
}
