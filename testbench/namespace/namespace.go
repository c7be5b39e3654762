// Package namespace puts processes on one machine that reach each other over a network which
// can lose what they send, each in a network namespace of its own.
package namespace

import (
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
)

// Isolated returns the command that runs another in namespaces of its own, where it may
// make more networks and mount file systems: as root, or as anybody whom the kernel lets
// do so.
func Isolated(command ...string) []string {
	return append([]string{"unshare", "--map-root-user", "--net", "--mount"}, command...)
}

// Network gives each member a network namespace. The zero value has none. This process forwards what they
// send each other, from a namespace that it has for itself: see [Isolated].
type Network struct {
	spaces []*exec.Cmd // each holds a namespace by sleeping in it
	ports  int         // given away
	rules  int         // of what is lost, up to now
}

// connect connects namespace $1, that of process $2, with this one.
const connect = `
ip link set lo up
echo 1 > /proc/sys/net/ipv4/ip_forward
ip link add to$1 type veth peer name eth0 netns $2
ip address add 10.0.$1.1/24 dev to$1
ip link set to$1 up
nsenter --target $2 --net sh -e -c "
	ip link set lo up
	ip address add 10.0.$1.2/24 dev eth0
	ip link set eth0 up
	ip route add default via 10.0.$1.1"`

// Join makes the namespace of another member, and returns what its command begins
// with to run there.
func (n *Network) Join() (command []string, err error) {
	space := exec.Command("sleep", "infinity")
	space.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	if err := space.Start(); err != nil {
		return nil, fmt.Errorf("network namespace: %w", err)
	}
	n.spaces = append(n.spaces, space)
	pid := strconv.Itoa(space.Process.Pid)
	return []string{"nsenter", "--target", pid, "--net"}, Run("sh", "-e", "-c", connect, "sh", strconv.Itoa(len(n.spaces)), pid)
}

// Address returns the address of a member, with a port that no other has.
func (n *Network) Address(member int) string {
	n.ports++
	return fmt.Sprintf("10.0.%d.2:%d", member+1, 8000+n.ports)
}

// Lose loses all that one member sends to another, until the returned function is
// called.
func (n *Network) Lose(from, to int) (mend func() error, err error) {
	n.rules++
	rule := []string{"priority", strconv.Itoa(n.rules), "from", fmt.Sprintf("10.0.%d.2", from+1), "to", fmt.Sprintf("10.0.%d.2", to+1), "blackhole"}
	mend = func() error { return Run(append([]string{"ip", "rule", "delete"}, rule...)...) }
	return mend, Run(append([]string{"ip", "rule", "add"}, rule...)...)
}

// Stop ends the namespaces. Processes in them have to be ended before.
func (n *Network) Stop() {
	for _, space := range n.spaces {
		_ = space.Process.Kill()
		_ = space.Wait()
	}
}

// Run runs a command to its end. The error has what it said.
func Run(command ...string) error {
	if said, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", command[0], err, strings.TrimSpace(string(said)))
	}
	return nil
}
