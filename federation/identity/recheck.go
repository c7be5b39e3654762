package identity

import (
	"crypto/sha256"
	"crypto/tls"
	"sync"
	"time"

	"github.com/flowhound/flowhound/internal/smallfile"
)

// Revision names the content of an identity's files.
type Revision [sha256.Size]byte

// Revision returns another value once the certificate or the trusted authorities have
// been replaced. It is zero if the files cannot be read.
func (i *Identity) Revision() Revision {
	own, err := smallfile.Read(i.path, smallfile.MaxSettings)
	if err != nil {
		return Revision{}
	}
	if i.known == i.path {
		return sha256.Sum256(own)
	}
	known, err := smallfile.Read(i.known, smallfile.MaxSettings)
	if err != nil {
		return Revision{}
	}
	return sha256.Sum256(append(own, known...))
}

// Recheck returns why a handshake would now refuse the other end of an open connection
// with the settings of [Identity.TLS]. It is cheap enough for every request.
func (i *Identity) Recheck(s tls.ConnectionState, admits func(ID) bool) error {
	leaf := s.PeerCertificates[0]
	revision := i.Revision()
	now := time.Now()
	isValid := now.Before(leaf.NotAfter)
	if isValid && admits(Of(s)) && i.accepted.has(leaf.Raw, revision, now) {
		return nil
	}
	if err := i.check(s, admits); err != nil {
		return err
	}
	i.accepted.add(leaf.Raw, revision, now)
	return nil
}

// acceptedFor is how long a verified signature counts. It bounds how late the expiry of
// an authority is noticed.
const acceptedFor = time.Minute

// accepted remembers the certificates that were verified under one revision.
type accepted struct {
	mu           sync.Mutex // guards what follows
	revision     Revision
	since        time.Time
	certificates map[string]bool // by their DER
}

func (a *accepted) has(certificate []byte, revision Revision, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.isCurrent(revision, now) && a.certificates[string(certificate)]
}

func (a *accepted) add(certificate []byte, revision Revision, now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.isCurrent(revision, now) {
		a.revision = revision
		a.since = now
		a.certificates = map[string]bool{}
	}
	a.certificates[string(certificate)] = true
}

func (a *accepted) isCurrent(revision Revision, now time.Time) bool {
	return revision == a.revision && now.Sub(a.since) < acceptedFor
}
