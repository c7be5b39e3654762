package feed

import (
	"strings"

	"github.com/flowhound/flowhound/federation/wire"
)

// isCrowdSec recognises a decision of CrowdSec, in the JSON of its API or the CSV of cscli.
func isCrowdSec(r record) bool {
	return r.has("scope") && r.has("value") && r.has("duration", "scenario", "origin") ||
		r.has("ip") && r.has("reason") && r.has("action") && r.has("expiration", "alertid")
}

// crowdSec reads a decision. CrowdSec bans hosts that attack servers, and knows no C2 servers.
func crowdSec(r record) ([]Entry, reason) {
	scope, target := r.get("scope"), r.get("value")
	if !r.has("value") { // cscli writes both in one column, as Ip:192.0.2.1
		var scoped bool
		if scope, target, scoped = strings.Cut(r.get("ip"), ":"); !scoped {
			scope, target = "", scope
		}
	}
	if scope = strings.ToLower(scope); scope != "" && scope != "ip" && scope != "range" { // a country or a user
		return nil, noAddress
	}
	entries, why := listed(target, "", "", Attacker)
	if strings.HasPrefix(r.get("duration", "expiration"), "-") {
		doubt(entries, wire.Outdated)
	}
	if r.is("simulated") {
		doubt(entries, wire.LowConfidence)
	}
	return entries, why
}
