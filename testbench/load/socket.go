package load

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/flowhound/flowhound/testbench/process"
)

// socket is a duplicate of another process's UDP socket, by which its queue
// can be made larger and looked into.
type socket struct{ fd int }

// findSocket waits until p or a child of it has bound the address, and
// duplicates the socket (pidfd_getfd(2)), which needs root or the same user
// without Yama's restrictions.
func findSocket(ctx context.Context, p *process.Process, address netip.AddrPort) (*socket, error) {
	var s *socket
	var failed error
	err := await(ctx, 10*time.Second, func() bool {
		if p.Ended() {
			failed = errors.New("it ended")
			return true
		}
		for _, pid := range p.Tree() {
			if s, failed = socketOf(pid, address); s != nil || failed != nil {
				return true
			}
		}
		return false
	})
	if err = errors.Join(err, failed); err != nil {
		return nil, p.Fault(err)
	}
	return s, nil
}

// socketOf duplicates a process's socket of an address; nil if it has none.
func socketOf(pid int, address netip.AddrPort) (*socket, error) {
	entries, _ := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
	for _, e := range entries {
		link, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/%s", pid, e.Name()))
		if err != nil || !strings.HasPrefix(link, "socket:") {
			continue
		}
		number, _ := strconv.Atoi(e.Name())
		fd, err := duplicate(pid, number)
		if err != nil {
			return nil, err
		}
		kind, _ := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE)
		if kind == unix.SOCK_DGRAM && boundTo(fd, address.Port()) {
			return &socket{fd}, nil
		}
		_ = unix.Close(fd)
	}
	return nil, nil
}

func duplicate(pid, number int) (int, error) {
	pidfd, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return -1, fmt.Errorf("pidfd_open: %w", err)
	}
	defer unix.Close(pidfd)
	fd, err := unix.PidfdGetfd(pidfd, number, 0)
	if err != nil {
		return -1, fmt.Errorf("pidfd_getfd: %w", err)
	}
	return fd, nil
}

func boundTo(fd int, port uint16) bool {
	name, err := unix.Getsockname(fd)
	if err != nil {
		return false
	}
	switch a := name.(type) {
	case *unix.SockaddrInet4:
		return a.Port == int(port)
	case *unix.SockaddrInet6:
		return a.Port == int(port)
	}
	return false
}

// grow gives the receive queue so many bytes, or as many as it may have.
func (s *socket) grow(size int) error {
	if unix.SetsockoptInt(s.fd, unix.SOL_SOCKET, unix.SO_RCVBUFFORCE, size) == nil {
		return nil
	}
	return unix.SetsockoptInt(s.fd, unix.SOL_SOCKET, unix.SO_RCVBUF, size)
}

// memory returns the bytes that waiting packets take, and the packets that the
// kernel dropped (SO_MEMINFO of linux/sock_diag.h).
func (s *socket) memory() (queued, limit, drops uint32) {
	var info [9]uint32
	size := uint32(unsafe.Sizeof(info))
	_, _, errno := unix.Syscall6(unix.SYS_GETSOCKOPT, uintptr(s.fd), unix.SOL_SOCKET, unix.SO_MEMINFO,
		uintptr(unsafe.Pointer(&info)), uintptr(unsafe.Pointer(&size)), 0)
	if errno != 0 {
		panic("BUG: SO_MEMINFO: " + errno.Error())
	}
	return info[0], info[1], info[8]
}

func (s *socket) close() { _ = unix.Close(s.fd) }
