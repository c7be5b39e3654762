//go:build unix

package kea

import (
	"bytes"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/peer"
)

// The settings take the lease file and the interval of its cleanup.
const (
	settings4 = `{"Dhcp4": {
		"interfaces-config": {"interfaces": ["lo/127.0.0.1"], "dhcp-socket-type": "udp"},
		"lease-database": {"type": "memfile", "name": %q, "lfc-interval": %d},
		"store-extended-info": true, "valid-lifetime": 3600,
		"subnet4": [{"id": 1, "subnet": "198.51.100.0/24", "relay": {"ip-addresses": ["127.0.0.1"]},
			"pools": [{"pool": "198.51.100.0/25"}]}]}}`
	settings6 = `{"Dhcp6": {
		"interfaces-config": {"interfaces": ["lo/::1"]},
		"server-id": {"type": "EN", "enterprise-id": 32473, "identifier": "0102", "persist": false},
		"lease-database": {"type": "memfile", "name": %q, "lfc-interval": %d},
		"store-extended-info": true, "valid-lifetime": 3600, "preferred-lifetime": 1800, "mac-sources": ["duid"],
		"subnet6": [{"id": 1, "subnet": "2001:db8::/48", "pools": [{"pool": "2001:db8:0:1::/64"}],
			"pd-pools": [{"prefix": "2001:db8:100::", "prefix-len": 40, "delegated-len": 56}]}]}}`
)

var (
	alice = home{[]byte{2, 0, 0, 0, 0, 0xa1}, "DEU.ACME.0001, flat 2", "olt1 eth 1/1/1"}
	bob   = home{[]byte{2, 0, 0, 0, 0, 0xb0}, "\x00\x06\xfe\x01", "olt1 eth 1/1/2"}

	// namesOf has the names of alice and bob, which are the same over IPv4 and IPv6.
	namesOf = map[string][2]string{
		HWAddress: {"02:00:00:00:00:a1", "02:00:00:00:00:b0"},
		RemoteID:  {"DEU.ACME.0001, flat 2", "00:06:fe:01"},
		CircuitID: {"olt1 eth 1/1/1", "olt1 eth 1/1/2"},
	}
)

// server is a real Kea on loopback, and a follower of its leases.
type server struct {
	*dhcpRelay
	program, settings string
	leases            string
	stop              func()

	follower *Follower
	seen     []subscribers.Update
}

func newServer(t *testing.T, program, settings, loopback string) *server {
	t.Setenv("PATH", os.Getenv("PATH")+":/usr/sbin")
	s := &server{program: peer.Need(t, program), settings: settings, leases: filepath.Join(t.TempDir(), "leases.csv")}
	s.dhcpRelay = newRelay(t, netip.MustParseAddr(loopback))
	s.follower = NewFollower(Config{Files: []string{s.leases}, Name: RemoteID})
	t.Cleanup(s.follower.Close)
	s.start(0)
	return s
}

// start starts Kea, with a cleanup every so many seconds; 0 is never.
func (s *server) start(cleanup int) {
	dir := filepath.Dir(s.leases)
	path := filepath.Join(dir, "kea.json")
	write(s.t, path, fmt.Sprintf(s.settings, s.leases, cleanup))
	cmd := exec.Command(s.program, "-c", path, "-p", fmt.Sprint(s.server.Port()), "-P", fmt.Sprint(portOf(s.conn)))
	cmd.Env = append(os.Environ(), "KEA_PIDFILE_DIR="+s.t.TempDir(), "KEA_LOCKFILE_DIR=none", "KEA_DHCP_DATA_DIR="+dir)
	var log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that kea-lfc ends with it
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.stop = sync.OnceFunc(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
		if s.t.Failed() {
			s.t.Logf("Kea's log:\n%s", &log)
		}
	})
	s.t.Cleanup(s.stop)
}

// await waits until a condition holds.
func (s *server) await(what string, holds func() bool) {
	s.t.Helper()
	for until := time.Now().Add(patience); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(until) {
			s.t.Fatalf("no %s after %v; the follower has seen %q", what, patience, outline(s.seen))
		}
	}
}

// awaitUpdate follows the leases until a new update has an outline, and returns it.
func (s *server) awaitUpdate(want string) subscribers.Update {
	s.t.Helper()
	var at int
	s.await(want, func() bool {
		_ = s.follower.Poll(time.Now(), func(u subscribers.Update) { s.seen = append(s.seen, u) }) // Kea may be renaming
		at = slices.Index(outline(s.seen), want)
		return at >= 0
	})
	u := s.seen[at]
	s.seen = s.seen[at+1:]
	return u
}

