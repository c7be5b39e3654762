package feed

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
)

// MaxReports bounds the reports of a file.
const MaxReports = abuse.MaxRows

// Report is what one row states of a single address.
type Report struct {
	Addr  netip.Addr // unmapped, without a zone
	Proto uint8      // IP protocol number, 0 if not stated
	// Port is that of Addr, and DstPort that of the other end. Both are 0 if not stated.
	Port, DstPort uint16
	// Time is when the host used Addr and Port, in Unix seconds, 0 if not stated.
	Time   uint32
	IsDate bool // Time is only a date, at midnight UTC
	// Family, Reporter and Type are "" or in the form of [wire.NameOf]. Type is never "": it is "list" if unknown.
	Family, Reporter, Type string
	Role                   Role // Bot or Attacker if it accuses
	Accuses                bool // the row says that the host is infected or attacked somebody
}

// ReadReports returns each row of an abuse report, and an entry for each one that accuses.
//
// Deprecated: use a Loader of package seeds, which also reads folders and an operator's own list.
func ReadReports(path string, now time.Time) (Feed, error) {
	report, err := abuse.ReadFile(context.Background(), path, abuse.Options{Now: now})
	if err != nil {
		return Feed{}, err
	}
	if report.Problem != nil && len(report.Rows) == 0 {
		return Feed{}, fmt.Errorf("%s: %w", path, report.Problem)
	}
	f := Feed{BadRows: report.Invalid, RowFaults: report.Warnings, IsAboutBots: report.IsAboutBots, Ending: Footer}
	var accused list
	for _, row := range report.Rows {
		if !row.Addr.IsValid() {
			f.BadRows++
			continue
		}
		r := Report{
			Addr: row.Addr, Proto: row.Proto, Port: row.Port, DstPort: row.DstPort, Time: row.Time, IsDate: row.IsDate,
			Family: row.Family, Reporter: row.Reporter, Type: row.Type, Accuses: row.Accuses,
		}
		if row.Accuses {
			r.Role = Bot
			if row.IsAttack {
				r.Role = Attacker
			}
			accused.add([]Entry{{Prefix: netip.PrefixFrom(r.Addr, r.Addr.BitLen()), Family: r.Family, Role: r.Role, Since: r.Time}})
		}
		f.Reports = append(f.Reports, r)
	}
	f.Entries = accused.entries
	return f, nil
}
