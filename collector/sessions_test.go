package collector

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/pem"
	"maps"
	"math/big"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/internal/certificate"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// ipfix returns the messages of n records between hosts that come again.
func ipfix(t *testing.T, n int, nowMS int64, mtu int) [][]byte {
	t.Helper()
	var records []flow.Record
	for i := range n {
		r := flow.Record{Src: flow.AddrFrom(netip.AddrFrom4([4]byte{10, 1, byte(i % 7), byte(i % 251)})),
			Dst: flow.AddrFrom(netip.AddrFrom4([4]byte{192, 0, 2, byte(1 + i%83)})), Packets: 10 * uint64(1+i%5), Bytes: 1000,
			StartMS: nowMS - 1000, EndMS: nowMS - int64(i%500), SrcPort: 5000, DstPort: uint16(i % 3), Proto: 6, Sampling: 10}
		if i%10 == 0 {
			r.Src = flow.AddrFrom(netip.MustParseAddr("2001:db8:1:1::a"))
			r.Dst = flow.AddrFrom(netip.MustParseAddr("2001:db8:2:2::b"))
			r.DstPort = 443 // a contact keeps one port, and Kafka no order
		}
		records = append(records, r)
	}
	return encode(t, exporter.Config{Protocol: exporter.IPFIX, BootMS: nowMS - 1e6, MTU: mtu, TemplateEvery: 1 << 30, Sampling: 10}, records, nowMS)
}

// certify writes a certificate for 127.0.0.1 that is its own authority and
// returns the settings that use it for both sides, and an exporter's.
func certify(t *testing.T) (certificate.Files, *tls.Config) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IsCA: true,
		BasicConstraintsValid: true, IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	put := func(name, kind string, b []byte) string {
		p := filepath.Join(dir, name)
		if err := os.WriteFile(p, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: b}), 0o600); err != nil {
			t.Fatal(err)
		}
		return p
	}
	s := certificate.Files{Certificate: put("cert", "CERTIFICATE", der), Key: put("key", "PRIVATE KEY", secret)}
	s.ClientCA = s.Certificate
	pool := x509.NewCertPool()
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	pool.AddCert(leaf)
	return s, &tls.Config{RootCAs: pool, Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}
}

