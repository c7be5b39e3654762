package checklist

import (
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/problem"
)

const (
	// firstPacketWithin is how long after a start a sender may take: routers export once a minute.
	firstPacketWithin = time.Minute
	// lately is how long a misdirected packet counts. A router sends again within that time.
	lately = 5 * time.Minute
	// strayPackets is how many packets a scanner sends to a port at most.
	strayPackets = 2
)

// levelOfWaiting is that of a sender from which nothing usable has come since the start.
func (l *list) levelOfWaiting() problem.Level {
	if l.Now.Sub(l.Collector.Started) < firstPacketWithin {
		return problem.Setup
	}
	return problem.Fault
}

// isOurs reports whether the configuration has an address as that of a router or a BNG.
func (l *list) isOurs(addr netip.Addr) bool {
	c := l.Settings.Collector
	isRouter := slices.ContainsFunc(c.Exporters, func(e exporters.Config) bool { return contains(e.From, addr) })
	return isRouter || contains(c.Subscribers.RADIUS.From, addr)
}

// nameOf returns the address of a sender to a flow port, unless that may be a subscriber's.
func (l *list) nameOf(addr netip.Addr) string {
	if !l.isOurs(addr) && contains(l.Settings.Collector.Customers, addr) {
		return "an address in collector.customers"
	}
	return addr.Unmap().String()
}

func (l *list) nameOfRouter(s exporters.Sender) string {
	if s.Configured {
		return s.Name
	}
	return l.nameOf(s.Address)
}

func contains(prefixes []config.Prefix, addr netip.Addr) bool {
	return slices.ContainsFunc(prefixes, func(p config.Prefix) bool { return p.Contains(addr.Unmap()) })
}

// hasFlows reports whether flow records have arrived since the start.
func (l *list) hasFlows() bool { return l.Collector != nil && l.Collector.Records > 0 }

// hasExportedSince reports whether a flow port has accepted a packet from an address since some time.
func (l *list) hasExportedSince(addr netip.Addr, since time.Time) bool {
	return slices.ContainsFunc(l.Collector.Senders, func(s exporters.Sender) bool {
		return s.Address.Unmap() == addr && s.Last.After(since)
	})
}
