package inbox

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// Discredited remembers rows from the future. Hours later, a copy or a longer version of their file looks right,
// and would name the next holders of its addresses. So any file with such a row is refused. Correcting the row or
// the feed's zone gives it another time. The nil value remembers nothing.
type Discredited struct {
	Rows []reportfile.Row // in the order in which they were found
	// Expiry is the date by which rows are forgotten; zero means that of [Discredited.Check].
	Expiry time.Time
}

// Check returns the report of a file, or its refusal if the file is discredited.
func (d *Discredited) Check(report abuse.Report, now time.Time) abuse.Report {
	if d == nil {
		return report
	}
	if len(report.Messages) > 0 { // one message discredits no other
		return d.checkMessages(report.Messages, now)
	}
	expiry := cmp.Or(d.Expiry, now)
	d.Rows = slices.DeleteFunc(d.Rows, func(r reportfile.Row) bool { return expiry.Sub(r.Time) > wire.ReportLasts+day })
	type sighting struct {
		addr netip.Addr
		time int64
	}
	known := map[sighting]bool{}
	for _, r := range d.Rows {
		known[sighting{r.Address, r.Time.Unix()}] = true
	}
	isKnown := func(r abuse.Row) bool { return known[sighting{r.Addr, int64(r.Time)}] }
	if errors.Is(report.Problem, abuse.ErrFuture) && !isKnown(report.Future) {
		const most = 1 << 10 // a file that grows has a new one each time
		d.Rows = append(d.Rows, reportfile.Row{Address: report.Future.Addr, Time: time.Unix(int64(report.Future.Time), 0).UTC()})
		d.Rows = d.Rows[max(0, len(d.Rows)-most):]
	}
	if slices.ContainsFunc(report.Rows, isKnown) {
		return abuse.Report{Problem: abuse.ErrFuture, IsKnown: true}
	}
	return report
}

func (d *Discredited) checkMessages(messages []abuse.Report, now time.Time) abuse.Report {
	messages = slices.Clone(messages)
	for i, m := range messages {
		if len(m.Rows) > 0 || errors.Is(m.Problem, abuse.ErrFuture) {
			messages[i] = d.Check(m, now)
		}
	}
	return abuse.Join(messages)
}