// eventually waits for something that must come; sockets keep to no bubble.
func (r *rig) eventually(what string, f func() bool) {
	r.t.Helper()
	for range 6000 {
		if f() {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	r.t.Fatalf("never: %s", what)
}

func multiset(contacts []flow.Contact) map[flow.Contact]int {
	m := make(map[flow.Contact]int)
	for _, c := range contacts {
		m[c]++
	}
	return m
}

// An IPFIX stream gives the same contacts over UDP, over TCP and over TLS.
func TestSessionsGiveTheContactsOfUDP(t *testing.T) {
	const n = 5000
	files, client := certify(t)
	keys := filepath.Join(t.TempDir(), "keys")
	exported := time.Now()
	messages := ipfix(t, n, exported.UnixMilli(), 0)
	run := func(change func(*Config), send func(r *rig)) map[flow.Contact]int {
		t.Helper()
		r := startRig(t, setup{keys: keys, config: func(c *Config) {
			c.Exporters = []exporters.Config{{Name: "edge", From: []config.Prefix{{Prefix: netip.MustParsePrefix("127.0.0.1/32")}}}}
			c.Contacts = 1 << 16 // one flush: the same contacts whatever came when
			change(c)
		}})
		r.clock.Store(int64(time.Until(exported))) // each run receives the messages at their export time
		send(r)
		r.eventually("all records", func() bool { return r.collected() == n })
		list := r.Exporters()
		if len(list) != 1 || list[0].Name != "edge" || list[0].Records != n || list[0].Lost != 0 || list[0].Sampling != 10 ||
			list[0].Packets != uint64(len(messages)) {
			t.Errorf("exporters: %+v", list)
		}
		r.stop()
		r.conserved()
		return multiset(paired(t, r.log.read(t).contacts))
	}
	over := func(dial func(address string) (net.Conn, error)) func(*rig) {
		return func(r *rig) {
			t.Helper()
			c, err := dial(r.sessions.Addresses()[0].String())
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range messages {
				if _, err := c.Write(m); err != nil {
					t.Fatal(err)
				}
			}
			if err := c.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
	want := run(func(*Config) {}, func(r *rig) {
		for _, m := range messages {
			r.sources[0].feed(udp.Packet{From: netip.MustParseAddrPort("127.0.0.1:9999"), Data: m})
		}
	})
	tcp := run(func(c *Config) { c.Sessions.Listen = []string{"127.0.0.1:0"} },
		over(func(address string) (net.Conn, error) { return net.Dial("tcp", address) }))
	secure := run(func(c *Config) { c.Sessions.Listen, c.Sessions.TLS = []string{"127.0.0.1:0"}, files },
		over(func(address string) (net.Conn, error) { return tls.Dial("tcp", address, client) }))
	if len(want) < 1000 {
		t.Fatalf("%d contacts over UDP", len(want))
	}
	if !maps.Equal(tcp, want) {
		t.Errorf("TCP gave %d contacts, UDP %d, or others", len(tcp), len(want))
	}
	if !maps.Equal(secure, want) {
		t.Errorf("TLS gave %d contacts, UDP %d, or others", len(secure), len(want))
	}
}

// While the log does not answer, exporters over TCP wait and lose nothing;
// those over UDP are taken as ever.
func TestSessionsWaitForTheLog(t *testing.T) {
	r := startRig(t, setup{config: func(c *Config) {
		c.Sessions.Listen = []string{"127.0.0.1:0"}
		c.Flush, c.Queue = 100*time.Millisecond, 40_000
	}})
	r.log.SetFault(refuses)
	messages := ipfix(t, 140_000, time.Now().UnixMilli(), 0) // each of other hosts
	c, err := net.Dial("tcp", r.sessions.Addresses()[0].String())
	if err != nil {
		t.Fatal(err)
	}
	sent := make(chan error, 1)
	go func() {
		defer c.Close()
		for _, m := range messages {
			if _, err := c.Write(m); err != nil {
				sent <- err
				return
			}
		}
		sent <- nil
	}()
	r.eventually("a flush that waits", func() bool { return r.read().publish.QueuedContacts >= 20_000 })
	// One batch may be in hand: what one read of 64 kB brings.
	inHand := float64(140_000 * (1 << 16) / len(slices.Concat(messages...)))
	before, due := r.metric("records_total"), r.metric("merged_flushes_total")
	r.eventually("three more flushes that are due", func() bool { return r.metric("merged_flushes_total") >= due+3 })
	if after := r.metric("records_total"); after > before+2*inHand || after == 140_000 {
		t.Errorf("%v records taken, and then %v while the log does not answer", before, after-before)
	}
	r.sources[0].feed(r.v5("192.0.2.200", record{src: "10.9.9.9", dst: "10.8.8.8"}))
	if got := r.read().decoders[0].Records; got != 1 {
		t.Errorf("UDP gave %d records, want 1", got)
	}
	r.log.SetFault(nil)
	r.eventually("all of the session", func() bool { return r.metric("records_total") == 140_000+1 })
	if err := <-sent; err != nil {
		t.Error(err)
	}
	r.stop()
	r.conserved()
	if n := r.read().publish.DroppedRecords; n != 0 {
		t.Errorf("%v records dropped", n)
	}
}

// Refused sources are listed as those of UDP are, what is no IPFIX is logged
// without an address, and a reload changes who may come.
func TestSessionsAccess(t *testing.T) {
	allowed := []exporters.Config{{Name: "edge", From: []config.Prefix{{Prefix: netip.MustParsePrefix("127.0.0.1/32")}}}}
	other := []exporters.Config{{Name: "edge", From: []config.Prefix{{Prefix: netip.MustParsePrefix("192.0.2.1/32")}}}}
	r := startRig(t, setup{config: func(c *Config) {
		c.Sessions.Listen, c.Exporters = []string{"127.0.0.1:0"}, other
	}})
	defer r.stop()
	send := func(b []byte) {
		c, err := net.Dial("tcp", r.sessions.Addresses()[0].String())
		if err != nil {
			return // refused before we looked
		}
		defer c.Close()
		_, _ = c.Write(b)
		_ = c.SetReadDeadline(time.Now().Add(time.Minute))
		_, _ = c.Read(make([]byte, 1))
	}
	send(ipfix(t, 1, r.nowMS(), 0)[0])
	r.eventually("a refusal", func() bool { return r.metric("sessions_refused_total", "exporter") == 1 })
	if list := r.Exporters(); len(list) != 2 || list[0].Name != "127.0.0.1" || list[0].Problem == "" {
		t.Errorf("exporters: %+v, want the refused one and the configured one", list)
	}
	cfg := r.cfg
	cfg.Exporters = allowed
	if err := r.Reload(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	send([]byte("GET / HTTP/1.1\r\n\r\n"))
	r.eventually("the end", func() bool { return r.metric("sessions_ended_total", "version") == 1 })
	r.eventually("a line", func() bool { return strings.Contains(r.logs.String(), "exporter=edge reason=version") })
	if list := r.Exporters(); len(list) != 1 || list[0].Name != "edge" || list[0].Problem != "unreadable packets: 1 (version)" {
		t.Errorf("exporters: %+v, want edge with a problem", list)
	}
	if strings.Contains(r.logs.String(), "127.0.0.1") {
		t.Errorf("an address in the log: %s", r.logs)
	}
	if got := r.sessions.Stats().Accepted; got != 2 {
		t.Errorf("%v accepted", got)
	}
}

// greedy returns a message of 15 templates of 512 fields each, with ids from
// id on.
func greedy(id uint16) []byte {
	be := binary.BigEndian
	b := make([]byte, 20, 62_000)
	for i := range uint16(15) {
		b = be.AppendUint16(be.AppendUint16(b, id+i), 512)
		for range 512 { // element 1 of enterprise 9, one byte
			b = append(b, 0x80, 1, 0, 1, 0, 0, 0, 9)
		}
	}
	be.PutUint16(b, 10)
	be.PutUint16(b[2:], uint16(len(b)))
	be.PutUint16(b[16:], 2)
	be.PutUint16(b[18:], uint16(len(b)-16))
	return b
}

// One exporter that fills the room for templates, in many sessions, silences
// nobody else; its sessions are closed, so that it can tell them again.
func TestGreedySessionsSilenceNobody(t *testing.T) {
	r := startRig(t, setup{config: func(c *Config) { c.Sessions.Listen = []string{"127.0.0.1:0"} }})
	defer r.stop()
	dial := func(from string) net.Conn {
		t.Helper()
		d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
		c, err := d.DialContext(t.Context(), "tcp", r.sessions.Addresses()[0].String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		return c
	}
	const n = 2000
	messages := ipfix(t, n, r.nowMS(), 0)
	honest := dial("127.0.0.2")
	if _, err := honest.Write(messages[0]); err != nil { // with all templates
		t.Fatal(err)
	}
	r.eventually("the templates", func() bool {
		list := r.Exporters()
		return len(list) == 1 && list[0].Templates > 0
	})
	for range 16 {
		c := dial("127.0.0.3")
		for id := uint16(256); id < 256+1024; id += 15 {
			if _, err := c.Write(greedy(id)); err != nil {
				break // it was closed
			}
		}
	}
	r.eventually("a greedy session's end", func() bool { return r.metric("sessions_ended_total", "templates") > 0 })
	for _, m := range messages[1:] {
		if _, err := honest.Write(m); err != nil {
			t.Fatal(err)
		}
	}
	r.eventually("all records of the honest one", func() bool { return r.metric("records_total") == n })
}
