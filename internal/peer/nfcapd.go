package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// What fits into a socket's default receive buffer, and what the kernel adds there to each datagram at most.
const (
	queueBytes       = 100_000
	datagramOverhead = 1000
)

// nfcapdTimeout is how long nfcapd may take to start, or to read its queue.
const nfcapdTimeout = time.Minute

// Nfcapd is a running nfcapd that gets export packets on loopback, and loses none.
type Nfcapd struct {
	cmd    *exec.Cmd
	said   Said
	at     netip.AddrPort
	conn   *net.UDPConn
	queued int // bytes that were sent since its queue was empty
}

// StartNfcapd starts an nfcapd that listens at a free IPv4 address and writes into dir. The caller must stop it.
func StartNfcapd(ctx context.Context, at netip.AddrPort, dir string, options ...string) (*Nfcapd, error) {
	return startCollector(exec.CommandContext(ctx, "nfcapd", options...), at, dir)
}

// startCollector starts a command of nfcapd or sfcapd, which have the same options.
func startCollector(cmd *exec.Cmd, at netip.AddrPort, dir string) (*Nfcapd, error) {
	conn, err := net.DialUDP("udp4", nil, net.UDPAddrFromAddrPort(at))
	if err != nil {
		return nil, err
	}
	n := &Nfcapd{cmd: cmd, at: at, conn: conn}
	n.cmd.Args = append(n.cmd.Args, "-b", at.Addr().String(), "-p", strconv.Itoa(int(at.Port())), "-w", dir)
	n.cmd.Stdout = &n.said
	n.cmd.Stderr = &n.said
	if err := n.cmd.Start(); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	if err := n.awaitBound(); err != nil {
		return nil, errors.Join(err, n.Stop())
	}
	return n, nil
}

// Send sends an export packet, when nfcapd's queue has room for it.
func (n *Nfcapd) Send(packet []byte) error {
	size := len(packet) + datagramOverhead
	if n.queued+size > queueBytes {
		if err := n.awaitEmptyQueue(); err != nil {
			return err
		}
	}
	n.queued += size
	_, err := n.conn.Write(packet)
	return err
}

// Stop returns when nfcapd has processed all packets, closed its files and ended.
func (n *Nfcapd) Stop() error {
	if err := errors.Join(n.awaitProcessed(), n.terminate(), n.conn.Close()); err != nil {
		return fmt.Errorf("nfcapd: %w: %s", err, n.said.String())
	}
	return nil
}

// awaitProcessed waits until nfcapd has processed all packets.
func (n *Nfcapd) awaitProcessed() error {
	// A collector that has read this IPFIX message without sets is done with the packet before it.
	if err := n.Send([]byte{1: 10, 3: 16, 15: 0}); err != nil {
		return err
	}
	return n.awaitEmptyQueue()
}

// awaitBound waits until nfcapd says that it has its port. The kernel's list of sockets does not show that:
// it may still have the one that found the port free, in a child that another goroutine is starting.
func (n *Nfcapd) awaitBound() error {
	for begin := time.Now(); time.Since(begin) < nfcapdTimeout; time.Sleep(time.Millisecond) {
		if strings.Contains(n.said.String(), "Bound to") {
			return nil
		}
	}
	return fmt.Errorf("nfcapd has not bound UDP port %d", n.at.Port())
}

// terminate repeats its signal, because nfcapd can overlook one that comes just before it waits for a packet.
func (n *Nfcapd) terminate() error {
	ended := make(chan error)
	go func() { ended <- n.cmd.Wait() }()
	for {
		_ = n.cmd.Process.Signal(syscall.SIGTERM) // Wait tells if it has ended already
		select {
		case err := <-ended:
			return err
		case <-time.After(time.Second):
		}
	}
}

// awaitEmptyQueue waits until nfcapd has read all that was sent to it.
func (n *Nfcapd) awaitEmptyQueue() error {
	// The local port, no remote address, the state, and the bytes in both queues.
	empty := fmt.Sprintf(":%04X 00000000:0000 07 00000000:00000000 ", n.at.Port())
	for begin := time.Now(); time.Since(begin) < nfcapdTimeout; time.Sleep(time.Millisecond) {
		sockets, err := os.ReadFile("/proc/net/udp")
		if err != nil {
			return err
		}
		if strings.Contains(string(sockets), empty) {
			n.queued = 0
			return nil
		}
	}
	return fmt.Errorf("nobody reads UDP port %d", n.at.Port())
}
