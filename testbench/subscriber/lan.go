package subscriber

import "github.com/flowhound/flowhound/internal/flow"

// printerSearch looks for a 3D printer in a private /24 that is not its own, so the probes follow the
// default route.
func printerSearch(d *day) {
	d.during(5).series(254, ignored(1), func(i int) socket { return d.to(nthAfter("10.0.0.1", i), 7125) })
}

// privateWorm probes 8,000 consecutive private addresses for PostgreSQL, 100 a second.
func privateWorm(d *day) {
	d.during(80).series(8000, ignored(1), func(i int) socket { return d.to(nthAfter("172.29.0.0", i), 5432) })
}

// upnp is a Windows PC on a LAN. The first 7 of the group search twice with SSDP. Each time 6 of the
// others answer, and 60 % of those are asked for their description.
func upnp(d *day) {
	const searchers, answers = 7, 6
	if d.place >= searchers || len(d.group) < searchers+answers {
		return
	}
	devices := d.group[searchers:]
	for range 2 {
		d := d.during(10)
		search := d.to(nthAfter("239.255.255.250", 0), 1900)
		d.once(datagrams(udp, 3, 161, 0, 0, 6), search)
		for _, n := range d.rng.Perm(len(devices))[:answers] {
			device := flow.AddrFrom(devices[n])
			d.part(1, 6).once(datagrams(udp, 0, 0, 3, 493, 6), socket{d.self, device, search.port, 1900})
			if d.chance(.6) {
				d.part(2, 1).once(session(230, 3760, 1, 1), d.to(device, 2869))
			}
		}
	}
}

// netBIOS is a Windows PC that announces itself to the broadcast address of its /16 every 12 minutes.
func netBIOS(d *day) {
	broadcast := socket{d.self, nthAfter("198.18.255.255", 0), 138, 138}
	d.every(12*minute, datagrams(udp, 1, 229, 0, 0, 0), func() socket { return broadcast })
}

// swept has no firewall, and resets the probes of 40 scanners that sweep its group. It gets 70 % of
// them. The times of the two directions differ by up to half a second, so a reset may come first.
func swept(d *day) {
	const sweeps = 40
	ports := [...]uint16{3389, 3389, 5900, 5901, 1433, 4028, 7071, 2121, 3000, 27017}
	probe := shape{proto: tcp, inbound: true, in: half{open: packets{1, rstBytes, syn}}}
	reset := shape{proto: tcp, inbound: true, out: half{close: packets{1, rstBytes, rst | ack}}}
	for n := range sweeps {
		if !d.chance(.7) {
			continue
		}
		ends := socket{d.self, sweepers.host(n), ports[n%len(ports)], uint16(49_152 + 373*n)}
		after := float64(n)*d.seconds()/sweeps + 1 + 1.5*float64(d.place)
		skew := d.rng.Float64() - .5
		d.part(after, 0).once(probe, ends)
		d.part(after+skew, 0).once(reset, ends)
	}
}
