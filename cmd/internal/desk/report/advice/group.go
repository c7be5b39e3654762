package advice

import (
	"cmp"
	"slices"
	"sync"

	"github.com/flowhound/flowhound/cmd/internal/desk/attack"
	"github.com/flowhound/flowhound/detector/finding/flood"
	"github.com/flowhound/flowhound/detector/score"
)

// builtInFile has the signs that tell devices apart, so that a translation changes no event's malware.
var builtInFile = sync.OnceValue(func() *file {
	texts, err := Load("")
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return &texts.file
})

// platform is the sort of device that a finding points to. The zero value fits any device.
type platform struct {
	steps   string // the name of its built-in steps
	isNamed bool   // by a report or a family, and not guessed from the behaviour
}

func platformOf(in Infection) platform {
	if d, ok := builtInFile().deviceOf(Infection{Family: in.Family, Reported: in.Reported}); ok {
		return platform{steps: d.Steps, isNamed: true}
	}
	if in.IsProxy { // most are on Android, and a camera's steps would remove no app
		return platform{steps: "android", isNamed: true}
	}
	kind := cmp.Or(string(in.Attack), in.Kind)
	d, ok := builtInFile().deviceOf(Infection{Kind: kind, Port: in.Port})
	if !ok || kind == flood.Rule.Name { // bots flood from every platform
		return platform{}
	}
	return platform{steps: d.Steps}
}

func (p platform) isComputer() bool { return p.steps == "computer" }

// excludes reports whether one device cannot be both.
func (p platform) excludes(other platform) bool {
	switch {
	case p.steps == "" || other.steps == "":
		return false
	case p.isNamed && other.isNamed:
		return p.steps != other.steps
	default: // the bots of cameras, routers and TV boxes scan each other's ports
		return p.isComputer() != other.isComputer()
	}
}

// group returns the indices of each device's findings. One that fits several devices is in no group.
func group(findings []Infection) (groups [][]int) {
	var platforms []platform
	for _, in := range findings {
		platforms = append(platforms, platformOf(in))
	}
	for i, p := range platforms {
		fitting := slices.DeleteFunc(slices.Clone(platforms), p.excludes)
		hasRival := func(other platform) bool { return slices.ContainsFunc(fitting, other.excludes) }
		if slices.ContainsFunc(fitting, hasRival) {
			continue
		}
		fits := func(members []int) bool { return !p.excludes(platforms[members[0]]) }
		if g := slices.IndexFunc(groups, fits); g >= 0 {
			groups[g] = append(groups[g], i)
		} else {
			groups = append(groups, []int{i})
		}
	}
	return groups
}

// byDevice merges the findings of a line, the newest first, into one for each device.
func byDevice(findings []Infection) (devices []Infection) {
	for _, members := range group(findings) {
		merged := findings[members[0]]
		for _, i := range members[1:] {
			merged = merge(merged, findings[i])
		}
		devices = append(devices, merged)
	}
	return devices
}

// merge returns the newer finding of a device, with the signs of both.
func merge(newer, older Infection) Infection {
	merged := newer
	if newer.Attack != attack.None { // the older one says more: that the device is infected
		merged = older
	}
	merged.Family = cmp.Or(newer.Family, older.Family)
	merged.Reported = cmp.Or(newer.Reported, older.Reported)
	merged.hasProxyFinding = newer.relays() || older.relays()
	return merged
}

// SameInfection returns lead, followed by those other findings of its host that may name its family and C2 server.
func SameInfection(lead score.Part, others []score.Part) []score.Part {
	same := []score.Part{lead}
	parts := slices.Concat(same, others)
	var findings []Infection
	for _, p := range parts {
		findings = append(findings, InfectionOf(p))
	}
	members := group(findings)[0]
	if hasLead := members[0] == 0; !hasLead {
		return same
	}
	for _, i := range members[1:] {
		contradicts := func(taken score.Part) bool { return isOtherMalware(taken, parts[i]) }
		if !slices.ContainsFunc(same, contradicts) {
			same = append(same, parts[i])
		}
	}
	return same
}

// isOtherMalware reports whether two findings name different families, or else different C2 servers.
func isOtherMalware(a, b score.Part) bool {
	if a.Malware() == "" || b.Malware() == "" {
		haveServers := a.Server != "" && b.Server != ""
		return haveServers && a.Server != b.Server
	}
	// One feed's "mirai" is another's "elf.mirai".
	return !mentions(a.Malware(), []string{b.Malware()}) && !mentions(b.Malware(), []string{a.Malware()})
}
