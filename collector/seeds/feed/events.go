package feed

import (
	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
)

// asReport returns a record as the readers of abuse reports take it.
func (r record) asReport() abuse.Record {
	fields := make(abuse.Record, len(r))
	for i := range r {
		fields[i] = abuse.Field{Key: r[i].key, Value: r[i].value}
	}
	return fields
}

// isXARF3Event recognises the member that has the event of a report of XARF 1 to 3.
func isXARF3Event(name string, r record) bool {
	return name == "Report" && r.has("reporttype", "reportclass")
}

// takeEvent takes the event of a record as entries. A doubt sets them aside, where it would skip a row of an inbox.
func (p *parser) takeEvent(e abuse.Event, r record) {
	role, isListed := roleOfEvent(e)
	if !isListed {
		p.sure.skip(p.line, innocent)
		return
	}
	service := ""
	if role == C2 || role == Distribution {
		service = e.Port
	}
	entries, why := listed(e.Address, service, e.Family, role)
	p.qualify(entries, r)
	for i := range entries {
		if entries[i].Doubt == wire.LowConfidence && !e.IsDoubted { // its format has another scale
			entries[i].Doubt = ""
		}
	}
	p.sure.put(p.line, entries, why)
}

// roleOfEvent returns the role of an event's host. isListed is false if the host did no harm that is proven.
func roleOfEvent(e abuse.Event) (role Role, isListed bool) {
	switch e.Claim {
	case abuse.Unstated:
		return Unstated, true
	case abuse.Controls:
		return C2, true
	case abuse.Serves:
		return Distribution, true
	case abuse.Infected:
		return Bot, true
	}
	return Attacker, e.IsProven()
}
