package words

import (
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// Finding says one part of a bot score: "scan: tried 8,048 addresses on TCP 23 that did not answer".
func Finding(p score.Part) string {
	text := p.Kind + ": " + p.Text
	switch {
	case p.Family != "":
		text += " (confirmed: " + p.Family + ")"
	case p.Confirmed:
		text += " (confirmed)"
	}
	return text
}

// Flow says an evidence flow: "2026-12-17 10:03:21 UTC, from port 51234 to TCP port 23".
func Flow(f *flow.Evidence) string {
	text := f.Time.UTC().Format(time.DateTime) + " UTC, "
	switch {
	case f.Public != "" && f.SrcPort == 0:
		text += "from the address " + f.Public + " to "
	case f.Public != "":
		text += "from port " + strconv.Itoa(int(f.SrcPort)) + " of the address " + f.Public + " to "
	case f.SrcPort != 0:
		text += "from port " + strconv.Itoa(int(f.SrcPort)) + " to "
	}
	// The row of a report may lack the destination port, and the protocol too.
	origin := strings.TrimSuffix(strings.TrimSuffix(text, " to "), ", ")
	hasPorts := f.Proto == finding.TCP || f.Proto == finding.UDP
	switch {
	case f.DstPort == 0 && f.Proto == 0:
		return origin
	case f.DstPort == 0 && hasPorts:
		return origin + ", " + finding.Service{Proto: f.Proto}.String()
	}
	return text + Service(f.Proto, f.DstPort)
}

// SayFindings writes parts one below the other, the first one after a head.
func SayFindings(b *strings.Builder, head string, parts []score.Part) {
	width := utf8.RuneCountInString(head)
	for _, p := range parts {
		b.WriteString(cli.Wrap(head+Finding(p), width, width+2) + "\n")
		head = strings.Repeat(" ", width)
	}
}

// Findings says all parts, with a separator between them.
func Findings(parts []score.Part, separator string) string {
	texts := make([]string, len(parts))
	for i, p := range parts {
		texts[i] = Finding(p)
	}
	return strings.Join(texts, separator)
}

// KindsAndCases returns the kinds of parts and the numbers of their cases, each once and separated
// by spaces.
func KindsAndCases(parts []score.Part) (kinds, cases string) {
	var names, numbers []string
	for _, p := range parts {
		if !slices.Contains(names, p.Kind) {
			names = append(names, p.Kind)
		}
		if number := strconv.Itoa(int(p.Case)); p.Case > 0 && !slices.Contains(numbers, number) {
			numbers = append(numbers, number)
		}
	}
	return strings.Join(names, " "), strings.Join(numbers, " ")
}

// Role returns what people read for a host's role in a case. JSON and CSV keep the released values.
func Role(role string) string {
	if role == api.AsQuietClient {
		return "other client"
	}
	return role
}
