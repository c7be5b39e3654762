package clock

const (
	// setSince is 2005. A clock that nobody has set starts in 1970, 1993, 2000 or 2002, by its vendor.
	setSince = 1_104_537_600 * second
	// wrap is where an uptime of 32 bits wraps: 49.7 days. nfcapd dates IPFIX flows too early by each wrap.
	wrap = 1 << 32
	// leastPaced is for how long two clocks are compared before they have the same pace.
	leastPaced = 5 * second
)

// IsReplay reports whether a recorded time of an exporter is so far from its receive time that the export
// is taken for a replay, which keeps its times.
func IsReplay(exporterMS, receivedMS int64) bool {
	if within(exporterMS-receivedMS, mostSkew) {
		return false
	}
	wasNeverSet := exporterMS < setSince && receivedMS >= setSince
	return !wasNeverSet && !isWrapped(exporterMS-receivedMS)
}

// isWrapped reports whether a time is behind its receipt by whole wraps of an uptime, and by a delay.
func isWrapped(leadMS int64) bool { return leadMS < -mostSkew && (usualAge-leadMS)%wrap <= mostDelay }

// Pace reports whether an exporter's clock runs at the pace of the receive times, if it gained driftMS while
// they advanced by elapsedMS. That of a fast replay does not, and then receive times cannot correct it.
func Pace(elapsedMS, driftMS int64) (isPaced, isDecided bool) {
	return within(driftMS, tolerance), elapsedMS >= leastPaced
}

// IsOnTime reports whether a stored flow ends when a right clock would let it.
func IsOnTime(endMS, receivedMS int64) bool {
	return endMS >= receivedMS-mostAge && !IsAhead(endMS, receivedMS)
}

// IsAhead reports whether a stored flow ends so long after its receipt that its clock is worth correcting.
func IsAhead(endMS, receivedMS int64) bool { return endMS-receivedMS > usualAge }