// checkFile compares the updates about a prefix under each name. In want, %[1]s is alice and %[2]s bob.
func (s *server) checkFile(prefix netip.Prefix, want ...string) {
	s.t.Helper()
	content, err := os.ReadFile(s.leases)
	if err != nil || !IsLeases(content) {
		s.t.Fatalf("no lease file: %v\n%s", err, content)
	}
	for name, names := range namesOf {
		got := slices.DeleteFunc(read(s.t, string(content), name), func(u subscribers.Update) bool { return u.Prefixes[0] != prefix })
		var named []string
		for _, format := range want {
			named = append(named, fmt.Sprintf(format+"%.0[1]s", names[0], names[1]))
		}
		// A message that was sent again may have been a renewal.
		if got := slices.Compact(outline(got)); !slices.Equal(got, named) {
			s.t.Errorf("by %s: got %q, want %q, in\n%s", name, got, named, content)
		}
	}
}

func TestRealKea4(t *testing.T) {
	began := time.Now().Truncate(time.Second)
	s := newServer(t, "kea-dhcp4", settings4, "127.0.0.1")
	a, inUse := netip.MustParseAddr("198.51.100.7"), netip.MustParseAddr("198.51.100.8")

	s.lease4(alice, a, false)
	lease := s.awaitUpdate("lease 198.51.100.7/32 DEU.ACME.0001, flat 2")
	if lease.Time.Before(began) || lease.Time.After(time.Now()) || lease.Expires.Sub(lease.Time) != time.Hour {
		t.Errorf("got a lease from %v to %v, want an hour from about %v", lease.Time, lease.Expires, began)
	}
	s.await("next second", func() bool { return time.Since(lease.Time) > 1100*time.Millisecond })
	s.lease4(alice, a, true)
	var lastPoll time.Time
	s.await("renewal", func() bool {
		lastPoll = time.Now().Truncate(time.Second)
		return s.awaitUpdate("lease 198.51.100.7/32 DEU.ACME.0001, flat 2").Expires.After(lease.Expires)
	})
	s.send(alice.message4(release4, a, true))
	stop := s.awaitUpdate("stop 198.51.100.7/32 DEU.ACME.0001, flat 2")
	if stop.Time.Before(lastPoll) || stop.Time.After(time.Now()) {
		t.Errorf("got a release at %v, want it after %v", stop.Time, lastPoll)
	}

	s.lease4(bob, a, false)
	if next := s.awaitUpdate("lease 198.51.100.7/32 00:06:fe:01"); next.Time.Before(stop.Time) {
		t.Errorf("the next lease begins at %v, want it after the release at %v", next.Time, stop.Time)
	}
	s.lease4(alice, inUse, false)
	s.send(alice.message4(decline4, inUse, false))
	s.awaitUpdate("stop 198.51.100.8/32 ")
	s.checkFile(netip.PrefixFrom(a, 32), "lease 198.51.100.7/32 %[1]s", "stop 198.51.100.7/32 %[1]s", "lease 198.51.100.7/32 %[2]s")

	s.stop()
	s.start(1)
	s.await("cleanup", func() bool {
		_, err := os.Stat(s.leases + ".2")
		return err == nil
	})
	s.follower.Close() // as after a restart
	s.awaitUpdate("lease 198.51.100.7/32 00:06:fe:01")
}

func TestRealKea6(t *testing.T) {
	probe, err := net.ListenPacket("udp", "[::1]:0")
	if err != nil {
		peer.Missing(t, "no IPv6 on loopback")
	}
	probe.Close()
	s := newServer(t, "kea-dhcp6", settings6, "::1")
	a, p := netip.MustParseAddr("2001:db8:0:1::7"), netip.MustParsePrefix("2001:db8:100:700::/56")

	for _, kind := range []byte{request6, renew6} {
		s.tell6(alice, kind, a, p)
		s.awaitUpdate("lease 2001:db8:100:700::/56 DEU.ACME.0001, flat 2")
	}
	s.tell6(alice, release6, a, p)
	s.awaitUpdate("stop 2001:db8:100:700::/56 DEU.ACME.0001, flat 2")
	s.tell6(bob, request6, a, p)
	s.awaitUpdate("lease 2001:db8:100:700::/56 00:06:fe:01")

	for _, held := range []netip.Prefix{netip.PrefixFrom(a, 128), p} {
		text := held.String()
		s.checkFile(held, "lease "+text+" %[1]s", "stop "+text+" %[1]s", "lease "+text+" %[2]s")
	}
}
