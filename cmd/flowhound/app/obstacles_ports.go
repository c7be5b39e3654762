package app

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
)

const flowPortsKey = "collector.listen"

// port is an address on which the appliance listens.
type port struct{ key, network, address string }

func (c Config) ports() (ports []port) {
	add := func(key, network string, addresses ...string) {
		for _, address := range addresses {
			if address != "" {
				ports = append(ports, port{key, network, address})
			}
		}
	}
	add("http.listen", "tcp", c.HTTP.Listen)
	add(flowPortsKey, "udp", c.Collector.Listen...)
	add("collector.sessions.listen", "tcp", c.Collector.Sessions.Listen...)
	add("collector.subscribers.radius.listen", "udp", c.Collector.Subscribers.RADIUS.Listen)
	add("detector.listen", "tcp", c.Detector.Listen)
	add("log.listen", "tcp", c.Log.Listen)
	if c.Runs(ReportService) {
		add("report.listen", "tcp", c.Report.Listen)
	}
	return ports
}

// portObstacles asks the kernel's tables. A trial would take the port, and its packets, from an
// appliance that starts at that moment.
func (c Config) portObstacles(self ownProcesses, unit *sandbox) (found []error) {
	taken := map[string][]socket{"tcp": boundSockets("tcp"), "udp": boundSockets("udp")}
	for _, p := range c.ports() {
		wanted, err := p.resolve()
		if err == nil {
			err = wanted.checkFree(taken[p.network], self)
		}
		if err == nil && unit != nil {
			err = unit.admitPort(wanted)
		}
		if err != nil {
			found = append(found, fmt.Errorf("%s: %s %s: %w", p.key, p.network, p.address, err))
			continue
		}
		taken[p.network] = append([]socket{wanted}, taken[p.network]...) // a key says more than the process that holds its port
	}
	return found
}

// resolve fails for an address that this machine lacks.
func (p port) resolve() (socket, error) {
	address, err := net.ResolveUDPAddr("udp", p.address)
	if err != nil {
		return socket{}, err
	}
	anyPort, err := net.ListenUDP("udp", &net.UDPAddr{IP: address.IP, Zone: address.Zone})
	if err != nil {
		return socket{}, fmt.Errorf("this machine does not have the address %s", address.IP)
	}
	return socket{ip: address.IP, port: address.Port, key: p.key}, anyPort.Close()
}

// admitPort refuses a privileged port. One for flows may come from a socket unit.
func (s *sandbox) admitPort(wanted socket) error {
	if s.bindsLowPorts || wanted.key == flowPortsKey || wanted.port == 0 {
		return nil
	}
	lowest := 1024
	if text, err := os.ReadFile("/proc/sys/net/ipv4/ip_unprivileged_port_start"); err == nil {
		_, _ = fmt.Sscan(string(text), &lowest)
	}
	if wanted.port < lowest {
		return fmt.Errorf("flowhound.service may not listen on a port below %d", lowest)
	}
	return nil
}

// socket is either open, and has an inode, or is wanted by a key.
type socket struct {
	ip    net.IP
	port  int
	inode string
	key   string
}

func (s socket) overlaps(other socket) bool {
	if s.port == 0 || s.port != other.port {
		return false
	}
	return s.covers(other.ip) || other.covers(s.ip)
}

func (s socket) covers(ip net.IP) bool {
	if s.ip.Equal(net.IPv4zero) {
		return ip.To4() != nil
	}
	return s.ip == nil || s.ip.IsUnspecified() || s.ip.Equal(ip)
}

func (s socket) checkFree(taken []socket, self ownProcesses) error {
	for _, other := range taken {
		if !s.overlaps(other) || other.key == s.key {
			continue
		}
		if other.key != "" {
			return fmt.Errorf("address already in use by %s", other.key)
		}
		if holder := holderOf(other.inode); !self.include(holder, s.key) {
			return fmt.Errorf("address already in use by %s: stop it, or choose another port", holder)
		}
	}
	return nil
}

// boundSockets returns the sockets of "tcp" or "udp" that have no peer, and none without /proc.
func boundSockets(network string) (bound []socket) {
	v4, _ := os.ReadFile("/proc/self/net/" + network)
	v6, _ := os.ReadFile("/proc/self/net/" + network + "6")
	for line := range strings.Lines(string(v4) + string(v6)) {
		const local, remote, inode = 1, 2, 9 // columns, proc_net(5)
		fields := strings.Fields(line)
		if len(fields) <= inode || !strings.HasSuffix(fields[remote], ":0000") {
			continue
		}
		s := socket{inode: fields[inode]}
		var words []byte
		if _, err := fmt.Sscanf(fields[local], "%X:%X", &words, &s.port); err != nil {
			continue
		}
		for word := range slices.Chunk(words, 4) {
			s.ip = binary.NativeEndian.AppendUint32(s.ip, binary.BigEndian.Uint32(word))
		}
		bound = append(bound, s)
	}
	return bound
}

// process holds a socket. The zero value is one that this user may not inspect.
type process struct {
	pid   int
	name  string
	files []string // that it has open
}

func (p process) String() string {
	if p.pid == 0 {
		return "another program"
	}
	return fmt.Sprintf("%q (process %d)", p.name, p.pid)
}

func holderOf(inode string) process {
	link := "socket:[" + inode + "]"
	all, _ := procfs.AllProcs()
	for _, p := range all {
		if files, _ := p.FileDescriptorTargets(); slices.Contains(files, link) {
			name, _ := p.Comm()
			return process{p.PID, name, files}
		}
	}
	return process{}
}

// ownProcesses tells the processes of this node from other programs.
type ownProcesses struct {
	stateDir  string
	isRunning bool // its appliance answers
	isService bool // systemd may hold its ports for flows
}

// include reports whether a process may hold the port of a key for this node.
func (o ownProcesses) include(p process, key string) bool {
	mayBe := func(name string) bool { return p.pid == 0 || p.name == name }
	if o.isService && key == flowPortsKey && mayBe("systemd") {
		return true
	}
	if o.isRunning && mayBe("flowhound") {
		return true
	}
	// An appliance that replays its log does not answer yet.
	dir, err := filepath.EvalSymlinks(absolute(o.stateDir))
	return err == nil && slices.Contains(p.files, filepath.Join(dir, "lock"))
}
