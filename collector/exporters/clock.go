package exporters

import (
	"fmt"
	"math"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/clock"
)

const noticesHeld = "Notices are held, because flow times cannot be trusted: "

// timeFaults has the cause and the remedy of each fault.
var timeFaults = [clock.Faults]string{
	clock.NoTimes: "the flow records have no usable times. Export both timestamps, and with uptimes in IPFIX also the system's init time.",
	clock.Queued: "the export is late or the router's clock is wrong, which cannot be told apart over TCP or behind a backlog. " +
		"Synchronise the router with NTP, or export over UDP.",
	clock.Stepped: "the router's clock jumps, or its export is delayed or replayed. Synchronise the router with NTP, and check the network path.",
	clock.TooFar:  "the router's clock is wrong by more than a day, or an old export is replayed. Synchronise the router with NTP.",
	clock.FlowTimes: "the flows end after their export, or all of them long before it. " +
		"Synchronise the router with NTP, and set its inactive timeout to 15 s.",
	clock.OwnClock: "the collector's own clock was stepped, or the routers agree on another time. Synchronise this machine and the routers with NTP.",
}

// adviseClock says why an exporter's flow times are not trusted, or that its clock is wrong. It
// returns "" if neither is so.
func adviseClock(e decode.Exporter) string {
	skew := float64(e.ClockSkewMS) / 1000
	isOff := math.Abs(skew) > mostSkew
	switch {
	case e.Clock.Fault != clock.None && isOff:
		return fmt.Sprintf("%s%s The router's time is %s.", noticesHeld, timeFaults[e.Clock.Fault], offset(skew))
	case e.Clock.Fault != clock.None:
		return noticesHeld + timeFaults[e.Clock.Fault]
	case isOff:
		return "The router's clock is " + offset(skew) + ". Flow times follow the collector's clock. Synchronise both with NTP."
	}
	return ""
}

// HoldsNotices reports whether the exporter has lost the times that its evidence flows need. An
// exporter without times never had any.
func (s *Status) HoldsNotices() bool {
	return s.TimeFault != "" && s.TimeFault != clock.NoTimes.String()
}
