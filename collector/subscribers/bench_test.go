package subscribers

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"
)

// lineSession returns a record of the nth line, with an IPv4 address and, if it is dual-stack, a /56.
func lineSession(kind Kind, n int, when time.Time, dualStack bool) Update {
	u := Update{Kind: kind, Name: fmt.Sprintf("line%07d@example.net", n), Session: fmt.Sprintf("%016X", n), NAS: "bng", Time: when}
	u.Prefixes = []netip.Prefix{netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)}), 32)}
	if dualStack {
		delegated := netip.AddrFrom16([16]byte{0x20, 0x01, 0x0d, 0xb8, byte(n >> 16), byte(n >> 8), byte(n)})
		u.Prefixes = append(u.Prefixes, netip.PrefixFrom(delegated, 56))
	}
	return u
}

func heapMB() float64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc) / 1e6
}

// BenchmarkMillionSessions gives the heap and the file for a million sessions, and how long a restart takes.
// After a reconnect the table also has each line's former session.
func BenchmarkMillionSessions(b *testing.B) {
	const lines = 1_000_000
	f := func(name string, dualStack, reconnect bool) {
		b.Run(name, func(b *testing.B) {
			keys, _ := newKeys(b)
			for b.Loop() {
				path := filepath.Join(b.TempDir(), "subscribers")
				open := func() *Store {
					s, err := Open(path, keys, 1, func() time.Time { return at("0s") })
					if err != nil {
						b.Fatal(err)
					}
					return s
				}
				before, store := heapMB(), open()
				for n := range lines {
					if reconnect {
						former := lineSession(Stop, (n+1)%lines, at("-1m"), dualStack)
						former.Name, former.Session = lineSession(Stop, n, at("0s"), false).Name, fmt.Sprintf("F%015X", n)
						store.Apply(former.lasting(24 * time.Hour))
					}
					store.Apply(lineSession(Start, n, at("0s"), dualStack))
					if n%10_000 == 0 && store.Sync() != nil {
						b.Fatal("cannot save")
					}
				}
				if err := store.Close(); err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(heapMB()-before, "heap-MB")
				runtime.KeepAlive(store)
				began := time.Now()
				if err := open().Close(); err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(time.Since(began).Seconds(), "restart-s")
				info, err := os.Stat(path)
				if err != nil {
					b.Fatal(err)
				}
				b.ReportMetric(float64(info.Size())/1e6, "file-MB")
			}
		})
	}
	f("IPv4", false, false)
	f("dual-stack", true, false)
	f("IPv4, reconnected", false, true)
	f("dual-stack, reconnected", true, true)
}
