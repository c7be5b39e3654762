package collector

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers/radius"
)

const (
	// firstRecordWithin is how long after a start the first accounting record may take.
	firstRecordWithin = time.Minute
	// A pause of silentGaps mean gaps between records is no chance. It counts as silence, but only from
	// leastSilence on, because updates come in waves, and always from mostSilence on.
	silentGaps   = 20
	leastSilence = 10 * time.Minute
	mostSilence  = time.Hour
	// fullFor is how long the table counts as full after it has refused a lease.
	fullFor = 15 * time.Minute
)

// Accounting is the state of the table of subscribers and its sources.
type Accounting struct {
	Leases int `json:"leases"` // in memory
	// Problem says why the table is falling behind, "" if it is not.
	Problem string `json:"problem"`
	// LastRecord is when RADIUS accounting was last accepted. Refused counts the packets that were not, since the start.
	LastRecord time.Time `json:"last_record,omitzero"`
	Refused    uint64    `json:"refused,omitempty"`
}

// growth notes when a counter last grew.
type growth struct {
	count uint64
	last  time.Time // zero while count is 0
}

// note reports whether the counter has grown.
func (g *growth) note(count uint64, now time.Time) bool {
	if count <= g.count {
		return false
	}
	g.count, g.last = count, now
	return true
}

// silence says that RADIUS records have stopped, "" if they have not.
func silence(records growth, started, now time.Time) string {
	const advice = ", so flows can count for the former holder of an address: check the sender, and the firewalls on its way"
	if records.count == 0 {
		if now.Sub(started) < firstRecordWithin {
			return ""
		}
		return "no RADIUS accounting since the start" + advice
	}
	meanGap := records.last.Sub(started) / time.Duration(records.count)
	usualPause := min(max(silentGaps*meanGap, leastSilence), mostSilence)
	pause := now.Sub(records.last)
	if pause < usualPause {
		return ""
	}
	return fmt.Sprintf("no RADIUS accounting for %d minutes%s", pause/time.Minute, advice)
}

// silenceEvery is how often single sources are checked for silence.
const silenceEvery = time.Minute

// findSilent notes the NASes and lease files that have stopped. Only run may call it.
func (h *holders) findSilent() {
	now := h.now()
	if now.Sub(h.read().silenceChecked).Abs() < silenceEvery {
		return
	}
	nases, files := h.SilentNASes(now), h.kea.Silent(now)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.counts.silentNASes, h.counts.silentFiles, h.counts.silenceChecked = nases, files, now
}

// silentNASes says that some routers have stopped. It names one, but not by its address.
func silentNASes(names []string) string {
	who := "1 NAS"
	if len(names) > 1 {
		who = fmt.Sprintf("%d NASes", len(names))
	}
	isIdentifier := func(name string) bool {
		_, err := netip.ParseAddr(name)
		return err != nil && name != ""
	}
	if i := slices.IndexFunc(names, isIdentifier); i >= 0 {
		who += fmt.Sprintf(" (%q)", names[i])
	}
	return "no more interim updates from " + who + ", so flows can count for the former holder of an address: check the accounting of each BNG"
}

// watch notes new records and refusals, and logs the refusals.
func (h *holders) watch() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.radius != nil {
		h.counts.records.note(h.radius.Counts().Accepted, h.now())
	}
	if h.counts.refused.note(h.Refused(), h.now()) && h.fullWarning.Due() {
		h.logger.Warn("the table of subscribers has reached a limit, and refuses leases", "refused", h.counts.refused.count, "leases", h.Size())
	}
	if err := h.PastError(); err != nil && h.warning.Due() {
		h.logger.Warn("cannot keep the files of former holders up to date", "err", err)
	}
}

// problem is [Accounting.Problem].
func (h *holders) problem() string { return cmp.Or(h.failure(), h.refusal(), h.silence(), h.flaw()) }

// failure says why the table takes no updates.
func (h *holders) failure() string {
	counts, now := h.read(), h.now()
	switch {
	case counts.saveErr != nil:
		return "subscribers cannot be saved, so accounting is not acknowledged: " + counts.saveErr.Error()
	case counts.keaErr != nil:
		return "DHCP leases cannot be read: " + counts.keaErr.Error()
	case now.Sub(counts.refused.last) < fullFor:
		return "the table of subscribers has reached a limit: it refuses leases, and their accounting is not acknowledged"
	}
	return ""
}

func (h *holders) mistakes() []radius.Mistake {
	if h.radius == nil {
		return nil
	}
	return h.radius.Mistakes(h.now())
}

// refusal says why a BNG's accounting is refused. It has no address, because /readyz needs no login.
func (h *holders) refusal() string {
	const format = "RADIUS accounting is refused, because %s: flowhound status names the sender"
	for _, m := range h.mistakes() {
		switch m.Cause {
		case radius.OtherSecret:
			return fmt.Sprintf(format, "its shared secret is wrong")
		case radius.NotListed:
			return fmt.Sprintf(format, "its source is not in collector.subscribers.radius.from")
		}
	}
	return ""
}

// silence says that all accounting has stopped, or that of some NASes.
func (h *holders) silence() string {
	counts := h.read()
	if silent := silence(counts.records, h.started, h.now()); h.radius != nil && silent != "" {
		return silent
	}
	if len(counts.silentNASes) > 0 {
		return silentNASes(counts.silentNASes)
	}
	return ""
}

// flaw says what else makes the table incomplete.
func (h *holders) flaw() string {
	counts, pastErr := h.read(), h.PastError()
	switch {
	case len(counts.silentFiles) > 0:
		return counts.silentFiles[0] + " gets no more DHCP leases, so new ones are unknown: check the DHCP server"
	case pastErr != nil:
		return "the files of former holders cannot be kept up to date: " + pastErr.Error()
	case counts.linesFlaw != "":
		return counts.linesFlaw
	case counts.conflicts > 0:
		return fmt.Sprintf(conflictNotice, counts.conflicts)
	}
	return staleLines(counts.linesProven, h.now())
}

// subscribersNotice says why the table of subscribers is falling behind, "" if it is not.
func (c *Collector) subscribersNotice() string {
	if !c.running.Load() {
		return ""
	}
	return c.holders.problem()
}

// accounting returns nil for a running collector that has no use for the table.
func (c *Collector) accounting() *Accounting {
	a := Accounting{Leases: c.holders.Size(), Problem: c.holders.problem()}
	if a == (Accounting{}) && !c.cfg.Subscribers.Configured() {
		return nil
	}
	if server := c.holders.radius; server != nil {
		a.LastRecord = c.holders.read().records.last.UTC().Truncate(time.Second)
		for _, packets := range server.Counts().Refused {
			a.Refused += packets
		}
	}
	return &a
}

const (
	conflictsEvery = 5 * time.Second
	conflictNotice = "%d sessions or leases have an address that another subscriber holds too, so their flows count by address " +
		"and notices name nobody: if several BNGs use one pool, give each its own entry in collector.exporters, with its NAS address; " +
		"after a change of collector.subscribers.radius.name, wait until the sessions under the old names have timed out"
)

func (h *holders) countConflicts() {
	now := h.now()
	if now.Sub(h.read().conflictsCounted).Abs() < conflictsEvery {
		return
	}
	conflicts := h.Conflicts(now)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.counts.conflicts, h.counts.conflictsCounted = conflicts, now
}
