package exporters

import (
	"fmt"
	"math"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/clock"
)

// What to do about an exporter of which nothing comes.
const (
	adviseName     = "If this is your router, add it to collector.exporters."
	adviseProtocol = "Configure the router to export NetFlow v5 or v9, IPFIX or sFlow v5."
	advisePath     = "Configure the router to export to this collector, and check the network path and firewalls."
	adviseSilent   = "This router's traffic is not analysed. Check that the router is up and still exports, then check the network path and firewalls."
	adviseRefresh  = "Wait for the router's templates, or set its template refresh to 60 s."
	adviseFields   = "Add the source and destination IP addresses to the router's flow record."
	adviseFlows    = "The router sends only templates, options or counters. Enable flow export, or packet sampling on an sFlow agent."
	adviseTimes    = "The flow records have no start and end times, so beacons cannot be detected and notices are held. Export both timestamps."
	adviseLost     = "%.0f %% of the export is lost. Check the network path, policers and the router's export counters."
	adviseCapture  = "Capture the router's export packets and inspect them with flowhound decode."
)

// What to say of an exporter that begins too many contacts.
const (
	overLimit   = "Some flow records are dropped because the exporter exceeds its limit of new host pairs. "
	adviseLimit = "Unless the flows are spoofed, raise new_contacts for this exporter."
)

// Bounds from which on an exporter needs a look though its records are read.
const (
	mostLost = 0.01 // share; the alert FlowHoundExportLost has the same
	mostSkew = 60   // seconds
	untimed  = 0.1  // share of the records

	mostSilent = 300 // seconds

	rateRefreshMS = 3600_000 // within which exporters repeat their options
)

// advice says what to do about an exporter whose records are read, "" if nothing.
func advice(e decode.Exporter) string {
	lost := float64(e.Lost) / max(1, float64(e.Arrived+e.Lost))
	switch {
	case e.Forks > 0 || e.TemplateContests > 0:
		return "Export packets are spoofed, or two exporters share one source IP. Filter spoofed sources, and give each exporter its own address."
	case e.Clock.Fault != clock.None && e.Clock.Fault != clock.NoTimes:
		return adviseClock(e)
	case lost > mostLost:
		return fmt.Sprintf(adviseLost, math.Ceil(100*lost))
	case e.AbsurdRate != 0 && e.LastSeenMS-e.AbsurdRateMS < rateRefreshMS:
		return fmt.Sprintf("The router reports an implausible sampling rate of 1:%d, which is ignored. Set the real rate in collector.exporters with sampling: {default: N, force: true}.", e.AbsurdRate)
	case float64(e.Untimed) > untimed*float64(e.Records):
		return adviseTimes
	}
	return adviseClock(e)
}

// offset says by how much a clock is wrong that is ahead by some seconds.
func offset(seconds float64) string {
	side, seconds := map[bool]string{true: "behind", false: "ahead"}[seconds < 0], math.Abs(seconds)
	if day := 24 * time.Hour.Seconds(); seconds >= 2*day {
		return fmt.Sprintf("%.0f days %s", seconds/day, side)
	}
	return fmt.Sprintf("%v %s", time.Duration(seconds)*time.Second, side)
}
