package console

import (
	"slices"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/group"
)

// mostBotnets is how many the first page shows. Those that wait for a person take at most half of the rows
// from the others.
const mostBotnets = 12

type botnetRow struct {
	api.Botnet
	isNotified bool // it is open, but a verdict would send no further notice
}

// botnetRows returns the botnets that need a verdict, the others that wait for a person, and then the largest.
func botnetRows(botnets []api.Botnet, notified []uint32) []botnetRow {
	var open, expiring, settled []botnetRow
	for _, b := range botnets {
		row := botnetRow{b, slices.Contains(notified, b.Number)}
		switch {
		case row.Verdict().Tone == "":
			settled = append(settled, row)
		case row.State == cases.Open:
			open = append(open, row)
		default:
			expiring = append(expiring, row)
		}
	}
	waiting := slices.Concat(open, expiring)
	room := max(mostBotnets/2, mostBotnets-len(settled))
	rows := slices.Concat(waiting[:min(room, len(waiting))], settled)
	return rows[:min(mostBotnets, len(rows))]
}

// Verdict has a tone if the case waits for a person. The time of an expiry follows it.
func (r botnetRow) Verdict() toned {
	switch {
	case r.Expired:
		return toned{"expired", "hot"}
	case !r.Expires.IsZero():
		return toned{"expires", "warn"}
	case r.isNotified:
		return toned{Text: "notices sent"}
	case r.State == cases.Open && r.Confirmed:
		return toned{"has a new server", "warn"}
	case r.State == cases.Open:
		return toned{"needs a verdict", "warn"}
	case r.Confirmed:
		return toned{Text: "confirmed"}
	}
	return toned{Text: r.State}
}

// Service returns the port of the main server, "" if it is not known.
func (r botnetRow) Service() string {
	if r.Server.Port == 0 {
		return ""
	}
	service := finding.Service{Proto: r.Server.Proto, Port: r.Server.Port}.String()
	if r.Server.Class == group.Sinkhole.String() {
		return service + ", a sinkhole"
	}
	return service
}

// OtherServers counts those that the row does not name.
func (r botnetRow) OtherServers() int {
	if r.Server.Parent != "" {
		return max(0, r.Servers-2)
	}
	return r.Servers - 1
}

// WithoutServer says what a botnet has in place of a server.
func (r botnetRow) WithoutServer() string {
	kind := all.KindOf(r.Kind)
	switch {
	case r.Peers > 0:
		return "None known: " + finding.Plural(r.Peers, "outside peer")
	case r.Key != "" && kind.Centre.Role == "":
		return "None known: " + kind.Title + ", " + r.Key
	}
	return "None known: " + kind.Title
}
