// Package advice writes the text that tells a subscriber what happened, which device is probably
// infected, and what to do. All wording comes from one file, which the operator can replace.
package advice

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/attack"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// Infection is what a notice knows from one finding. Family and Reported are untrusted, and may be zero.
type Infection struct {
	Kind     string    // of the finding
	Time     time.Time // of its evidence flow
	Port     uint16    // the destination port of that flow
	Family   string
	Reported reportfile.Details
	// Attack is set if a report says only that, so that the device may not be infected at all.
	Attack attack.Type
	// IsProxy says that the malware relays traffic for strangers. It may be an app that the user has installed.
	IsProxy bool

	hasProxyFinding bool // one of those that were merged into this one
}

// InfectionOf returns what a finding says. It lacks the details of a report.
func InfectionOf(p score.Part) Infection {
	in := Infection{Kind: p.Kind, Family: p.Malware(), Attack: attack.Of(p.Text)}
	if name := proxyName(p); name != "" && in.Attack == attack.None {
		in.IsProxy = true
		in.Family = cmp.Or(in.Family, name)
	}
	if p.Flow != nil {
		in.Time = p.Flow.Time
		in.Port = p.Flow.DstPort
	}
	return in
}

// Texts is a valid file of texts. It is safe for concurrent use.
type Texts struct {
	file  file
	frame frame
	zone  *time.Location

	wording Wording
}

// Render returns the text for a subscriber: plain text, with a line for each paragraph and step.
// It takes one or more findings, the newest first.
func (t *Texts) Render(findings ...Infection) string {
	devices := byDevice(findings)
	if len(devices) > 1 {
		return t.renderSeveral(devices)
	}
	opening := t.frame.opening
	if devices[0].IsProxy {
		opening = cmp.Or(t.file.Proxy.Opening, opening)
	}
	if devices[0].Attack != attack.None {
		opening = t.file.Attack.Opening
	}
	return joinParagraphs(opening, t.describe(devices[0]), t.frame.closing)
}

func (t *Texts) renderSeveral(devices []Infection) string {
	paragraphs := []string{cmp.Or(t.file.Several.Opening, t.frame.opening)}
	for i, in := range devices {
		heading := fill(t.file.Several.Heading, "{number}", strconv.Itoa(i+1))
		paragraphs = append(paragraphs, heading, t.describe(in))
	}
	paragraphs = append(paragraphs, t.frame.closing)
	return joinParagraphs(paragraphs...)
}

// Devices returns what [Texts.Render] says of each device.
func (t *Texts) Devices(findings ...Infection) (devices []api.DeviceAdvice) {
	groups := group(findings)
	for i, in := range byDevice(findings) {
		d := t.advise(in)
		for _, member := range groups[i] {
			d.Kinds = append(d.Kinds, findings[member].Kind)
		}
		slices.Sort(d.Kinds)
		d.Kinds = slices.Compact(d.Kinds)
		devices = append(devices, d)
	}
	return devices
}

// describe returns the paragraphs about one device.
func (t *Texts) describe(in Infection) string {
	d := t.advise(in)
	sentences := slices.DeleteFunc([]string{d.Reported, d.Guess}, func(s string) bool { return s == "" })
	return fill(t.frame.body,
		"{activity}", d.Activity,
		"{device}", strings.Join(sentences, " "),
		"{steps}", t.file.listSteps(d.Steps))
}

// advise returns the sentences about one device.
func (t *Texts) advise(in Infection) api.DeviceAdvice {
	activity := t.file.activityOf(in.Kind)
	d, isGuessed := t.file.deviceOf(in)
	if in.relays() {
		activity = t.file.proxyActivityOf(in)
		d.Steps = cmp.Or(t.file.Proxy.Steps[d.Steps], d.Steps)
	}
	if in.Attack != attack.None { // the guesses and their steps presume malware
		activity = t.file.attackOf(in.Attack)
		d = t.file.attacker()
		isGuessed = false
	}
	advice := api.DeviceAdvice{
		Activity: fill(activity, "{time}", t.formatTime(in.Time)),
		Reported: strings.Join(t.file.quote(in.Reported), " "),
		Steps:    t.file.Steps[d.Steps],
	}
	if isGuessed || advice.Reported == "" {
		advice.Guess = d.Guess
	}
	return advice
}

func (t *Texts) formatTime(at time.Time) string {
	at = at.In(t.zone)
	return fill(t.file.Time,
		"{year}", at.Format("2006"),
		"{month}", at.Format("01"),
		"{day}", at.Format("02"),
		"{hour}", at.Format("15"),
		"{minute}", at.Format("04"),
		"{zone}", at.Format("MST"))
}

// attackOf returns the activity of a reported attack. A file without such texts has those for FlowHound's
// own findings of the same attacks.
func (f *file) attackOf(t attack.Type) string {
	own := f.Attack.Activities
	return cmp.Or(own[string(t)], own[string(attack.Other)], f.activityOf(string(t)))
}

func (f *file) activityOf(kind string) string {
	return cmp.Or(textOfKind(f.Activities, kind), f.OtherActivity)
}

// textOfKind returns "" if no activity is of the kind.
func textOfKind(activities []activity, kind string) string {
	for _, a := range activities {
		if slices.Contains(a.Kinds, kind) {
			return a.Text
		}
	}
	return ""
}

func (f *file) listSteps(steps []string) string {
	var lines []string
	for i, step := range steps {
		line := fill(f.Step, "{number}", strconv.Itoa(i+1), "{step}", step)
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// fill takes pairs of a placeholder and its value. It makes one pass, so a value is never expanded.
func fill(text string, pairs ...string) string {
	return strings.NewReplacer(pairs...).Replace(text)
}
