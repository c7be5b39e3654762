// Package login keeps the credentials of a state directory: the passwords that flowhound login
// sets, and the token with which commands reach the appliance on their own machine. It also has the
// sessions of the console.
package login

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"unicode/utf8"

	"golang.org/x/crypto/bcrypt"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/smallfile"
)

// FileName is the file of a state directory that has the [Table].
const FileName = "logins.json"

const (
	minPassword = 8  // characters, as in NIST SP 800-63B §5.1.1.2
	maxPassword = 72 // bytes; bcrypt reads no more
)

// Login is one user of the console and the API.
type Login struct {
	Hash   string // of the password, by bcrypt
	Reveal bool   // it may see addresses and subscribers' names
	Role   string // which overrides http.roles; "" for none
}

// Table has the logins by name. A nil table means that logins are off. An empty one admits nobody.
type Table map[string]Login

var namePattern = regexp.MustCompile(`^[\pL\pN][\pL\pN._@-]{0,63}$`)

// CheckName refuses a name that cannot be sent as a user name, or stored as the author of a verdict.
func CheckName(name string) error {
	if !namePattern.MatchString(name) || wire.CheckRemark(name) != nil {
		return fmt.Errorf("name %q: want up to 64 letters, digits and . _ @ -, and no address", name)
	}
	return nil
}

// New returns a login with a password, unless that is too short or too long.
func New(password string, reveal bool) (Login, error) {
	if utf8.RuneCountInString(password) < minPassword || len(password) > maxPassword {
		return Login{}, fmt.Errorf("password: want at least %d characters, and at most %d bytes", minPassword, maxPassword)
	}
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.DefaultCost)
	return Login{Hash: string(hash), Reveal: reveal}, err
}

// IsOn reports whether a state directory has logins, or may have some that cannot be read.
func IsOn(stateDir string) bool {
	table, err := Read(stateDir)
	return table != nil || err != nil
}

// Read returns the logins of a state directory, nil if it has no such file.
func Read(stateDir string) (Table, error) {
	path := filepath.Join(stateDir, FileName)
	text, err := smallfile.Read(path, smallfile.MaxSettings)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var table Table
	if json.Unmarshal(text, &table) != nil || table == nil {
		return nil, fmt.Errorf("%s is damaged: delete it, and add the logins again", path)
	}
	return table, nil
}

// Update stores what change makes of the logins of a state directory, unless it returns an error.
// Other updates wait meanwhile.
func Update(stateDir string, change func(Table) error) error {
	dir, err := os.Open(stateDir)
	if err != nil {
		return err
	}
	defer dir.Close()
	if err := atomicfile.Lock(dir); err != nil {
		return err
	}
	table, err := Read(stateDir)
	if err != nil {
		return err
	}
	if table == nil {
		table = Table{}
	}
	if err := change(table); err != nil {
		return err
	}
	return writeJSON(filepath.Join(stateDir, FileName), table)
}

func writeJSON(path string, v any) error {
	return atomicfile.Write(path, func(w io.Writer) error { return json.NewEncoder(w).Encode(v) })
}
