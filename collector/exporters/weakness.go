package exporters

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/collector/quality"
)

// Weakness is something that an exporter's records cannot prove.
type Weakness struct {
	Kind string `json:"kind"` // one of [WeaknessKinds]
	Says string `json:"says"` // what is wrong
	Cost string `json:"cost"` // which bots are missed, or who may be accused
	Fix  string `json:"fix"`  // the setting that mends it
	// Accepted says that the exporter's entry in the configuration states it. It then raises no alert.
	Accepted bool `json:"accepted"`
}

// String returns the three sentences of a weakness.
func (w Weakness) String() string { return w.Says + " " + w.Cost + " " + w.Fix }

// WeaknessKinds are the values of [Weakness.Kind].
var WeaknessKinds = []string{noFlags.Kind, firstFlags.Kind, noTypes.Kind, unstatedSampling.Kind, oneDirection, spoofing}

const oneDirection, spoofing = "one_direction", "spoofed_sources"

var (
	noFlags = Weakness{
		Kind: "no_tcp_flags",
		Says: "The records have no TCP flags.",
		Cost: "TCP scans and SYN floods are found only in unsampled flows of both directions. Brute force at one server, ACK and HTTP floods and attempts to reach a dead C2 server are missed.",
		Fix:  "Export tcpControlBits (element 6), as with \"collect transport tcp flags\" on Cisco or the field %flg of nfdump.",
	}
	firstFlags = Weakness{
		Kind: "first_packet_tcp_flags",
		Says: "The TCP flags are those of each flow's first packet only, as on MikroTik RouterOS.",
		Cost: "Packet sizes decide whether a connection was answered, so floods whose packets differ in size are missed.",
		Fix:  "Export the flags of all packets if the router can. Otherwise set tcp_flags: first for this exporter.",
	}
	noTypes = Weakness{
		Kind: "no_icmp_types",
		Says: "The ICMP records have no message type.",
		Cost: "Ping sweeps, ping floods and UDP scans that get \"port unreachable\" are missed.",
		Fix:  "Export icmpTypeCodeIPv4 and icmpTypeCodeIPv6 (elements 32 and 139), as with \"match transport icmp ipv4 type\" on Cisco.",
	}
	unstatedSampling = Weakness{
		Kind: "unstated_sampling",
		Says: "The flows look sampled, but the records state no sampling rate.",
		Cost: "Floods count only their sampled packets, so most are missed. Other counters are a guess, at 1:1024.",
		Fix:  "Export the sampler table, as with \"option sampler-table\" on Cisco, or set sampling: {default: N} for this exporter (1 if it does not sample).",
	}
)

// directionWeaknesses has the weakness of an exporter with each only direction.
var directionWeaknesses = map[Direction]Weakness{
	Outbound: {
		Kind: oneDirection,
		Says: "One direction only: outbound from customers.",
		Cost: "This is enough to find port scans, spam, C2 connections and P2P botnets. Unanswered traffic cannot be recognised, so UDP scans and some floods are missed.",
		Fix:  "Meter ingress traffic on the uplinks too, or set directions: outbound for this exporter.",
	},
	Inbound: {
		Kind: oneDirection,
		Says: "One direction only: inbound to customers.",
		Cost: "Bots are missed, because findings are based on what customers send.",
		Fix:  "Export outbound traffic too. If another collector receives it, set directions: inbound for this exporter.",
	},
	Unknown: {
		Kind: oneDirection,
		Says: "One direction only.",
		Cost: "Outbound traffic from customers is enough, but inbound traffic alone is not.",
		Fix:  "Set collector.customers to see which direction this router exports.",
	},
}

// Weaknesses returns those of an exporter, the gravest first.
func (r *Registry) Weaknesses(from netip.Addr, nowMS int64) (all []Weakness) {
	set, reading := r.settings(from), r.reading(from)
	add := func(w Weakness, accepted bool) {
		w.Accepted = accepted
		all = append(all, w)
	}
	if uplinks, spoofed := r.proposedUplinks(from); spoofed > 0 {
		add(spoofedOn(uplinks), false)
	}
	if w, ok := directionWeaknesses[r.onlyDirection(from, nowMS)]; ok {
		add(w, set.Directions != "")
	}
	if reading.Unstated && reading.Multiplied == 0 {
		add(unstatedSampling, false)
	}
	switch reading.Flags {
	case quality.NoFlags:
		add(noFlags, set.TCPFlags != "")
	case quality.FirstFlags:
		add(firstFlags, set.TCPFlags != "")
	}
	if reading.ICMPTypes == quality.NoTypes {
		add(noTypes, set.ICMPTypes != "")
	}
	return all
}

func spoofedOn(uplinks []uint32) Weakness {
	return Weakness{
		Kind: spoofing,
		Says: "Packets with a customer's source address enter on interfaces that seem to lead to the Internet.",
		Cost: "If they are spoofed, they can put an innocent customer on the infected list.",
		Fix:  "Drop them at the edge (BCP 38), and " + setUplinks(uplinks),
	}
}

func setUplinks(uplinks []uint32) string {
	indexes := make([]string, len(uplinks))
	for i, index := range uplinks {
		indexes[i] = strconv.FormatUint(uint64(index), 10)
	}
	return fmt.Sprintf("set uplinks: [%s] for this exporter, if no customer is behind these interfaces.", strings.Join(indexes, ", "))
}

// proposedUplinks returns the interfaces that seem to lead to the Internet, and how many records with a
// customer's source were seen to enter there. It returns none once the operator has listed uplinks.
func (r *Registry) proposedUplinks(from netip.Addr) (uplinks []uint32, spoofed int) {
	if r.settings(from).Uplinks != nil {
		return nil, 0
	}
	return r.seenUplinks(from)
}

func (r *Registry) seenUplinks(from netip.Addr) (uplinks []uint32, spoofed int) {
	r.profiles.mu.Lock()
	defer r.profiles.mu.Unlock()
	if p := r.profiles.of[from]; p != nil {
		return p.Uplinks()
	}
	return nil, 0
}

// onlyDirection returns the only direction of an exporter's flows, as it is set or learnt, or "".
func (r *Registry) onlyDirection(from netip.Addr, nowMS int64) Direction {
	switch set := r.settings(from).Directions; set {
	case Both:
		return ""
	case Outbound, Inbound:
		return set
	}
	_, only, _ := r.reverse.of(from, nowMS)
	return only
}

// Split reports whether an exporter has inbound flows only, so that another collector may have the outbound ones.
func (r *Registry) Split(nowMS int64) bool {
	return slices.ContainsFunc(r.reverse.exporters(), func(from netip.Addr) bool { return r.onlyDirection(from, nowMS) == Inbound })
}
