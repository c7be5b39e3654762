package crash

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

// secret is an address as a number and as text: 203.0.113.77.
const secret = uint32(0xcb00714d)

// The kernel gives SIGABRT to the main thread, and the runtime prints no stack for a goroutine that
// runs on another one. A call from init keeps the main goroutine on the main thread.
func init() { runtime.LockOSThread() }

// TestMain lets the tests run this binary as a program that dies, and as its filter.
func TestMain(m *testing.M) {
	switch {
	case len(os.Args) == 2 && os.Args[1] == Command:
		if Run(os.Stdout, os.Stdin) != nil {
			os.Exit(1)
		}
	case os.Getenv("CRASH") != "":
		if _, err := Guard(); err != nil {
			os.Exit(3)
		}
		_, _ = os.Stderr.WriteString("listens on 192.0.2.1:2055\n")
		die(os.Getenv("CRASH"), secret, [2]uint64{uint64(secret), 0xcb00714d0000ffff}, "203.0.113.77")
	default:
		os.Exit(m.Run())
	}
}

//go:noinline
func die(how string, addr uint32, pair [2]uint64, text string) {
	switch how {
	case "panic":
		panic("no route to " + text + ", 2001:db8::77 and [2001:db8::77]:443")
	case "exit":
		Exit(1)
	case "value":
		panic(addr)
	case "nil":
		var p *[2]uint64
		*p = pair
	case "abort":
		_ = syscall.Kill(os.Getpid(), syscall.SIGABRT)
		for end := time.Now().Add(time.Minute); time.Now().Before(end); {
			pair[0] ^= uint64(addr) // keeps them in registers
		}
	}
}

// However a process dies, its last words say where, and show no address that was in its
// arguments, registers or messages. What it says before is left alone.
func TestGuard(t *testing.T) {
	for how, want := range map[string]string{
		"panic": "panic: no route to [address], [address] and [[address]]:443",
		"value": "panic: ",
		"nil":   "nil pointer dereference",
		"abort": "SIGABRT: abort",
	} {
		cmd := exec.Command(os.Args[0])
		cmd.Env = append(os.Environ(), "CRASH="+how, "GOTRACEBACK=all")
		out, err := cmd.CombinedOutput()
		if err == nil {
			t.Errorf("%s: the process did not die", how)
		}
		got := string(out)
		for _, want := range []string{"listens on 192.0.2.1:2055\n", want, "internal/crash.die(...)", "crash_test.go:"} {
			if !strings.Contains(got, want) {
				t.Errorf("%s: got %s\nwant %q in it", how, got, want)
			}
		}
		for _, leak := range []string{"cb00714d", "3405803853", "203.0.113.77", "db8::77", "rax"} {
			if strings.Contains(got, leak) {
				t.Errorf("%s: %q is in %s", how, leak, got)
			}
		}
	}
}
