package c2

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
)

// asAttack must not change: [ReportedAttack] looks for it in stored findings.
const asAttack = " as the source of an attack"

// Reported returns the finding of the kind [Listed] that an outside report gives. It needs no traffic.
func Reported(r wire.Report) finding.Finding {
	text := "was reported by " + cmp.Or(r.Reporter, r.Feed)
	switch {
	case r.Family != "":
		text += " as infected with " + r.Family
	case r.IsAttack:
		text += asAttack
	default:
		text += " as infected"
	}
	return finding.Finding{
		Kind: Listed.Name, Key: listedKey, Weight: listedWeight, Count: 1,
		Text:    text + " (" + quote(r) + ")",
		Last:    time.Unix(int64(r.Time), 0).UTC(),
		Listing: &finding.Listing{Feeds: []string{r.Feed}, Family: r.Family, Since: r.Time},
	}
}

// ReportedAttack reports whether a text of [Reported] is about an attack, and not an infection. It returns
// the type of the report, or its time if it has none. Stored events and a case's members have only the text.
func ReportedAttack(text string) (reportType string, ok bool) {
	_, row, ok := strings.Cut(text, asAttack+" (")
	reportType, _, _ = strings.Cut(row, ",")
	return reportType, ok
}

// quote returns what the row states: "sinkhole, 2026-01-02 03:04:05 UTC, TCP, from port 40000, to port 80".
func quote(r wire.Report) string {
	var text string
	switch at := time.Unix(int64(r.Time), 0).UTC(); r.Precision {
	case wire.ToTheSecond:
		text = at.Format(time.DateTime) + " UTC"
	case wire.ToTheDay:
		text = at.Format(time.DateOnly)
	default:
		text = "undated, in a file of " + at.Format(time.DateOnly)
	}
	if hasType := r.Type != "" && r.Type != "list"; hasType {
		text = r.Type + ", " + text
	}
	if r.Proto != 0 {
		text += ", " + finding.Service{Proto: r.Proto}.String()
	}
	if r.SrcPort != 0 {
		text += fmt.Sprint(", from port ", r.SrcPort)
	}
	if r.DstPort != 0 {
		text += fmt.Sprint(", to port ", r.DstPort)
	}
	return text
}
