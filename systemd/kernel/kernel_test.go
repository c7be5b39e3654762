package kernel

import (
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A socket that nobody reads drops what does not fit, and the kernel counts it.
func TestDrops(t *testing.T) {
	e := start(t)
	for _, address := range []string{"127.0.0.1", "::1"} {
		socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(address)})
		if err != nil {
			t.Logf("%s not tried: %v", address, err) // a machine without IPv6
			continue
		}
		defer socket.Close()
		if err := socket.SetReadBuffer(4096); err != nil {
			t.Fatal(err)
		}
		send(t, socket.LocalAddr(), 5000)
		port := socket.LocalAddr().(*net.UDPAddr).Port
		series := fmt.Sprintf(`udp_drops_total{port="%d",reason="receive_buffer"}`, port)
		for end := time.Now().Add(time.Minute); ; { // a busy machine delivers late
			want := parse(t, udpSocket(t, port)[12])
			got := e.value(series)
			if got == want && want > 0 {
				t.Logf("%s: %v drops of 5000 datagrams, as /proc says", address, got)
				break
			}
			if time.Now().After(end) {
				t.Errorf("%s port %d: got %v drops, /proc says %v", address, port, got, want)
				break
			}
		}
	}
}

// send sends datagrams.
func send(t *testing.T, to net.Addr, count int) {
	t.Helper()
	c, err := net.Dial("udp", to.String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for range count {
		if _, err := c.Write(make([]byte, 1000)); err != nil {
			t.Fatal(err)
		}
	}
}

// udpSocket returns what /proc says of the socket of a port: its fifth field has the
// bytes to read, its last one the drops.
func udpSocket(t *testing.T, port int) []string {
	t.Helper()
	for _, file := range []string{"/proc/net/udp", "/proc/net/udp6"} {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(string(data)) {
			if f := strings.Fields(line); len(f) > 12 && strings.HasSuffix(f[1], fmt.Sprintf(":%04X", port)) {
				return f
			}
		}
	}
	t.Fatalf("no port %d in /proc/net/udp", port)
	return nil
}

// Threads that share one processor wait for it, as long as their schedstat says.
func TestRunQueueWait(t *testing.T) {
	if others, _ := exec.Command("pgrep", "-x", "flowhound").Output(); len(others) > 0 {
		t.Skipf("FlowHound runs on this machine, and would be measured too: process %s", others)
	}
	e := start(t)
	worker := work(t, "burn")
	const sum = "flowhound_run_queue_wait_seconds_sum"
	worker.line() // its threads are there
	// A stopped process has left the processor with every thread: both sums are
	// complete.
	stopped := func() (metric, schedstat float64) {
		worker.stop()
		metric, schedstat = e.value(sum), worker.waited()
		worker.signal(syscall.SIGCONT)
		return metric, schedstat
	}
	metric, schedstat := stopped()
	for end := schedstat + 1; worker.waited() < end; {
		time.Sleep(10 * time.Millisecond)
	}
	metricAfter, schedstatAfter := stopped()
	got, want := metricAfter-metric, schedstatAfter-schedstat
	if math.Abs(got-want) > 0.01*want {
		t.Errorf("got %.6f s in the run queue, schedstat says %.6f s", got, want)
	}
	t.Logf("%.6f s in the run queue, schedstat says %.6f s", got, want)
}

// The wait of a datagram is the time between its sending and its reading.
func TestDatagramWait(t *testing.T) {
	e := start(t)
	reader := work(t, "read")
	address, err := net.ResolveUDPAddr("udp", reader.line())
	if err != nil {
		t.Fatal(err)
	}
	port := address.Port
	read := func() {
		fmt.Fprintln(reader.in)
		reader.line()
	}
	send(t, address, 1)
	read() // from now on the socket is known as one of FlowHound's
	before := time.Now()
	send(t, address, 1)
	for strings.HasSuffix(udpSocket(t, port)[4], ":00000000") {
		time.Sleep(time.Millisecond)
	}
	time.Sleep(50 * time.Millisecond)
	const least = 0.025 // the datagram is in the buffer a little before the kernel tells of it
	read()
	most := time.Since(before).Seconds()
	count := e.value(fmt.Sprintf(`flowhound_datagram_wait_seconds_count{port="%d"}`, port))
	sum := e.value(fmt.Sprintf(`flowhound_datagram_wait_seconds_sum{port="%d"}`, port))
	t.Logf("%v datagram waited %v s", count, sum)
	if count != 1 || sum < least || sum > most {
		t.Errorf("got %v datagrams that waited %v s, want 1 of %v to %v s", count, sum, least, most)
	}
}

// Each fsync of a disk flushes its cache once.
func TestFlushes(t *testing.T) {
	e := start(t)
	image := filepath.Join(t.TempDir(), "disk")
	if err := os.WriteFile(image, make([]byte, 1<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("losetup", "--find", "--show", image).CombinedOutput()
	if err != nil {
		t.Skipf("no disk to try it on: losetup: %v: %s", err, out)
	}
	device := strings.TrimSpace(string(out))
	defer exec.Command("losetup", "--detach", device).Run()
	disk, err := os.OpenFile(device, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	count := fmt.Sprintf(`disk_flush_seconds_count{device="%s"}`, filepath.Base(device))
	before := e.value(count)
	for i := range 50 {
		for _, place := range []int64{0, 1 << 19} { // two writes for each flush
			if _, err := disk.WriteAt([]byte{byte(i)}, place); err != nil {
				t.Fatal(err)
			}
		}
		if err := disk.Sync(); err != nil {
			t.Fatal(err)
		}
	}
	if got := e.value(count) - before; got != 50 {
		t.Errorf("got %v flushes of 50 fsyncs", got)
	}
}
