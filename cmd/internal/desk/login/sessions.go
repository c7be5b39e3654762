package login

import (
	"crypto/rand"
	"crypto/sha256"
	"slices"
	"sync"
	"time"
)

// The limits of sessions.
const (
	SessionLifetime = 12 * time.Hour // a long shift
	SessionIdleTime = 2 * time.Hour
	MaxSessions     = 20 // of one login; one more ends its oldest
)

// Session is a login at the console's login page.
type Session struct {
	Name string // of the login
	ID   string // tells it from other sessions, and admits nobody

	digest      [sha256.Size]byte // of its token, so that the time of a comparison tells nothing
	hash        string            // of the password with which it began
	began, used time.Time
}

// Sessions has the sessions of a process, in memory only. The zero value is ready to use. It is safe
// for concurrent use.
type Sessions struct {
	mu  sync.Mutex // guards all
	all []Session  // the oldest first
}

// Begin returns the token of a new session, for a login whose password has a hash.
func (s *Sessions) Begin(name, hash string, now time.Time) (token string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var own []int
	for i := range s.all {
		if s.all[i].Name == name {
			own = append(own, i)
		}
	}
	if len(own) >= MaxSessions {
		s.all = slices.Delete(s.all, own[0], own[0]+1)
	}
	token = rand.Text()
	digest := sha256.Sum256([]byte(token))
	s.all = append(s.all, Session{Name: name, ID: rand.Text(), digest: digest, hash: hash, began: now, used: now})
	return token
}

// Expire ends the sessions that are too old or idle, and those whose login has left the table or has
// another hash. Hashes are salted, so a login that was removed and added again has another one too.
func (s *Sessions) Expire(table Table, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(s.all, func(session Session) bool {
		isOld := now.Sub(session.began) >= SessionLifetime
		isIdle := now.Sub(session.used) >= SessionIdleTime
		isRevoked := table[session.Name].Hash != session.hash
		return isOld || isIdle || isRevoked
	})
}

// Find returns the session of a token. Call [Sessions.Expire] first.
func (s *Sessions) Find(token string) (Session, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := s.index(token); i >= 0 {
		return s.all[i], true
	}
	return Session{}, false
}

// Touch restarts the idle time of a token's session.
func (s *Sessions) Touch(token string, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := s.index(token); i >= 0 {
		s.all[i].used = now
	}
}

// End ends the session of a token, if it has one.
func (s *Sessions) End(token string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := s.index(token); i >= 0 {
		s.all = slices.Delete(s.all, i, i+1)
	}
}

func (s *Sessions) index(token string) int {
	digest := sha256.Sum256([]byte(token))
	return slices.IndexFunc(s.all, func(session Session) bool { return session.digest == digest })
}
