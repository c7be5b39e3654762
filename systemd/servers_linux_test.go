package systemd

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
)

// inNetwork calls open in the machine's network, where the sockets that it opens stay.
func (m *machine) inNetwork(open func()) {
	m.t.Helper()
	runtime.LockOSThread()
	var namespaces []*os.File
	for _, process := range []any{m.pid, "thread-self"} {
		f, err := os.Open(fmt.Sprintf("/proc/%v/ns/net", process))
		if err != nil {
			m.t.Fatal(err)
		}
		defer f.Close()
		namespaces = append(namespaces, f)
	}
	enter := func(namespace *os.File) {
		if err := unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err != nil {
			m.t.Fatal(err)
		}
	}
	enter(namespaces[0])
	open()
	enter(namespaces[1])
	runtime.UnlockOSThread()
}

// serveAs lets a handler stand in for HTTPS servers of the Internet, which the machine cannot reach.
func (m *machine) serveAs(handler http.Handler, hosts ...string) {
	m.t.Helper()
	m.run("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout /tmp/test.key -out /etc/ssl/certs/test.pem " +
		"-addext subjectAltName=DNS:" + strings.Join(hosts, ",DNS:"))
	m.run("echo 127.0.0.1 localhost " + strings.Join(hosts, " ") + " >/etc/hosts")
	pair, err := tls.LoadX509KeyPair(m.path("/etc/ssl/certs/test.pem"), m.path("/tmp/test.key"))
	if err != nil {
		m.t.Fatal(err)
	}
	server := &httptest.Server{Config: &http.Server{Handler: handler}, TLS: &tls.Config{Certificates: []tls.Certificate{pair}}}
	m.inNetwork(func() { server.Listener, err = net.Listen("tcp", "127.0.0.1:443") })
	if err != nil {
		m.t.Fatal(err)
	}
	server.StartTLS()
	m.t.Cleanup(server.Close)
}
