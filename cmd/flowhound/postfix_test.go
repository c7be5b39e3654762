package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

const (
	smtpPassword = "the password of flowhound"
	// toMaildir is the delivery agent that writes each mail to a file.
	toMaildir = "virtual"
)

// postfix is Debian's Postfix on loopback, as testdata/mail configures it. It wants STARTTLS and a login.
type postfix struct {
	appliance
	dir     string
	address string // host:port
}

// startPostfix starts a server that passes the desk's mail to a delivery agent, a command of master.cf.
func startPostfix(t *testing.T, agent string) *postfix {
	if os.Geteuid() != 0 {
		peer.Missing(t, "Postfix needs root")
	}
	p := &postfix{appliance: appliance{t: t}, dir: t.TempDir(), address: peer.FreeTCP(t)}
	runPeer(t, "", "install", "-d", p.path("queue"), p.path("sasl"))
	services := fmt.Sprintf("%s inet n - n - - smtpd\ndesk unix - n n - 4 %s\n", p.address, agent)
	writeText(t, p.path("master.cf"), textOf("testdata/mail/master.cf")+services)
	writeText(t, p.path("main.cf"), textOf("testdata/mail/main.cf"))
	writeText(t, p.path("sasl/smtpd.conf"), "mech_list: PLAIN LOGIN\nsasldb_path: "+p.path("logins")+"\n")
	writeText(t, p.path("password"), smtpPassword+"\n")
	runPeer(t, smtpPassword, "saslpasswd2", "-p", "-c", "-f", p.path("logins"), "-u", "isp.example", "flowhound")
	runPeer(t, "", "openssl", "req", "-x509", "-newkey", "rsa:2048", "-noenc", "-subj", "/CN=mail.isp.example",
		"-addext", "subjectAltName=IP:127.0.0.1", "-keyout", p.path("key.pem"), "-out", p.path("ca.pem"))

	// Postfix's daemons give up root.
	runPeer(t, "", "chmod", "a+rX", filepath.Dir(p.dir), p.dir, p.path("sasl/smtpd.conf"), p.path("logins"))
	runPeer(t, "", "install", "-d", "-o", "nobody", p.path("mailbox"))
	runPeer(t, "", "postfix", "-c", p.dir, "check")

	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log of Postfix:\n%s", textOf(p.path("log")))
		}
	})
	p.startMaster()
	return p
}

// runPeer runs another program to its end, and returns its standard output.
func runPeer(t *testing.T, stdin, program string, args ...string) []byte {
	t.Helper()
	cmd := exec.Command(peer.Need(t, program), args...)
	cmd.Stdin = strings.NewReader(stdin)
	cmd.Stderr = new(peer.Said)
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", cmd, err, out, cmd.Stderr)
	}
	return out
}

func (p *postfix) path(name string) string { return filepath.Join(p.dir, name) }

func (p *postfix) startMaster() {
	p.startGroup(exec.Command("/usr/lib/postfix/sbin/master", "-d", "-c", p.dir), p.address)
}

// startGroup starts a server that forks, and waits until it listens. The test's end kills all its processes.
func (a *appliance) startGroup(cmd *exec.Cmd, address string) {
	a.t.Helper()
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	a.start(cmd)
	a.t.Cleanup(func() {
		if cmd.ProcessState == nil {
			a.killGroup(address)
		}
	})
	a.await("listener of "+cmd.Path, hangTimeout, func() bool { return acceptsTCP(address) })
}

// killGroup kills all processes of a server, and waits until its address is free.
func (a *appliance) killGroup(address string) {
	a.t.Helper()
	if err := syscall.Kill(-a.cmd.Process.Pid, syscall.SIGKILL); err != nil {
		a.t.Fatal(err)
	}
	_ = a.cmd.Wait() // it reports the kill
	a.await("end of "+a.cmd.Path, hangTimeout, func() bool { return !acceptsTCP(address) })
}

func acceptsTCP(address string) bool {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return false
	}
	conn.Close()
	return true
}

// delivered returns the files that toMaildir has written.
func (p *postfix) delivered() []string {
	files, _ := filepath.Glob(p.path("mailbox/abuse/new/*")) // the pattern is valid
	return files
}

// awaitEmptyQueue waits until the server has delivered all that it has accepted.
func (p *postfix) awaitEmptyQueue() {
	p.t.Helper()
	p.await("empty queue", hangTimeout, func() bool {
		return len(runPeer(p.t, "", "postqueue", "-c", p.dir, "-j")) == 0
	})
}
