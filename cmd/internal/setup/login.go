package setup

import (
	"path/filepath"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/collector/pseudonym"
)

var (
	loginFlag    = flag{"login", "the `name` of a login for the console, which may see addresses and names"}
	passwordFlag = flag{"password-file", "a `file` with its password"}
)

var loginTopic = topic{
	name:    "login",
	summary: "a login for the console",
	flags:   []flag{loginFlag, passwordFlag},
	isOpen:  (*session).lacksLogin,
	ask:     (*session).askLogin,
}

// lacksLogin leaves the matter to a web configuration that somebody else wrote.
func (s *session) lacksLogin() bool {
	stored, _ := login.Read(s.node.stateDir)
	hasLogin := stored.MayHaveAdmin() || len(s.draft.logins) > 0
	return !hasLogin && !s.hasOwnWebConfig()
}

func (s *session) askLogin() {
	s.explain("Login. Choose one for the web console. It may see subscribers' addresses and names.")
	name := s.ask(question{flag: loginFlag, prompt: "User name", check: login.CheckName})
	password := s.askNewPassword()
	stored, err := login.Read(s.node.stateDir)
	s.fail(err)
	old, exists := stored[name]
	if old.Role != "" {
		s.say("  this login keeps its role %s", old.Role)
	}
	if bcrypt.CompareHashAndPassword([]byte(old.Hash), []byte(password)) == nil {
		return
	}
	mayReveal := !exists || old.Reveal // a new password gives no new right
	s.draft.logins[name], err = login.New(password, mayReveal)
	s.fail(err)
}

func (s *session) askNewPassword() string {
	for {
		password := s.ask(question{flag: passwordFlag, prompt: "Password", isSecret: true, check: checkPassword})
		if !s.isInteractive() || s.ask(question{prompt: "Repeat it", isSecret: true}) == password {
			return password
		}
		s.say("  the passwords differ")
	}
}

func checkPassword(password string) error {
	if _, err := login.New(password, false); err != nil {
		return err
	}
	return checkOneLine(password)
}

// storeLogin writes an audit line too, once the node has keys.
func (n node) storeLogin(name string, added login.Login) error {
	err := login.Update(n.stateDir, func(table login.Table) error {
		table.Set(name, added)
		return nil
	})
	keyFile := n.cfg.Machine().Keys
	if err != nil || !exists(keyFile) {
		return err
	}
	change := "set login " + name
	if added.Reveal {
		change += ", with the right reveal"
	}
	request := pseudonym.Request{Time: time.Now(), User: cli.UserName(), Case: "login", Reason: "flowhound setup"}
	return pseudonym.Note(n.auditFile(), request, change)
}

func (n node) auditFile() string {
	return filepath.Join(filepath.Dir(n.cfg.Machine().Keys), "audit.jsonl")
}
