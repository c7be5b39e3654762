package intake

import (
	"net/netip"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// routersForMS is how long a worker trusts which NAS an exporter is.
	routersForMS = 60_000
	// mostRouters bounds the exporters that it remembers meanwhile.
	mostRouters = 1 << 12
)

// realms tells the table of subscribers which router has exported a record.
type realms struct {
	table     *subscribers.Table
	exporters *exporters.Registry

	routers map[netip.Addr]subscribers.Router
	// What routers was made from, and when.
	list    *exporters.List
	nases   int
	sinceMS int64
}

// resolve names the subscribers of the private addresses that several routers give out.
func (x *realms) resolve(records []flow.Record, spans []flow.Span, nowMS int64) {
	if x.table == nil || !x.table.InUse() {
		return
	}
	x.refresh(nowMS)
	begin := 0
	for _, span := range spans {
		if span.End > begin {
			x.table.ResolveOf(x.routerOf(span.Exporter, nowMS), records[begin:span.End], nowMS)
		}
		begin = span.End
	}
}

// refresh forgets the routers if they may have changed.
func (x *realms) refresh(nowMS int64) {
	list, nases := x.exporters.List(), x.table.NASes()
	isRecent := nowMS >= x.sinceMS && nowMS < x.sinceMS+routersForMS
	if isRecent && list == x.list && nases == x.nases && len(x.routers) < mostRouters {
		return
	}
	x.routers = map[netip.Addr]subscribers.Router{}
	x.list, x.nases, x.sinceMS = list, nases, nowMS
}

func (x *realms) routerOf(address netip.Addr, nowMS int64) subscribers.Router {
	router, known := x.routers[address]
	if known {
		return router
	}
	e := subscribers.Exporter{Address: address}
	if configured := x.list.Find(address); configured != nil {
		e.Name = configured.Name
		for _, p := range configured.From {
			e.From = append(e.From, p.Prefix)
		}
	}
	router = x.table.RouterOf(e, nowMS)
	x.routers[address] = router
	return router
}
