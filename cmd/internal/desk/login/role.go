package login

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// The roles beside those of the detector's API.
const (
	SupportRole = "support" // finds a caller, and records the cleanup
	PortalRole  = "portal"  // records a cleanup, and sees nothing
)

// CheckRole refuses a role that cannot be stored with a login. "" is for none.
func CheckRole(role string) error {
	if !slices.Contains([]string{"", SupportRole, PortalRole, "read", "triage"}, role) {
		return fmt.Errorf("role %q: want support, portal, read or triage", role)
	}
	return nil
}

// Set adds or replaces a login. One without a role keeps the role that its name had, so that a new
// password makes no admin.
func (t Table) Set(name string, l Login) {
	l.Role = cmp.Or(l.Role, t[name].Role)
	t[name] = l
}

// MayHaveAdmin reports whether some login has no role of its own.
func (t Table) MayHaveAdmin() bool {
	for _, l := range t {
		if l.Role == "" {
			return true
		}
	}
	return false
}

// storedLogin is a [Login] in the file. Its role precedes the hash, as in "support:$2a$10$…". Release
// 0.7.0 would ignore a field for the role, and admit an admin. This way it refuses the password, and
// keeps the role when it rewrites the file.
type storedLogin struct {
	Hash   string `json:"hash"`
	Reveal bool   `json:"reveal"`
}

// MarshalJSON implements [json.Marshaler].
func (l Login) MarshalJSON() ([]byte, error) {
	stored := storedLogin{Hash: l.Hash, Reveal: l.Reveal}
	if l.Role != "" {
		stored.Hash = l.Role + ":" + l.Hash
	}
	return json.Marshal(stored)
}

// UnmarshalJSON implements [json.Unmarshaler].
func (l *Login) UnmarshalJSON(text []byte) error {
	var stored storedLogin
	if err := json.Unmarshal(text, &stored); err != nil {
		return err
	}
	*l = Login{Hash: stored.Hash, Reveal: stored.Reveal}
	if role, hash, hasRole := strings.Cut(stored.Hash, ":"); hasRole {
		l.Role, l.Hash = role, hash
	}
	return nil
}
