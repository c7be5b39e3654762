package identity

import (
	"crypto/tls"
	"crypto/x509"
	"strings"
	"testing"
	"time"
)

// A certificate that was accepted a moment ago is refused once it has expired, or where
// its role is not admitted.
func TestRecheck(t *testing.T) {
	ring := found(t)
	server := open(t, ring)
	client, err := join(t, ring, ID{Collector, "pop"}, time.Hour).read()
	if err != nil {
		t.Fatal(err)
	}
	leaf := client.Certificates[0].Leaf
	state := tls.ConnectionState{PeerCertificates: []*x509.Certificate{leaf}}
	if err := server.Recheck(state, anybody); err != nil {
		t.Fatal(err)
	}
	if err := server.Recheck(state, detectors); err == nil || !strings.Contains(err.Error(), "not allowed") {
		t.Errorf("another role: got %v", err)
	}
	leaf.NotAfter = time.Now().Add(-time.Minute)
	if err := server.Recheck(state, anybody); err == nil || !strings.Contains(err.Error(), "only valid") {
		t.Errorf("expired: got %v", err)
	}
}
