package files

import (
	"slices"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
)

// allowlisted returns the groups of an epoch as the cases of an appliance with the given allowlist
// rules. It returns nil if there are no such rules.
func allowlisted(e *epoch.Epoch, harmless seeds.Harmless, holders *replay.Holders) *cases.Cases {
	hasRules := len(harmless.Infrastructure) > 0 || len(harmless.Ports) > 0 || harmless.FileSharing
	if !hasRules {
		return nil
	}
	isOwn := holders.Within(harmless.Infrastructure)
	rules := wire.Rules{Ports: harmless.Ports, FileSharing: harmless.FileSharing}
	for _, g := range e.Groups {
		for _, m := range g.Members {
			if isOwn(replay.Addr(m.Host)) {
				rules.Infrastructure = append(rules.Infrastructure, wire.Host{Host: m.Host})
			}
		}
	}
	known := cases.New(1)
	r := e.Result
	r.At = 1 // the cases ignore slice 0, which an edge list has
	known.Advance(&r)
	known.Rule(map[string]wire.Rules{"config": rules})
	return known
}

// applyAllowlist makes a group harmless if its case matches a rule. known may be nil.
func (x *detectedGroup) applyAllowlist(known *cases.Cases) {
	if known == nil {
		return
	}
	c := known.OfGroup(x.kept)
	if c == nil || c.Rule == "" {
		return
	}
	x.Rule = c.Rule
	x.Level = finding.Harmless
	x.Confidence = finding.Harmless.Text()
	x.Says += " (benign by the allowlist rule " + c.Rule + ")"
}

// withoutCases returns findings without the numbers of their cases, which mean nothing for files.
func withoutCases(findings []score.Part) []score.Part {
	findings = slices.Clone(findings)
	for i := range findings {
		findings[i].Case = 0
	}
	return findings
}
