package ingest

import (
	"maps"

	"github.com/flowhound/flowhound/federation/wire"
)

// hearReports replaces the map, which readers may have.
func (t *Told) hearReports(collector string, r wire.Reported) {
	reports := map[string]wire.Reported{}
	maps.Copy(reports, t.Reports)
	reports[collector] = r
	if len(r.Feeds) == 0 {
		delete(reports, collector)
	}
	t.Reports = nil
	if len(reports) > 0 {
		t.Reports = reports
	}
}
