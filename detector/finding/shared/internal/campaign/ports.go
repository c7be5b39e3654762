package campaign

import "slices"

func (g *Graph) isPort(server int32) bool { return g.servers[server].Hosts != nil }

// strangersTo returns those of some hosts that are neither among others, nor on a rare port of these.
func (g *Graph) strangersTo(others, hosts []int32) []int32 {
	others = slices.Clone(others)
	slices.Sort(others)
	kin := slices.Clone(others)
	for _, port := range g.ports {
		if on := g.servers[port].Hosts; common(on, others) > 0 {
			kin = append(kin, on...)
		}
	}
	slices.Sort(kin)
	return slices.DeleteFunc(slices.Clone(hosts), func(host int32) bool {
		_, isKin := slices.BinarySearch(kin, host)
		return isKin
	})
}

// isPortOfOneHost reports whether a server is a port whose known bots all use one of its hosts. The port then says
// nothing of its other hosts.
func (f *finder) isPortOfOneHost(server int32) bool {
	if !f.isPort(server) {
		return false
	}
	bots := slices.DeleteFunc(slices.Clone(f.with[server]), func(c int32) bool { return !f.isBot[c] })
	hasAllBots := func(host int32) bool { return common(f.with[host], bots) == len(bots) }
	return slices.ContainsFunc(f.Graph.servers[server].Hosts, hasAllBots)
}

// replacePorts puts the usable hosts of the set's ports in their place, and returns the ports. It reports false
// if the hosts are too many.
func (f *finder) replacePorts() (ports []int32, ok bool) {
	var hosts []int32
	for _, server := range f.servers {
		if !f.isPort(server) {
			hosts = append(hosts, server)
			continue
		}
		ports = append(ports, server)
		hosts = append(hosts, f.Graph.servers[server].Hosts...)
	}
	if ports == nil {
		return nil, true
	}
	slices.Sort(hosts)
	hosts = slices.DeleteFunc(slices.Compact(hosts), func(host int32) bool { return !f.isUsable(host) })
	if len(hosts) > MostServers {
		return nil, false
	}
	f.become(hosts)
	for _, host := range hosts {
		if f.tieOf(host).dilutes {
			f.remove(host)
		}
	}
	return ports, true
}
