// Package identity says who a machine is to the others of a ring, and has both
// ends of every connection between them prove it, by TLS with certificates.
//
// A machine has one file for that in its state directory: its private key, its
// certificate, and the authorities from which it accepts others. The certificate's
// only URI is its owner's SPIFFE id, such as spiffe://flowhound/detector/box2.
//
// The members of a league have no authority in common: each makes its own key, and knows
// the others by their cards.
package identity

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/certificate"
)

// Role is what a machine does for a ring, or for a league of operators.
type Role string

// The roles.
const (
	Detector  Role = "detector"
	Collector Role = "collector"
	Operator  Role = "operator" // of a league: it has customers
	Searcher  Role = "searcher" // of a league: it has none, and looks for groups
)

// ID names a machine among all of a ring.
type ID struct {
	Role Role
	Name string
}

// String returns the id as logs and SPIFFE's paths show it.
func (id ID) String() string { return string(id.Role) + "/" + id.Name }

// Validate returns an error unless the id can be somebody's.
func (id ID) Validate() error {
	if !slices.Contains([]Role{Detector, Collector, Operator, Searcher}, id.Role) {
		return fmt.Errorf("role %.40q: want detector or collector, or operator or searcher in a league", id.Role)
	}
	return wire.CheckName(id.Name)
}

// fileName is the name of the identity within the state directory.
const fileName = "identity.pem"

// Identity is what a machine shows the others, and how it knows them. It is safe
// for concurrent use.
type Identity struct {
	ID
	// Log is the address of the ring's log, as the machine was told when it was
	// invited; empty where it holds the log itself.
	Log string

	path     string
	known    string // the file with the authorities from which others are accepted
	refused  refusals
	accepted accepted
}

// Open reads the identity in a state directory. The error is fs.ErrNotExist where
// there is none.
func Open(dir string, logger *slog.Logger) (*Identity, error) {
	path := filepath.Join(dir, fileName)
	return openFiles(path, path, logger)
}

func openFiles(path, known string, logger *slog.Logger) (*Identity, error) {
	i := &Identity{path: path, known: known, refused: refusals{logger: logger}}
	info, err := os.Stat(i.path)
	if err != nil {
		return nil, fmt.Errorf("identity: %w", err)
	}
	if mode := info.Mode().Perm(); mode&0o077 != 0 {
		return nil, fmt.Errorf("identity: %s: mode %#o gives other users access to its key, want 0600 (chmod go= FILE)", i.path, mode)
	}
	text, err := os.ReadFile(i.path)
	if err != nil {
		return nil, fmt.Errorf("identity: %w", err)
	}
	own, err := i.read()
	if err != nil {
		return nil, err
	}
	i.ID, i.Log = own.id, told(text)
	return i, nil
}

// logLine begins the line of an invitation that says where the log is. It stands
// before the first PEM block, where readers of PEM pass over it.
const logLine = "log: "

func told(text []byte) string {
	for line := range bytes.Lines(text) {
		if address, ok := strings.CutPrefix(string(line), logLine); ok {
			return strings.TrimSpace(address)
		}
	}
	return ""
}

// credentials is what the file holds now.
type credentials struct {
	*tls.Config
	domain string // the trust domain, the same for all of a ring
	id     ID
}

// read reads the file. Every handshake does, so that a new one counts at once.
func (i *Identity) read() (credentials, error) {
	c, err := certificate.Files{Certificate: i.path, Key: i.path, ClientCA: i.known}.Load()
	if err != nil {
		return credentials{}, fmt.Errorf("identity: %w", err)
	}
	own := credentials{Config: c}
	if own.domain, own.id, err = spiffe(c.Certificates[0].Leaf); err != nil {
		return credentials{}, fmt.Errorf("identity: %s: %w", i.path, err)
	}
	return own, nil
}

// Expires returns when the certificate does; the zero time if it cannot be read.
func (i *Identity) Expires() time.Time {
	c, err := i.read()
	if err != nil {
		return time.Time{}
	}
	return c.Certificates[0].Leaf.NotAfter
}

// TLS returns the settings of connections, from here and to here, with machines
// that admits accepts. Everybody else is refused, logged and counted.
func (i *Identity) TLS(admits func(ID) bool) *tls.Config {
	own := func() (*tls.Certificate, error) {
		c, err := i.read()
		if err != nil {
			return nil, err
		}
		return &c.Certificates[0], nil
	}
	return &tls.Config{
		MinVersion:             tls.VersionTLS13,
		SessionTicketsDisabled: true, // a resumed session would not show its certificate again
		GetCertificate:         func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return own() },
		GetClientCertificate:   func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return own() },
		// VerifyConnection does all of the checking: machines of a ring are known by
		// their SPIFFE ids, not by host names.
		ClientAuth:         tls.RequestClientCert,
		InsecureSkipVerify: true,
		VerifyConnection:   func(s tls.ConnectionState) error { return i.check(s, admits) },
	}
}

// check returns why the other end of a connection is refused, which it logs and counts.
func (i *Identity) check(s tls.ConnectionState, admits func(ID) bool) error {
	own, err := i.read()
	if err != nil {
		return err
	}
	return i.refused.note(own.verify(s.PeerCertificates, admits))
}

// Of returns who is at the other end of a connection with the settings of
// [Identity.TLS].
func Of(s tls.ConnectionState) ID {
	_, id, err := spiffe(s.PeerCertificates[0])
	if err != nil {
		panic("BUG: nobody verified this connection: " + err.Error())
	}
	return id
}
