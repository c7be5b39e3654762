// Package attack classifies the abuse reports that call a host the source of an attack, and not infected.
package attack

import (
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/c2"
)

// Type is what a host is reported to have done.
type Type string

// The types. Those that FlowHound also detects are named like their kind of finding.
const (
	None       Type = "" // the finding is no reported attack
	Spam       Type = "spam"
	BruteForce Type = "brute-force"
	Flood      Type = "flood"
	Exploit    Type = "exploit"
	Scan       Type = "scan"
	Other      Type = "other"
)

// Types lists all but [None], the more specific first.
var Types = []Type{Spam, BruteForce, Flood, Exploit, Scan, Other}

// keywords are from the report types of all formats that the inbox reads.
var keywords = map[Type][]string{
	Spam:       {"spam", "spammer"},
	BruteForce: {"brute", "bruteforce", "login", "loginattack", "sshpwauth", "telnetlogin"},
	Flood:      {"ddos", "dos"},
	Exploit:    {"exploit", "injection"},
	Scan:       {"scan", "scanner", "scanners", "scanning", "portscan", "reconnaissance"},
}

// Of returns the attack that the text of a finding reports.
func Of(text string) Type {
	reportType, isAttack := c2.ReportedAttack(text)
	if !isAttack {
		return None
	}
	words := strings.Split(reportType, "-")
	isStated := func(keyword string) bool { return slices.Contains(words, keyword) }
	for _, t := range Types {
		if slices.ContainsFunc(keywords[t], isStated) {
			return t
		}
	}
	return Other
}

// ReportOf returns how XARF and IntelMQ classify a finding: by its reported attack, or else by its kind.
func ReportOf(kind, text string) finding.Report {
	switch t := Of(text); t {
	case None:
		return all.KindOf(kind).Report
	case Exploit:
		return finding.Report{Class: finding.Class{Taxonomy: "intrusion-attempts", Type: "exploit"}}
	case Other:
		return finding.Report{Class: finding.Class{Taxonomy: "other", Type: "undetermined"}}
	default:
		return all.KindOf(string(t)).Report
	}
}
