package feed

import (
	"regexp"
	"strings"

	"github.com/flowhound/flowhound/federation/wire"
)

// isCrowdSec recognises a decision of CrowdSec, in the JSON of its API or the CSV or table of cscli.
func isCrowdSec(r record) bool {
	isJSON := r.has("scope") && r.has("value") && r.has("duration", "scenario", "origin")
	isList := r.has("ip", "scopevalue") && r.has("reason") && r.has("action") && r.has("expiration", "alertid")
	return isJSON || isList || isScoped(r.get("ip", "scopevalue"))
}

// isScoped reports whether a text is one address or network as cscli writes it: Ip:192.0.2.1.
func isScoped(text string) bool {
	hasScope := strings.HasPrefix(text, "Ip:") || strings.HasPrefix(text, "Range:")
	return hasScope && !strings.ContainsAny(text, " \t,;|")
}

// tableFrame matches the borders of cscli's table, and the remark below it.
var tableFrame = regexp.MustCompile(`^([+╭├╰][-+─┬┼┴╮┤╯]+|[0-9]+ duplicated entries skipped)$`)

// crowdSec reads a decision. CrowdSec bans hosts that attack servers, and knows no C2 servers.
func crowdSec(r record) ([]Entry, reason) {
	scope, target := r.get("scope"), r.get("value")
	if !r.has("value") { // cscli writes both in one column, as Ip:192.0.2.1
		var scoped bool
		if scope, target, scoped = strings.Cut(r.get("ip", "scopevalue"), ":"); !scoped {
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
	if r.is("simulated") || strings.HasPrefix(r.get("action"), "(simul)") {
		doubt(entries, wire.LowConfidence)
	}
	return entries, why
}
