package abuse

import (
	"errors"
	"net/netip"
)

var errBarePort = errors.New("a possible port is not used, since it may be the one that was attacked: name the column src_port")

// settlePorts drops the ports of a column that is named just "port", unless they vary as source ports do. Behind a
// NAT, the port that was attacked would name another subscriber. It reports whether it has dropped any.
func (d *document) settlePorts() (dropped bool) {
	if d.hasSourcePorts() {
		return false
	}
	for i := range d.rows {
		if r := &d.rows[i]; r.isBarePort && r.Port != 0 {
			r.Port = 0
			dropped = dropped || r.Accuses
		}
	}
	return dropped
}

// hasSourcePorts reports whether the bare ports are spread over the range, as those of clients are.
func (d *document) hasSourcePorts() bool {
	const (
		firstUserPort  = 1024 // RFC 6335 §6
		firstEphemeral = 32768
		manyPorts      = 20 // a NAT also gives low ports, but no bots attack so many
	)
	rows := map[netip.AddrPort]bool{}
	hostsOfPort := map[uint16]int{}
	system, ephemeral, commonest := 0, 0, 0
	for i := range d.rows {
		r := &d.rows[i]
		pair := netip.AddrPortFrom(r.Addr, r.Port)
		if !r.isBarePort || r.Port == 0 || rows[pair] {
			continue
		}
		rows[pair] = true
		hostsOfPort[r.Port]++
		commonest = max(commonest, hostsOfPort[r.Port])
		if r.Port < firstUserPort {
			system++
		}
		if r.Port >= firstEphemeral {
			ephemeral++
		}
	}
	isShared := commonest > 1 && commonest*manyPorts > len(rows)
	isSpread := 2*ephemeral > len(rows) || len(hostsOfPort) >= manyPorts
	return isSpread && !isShared && 10*system <= len(rows)
}
