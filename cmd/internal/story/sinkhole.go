package story

import (
	"fmt"
	"net/netip"
	"strings"
	"time"
)

// sinkholeColumns are some of those in Shadowserver's report event4_sinkhole.
const sinkholeColumns = "timestamp,protocol,src_ip,src_port,src_asn,src_geo,src_naics,dst_ip,dst_port,public_source,infection,family,tag\n"

// sinkhole writes a report with a row for each line, as the Internet saw that at the time of the row. It
// leaves out a line that was not connected then, or whose malware was not there or was blocked.
func (w *world) sinkhole(c *call) error {
	ago := option(c, "ago", time.Hour, parseDuration)
	within := option(c, "within", time.Second, parseDuration)
	family := c.text("family", "andromeda")
	words, err := c.rest("WHO", "FILE")
	if err != nil {
		return err
	}
	lines, err := w.network.find(words[0])
	if err != nil {
		return err
	}
	infections := w.infections()
	var text strings.Builder
	text.WriteString(sinkholeColumns)
	for _, l := range lines {
		earlier := time.Duration(w.rng.Int64N(int64(within))).Truncate(time.Second)
		at := time.Now().Add(-ago - earlier)
		source := l.outsideAt(at, uint16(32768+w.rng.IntN(28000)))
		isClean := infections[l] != nil && !infections[l].has(at)
		if !source.IsValid() || isClean || !l.reachesC2(at) {
			continue
		}
		fmt.Fprintf(&text, "%s,tcp,%s,%d,64496,ZZ,,192.0.2.80,80,,%[4]s,%[4]s,%[4]s\n", at.UTC().Format(time.DateTime), source.Addr(), source.Port(), family)
	}
	return w.writeFile(words[1], text.String())
}

// outsideAt returns what the Internet saw of a line's own port at a time, zero if it was not connected.
func (l *line) outsideAt(t time.Time, port uint16) netip.AddrPort {
	if s := l.sessionAt(t); s != nil {
		return s.outside(port)
	}
	return netip.AddrPortFrom(l.address, port)
}
