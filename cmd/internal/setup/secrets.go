package setup

import (
	"errors"
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/smallfile"
)

// secret is a file that a key of the configuration names.
type secret struct {
	flag     flag
	prompt   string
	key      string        // in the configuration
	current  string        // that key's value, expanded
	name     string        // of a new file in the folder of secrets
	generate func() string // nil if only a person knows it
}

// askSecret replaces a secret only by one that it is given.
func (s *session) askSecret(x secret) {
	q := question{flag: x.flag, prompt: x.prompt, isSecret: true, check: checkOneLine}
	exists := s.draft.hasSecret(x.current)
	switch {
	case exists:
		q.prompt += " (Enter keeps it)"
	case x.generate != nil:
		q.prompt += " (Enter makes one)"
	default:
		q.check = checkSecret
	}
	answer := s.ask(q)
	if answer == "" && !exists && x.generate != nil {
		answer = x.generate()
	}
	if answer != "" {
		s.draft.set(x.key, s.draft.putSecret(x.name, answer+"\n"))
	}
}

func checkOneLine(answer string) error {
	if strings.ContainsAny(answer, "\r\n\x00") {
		return errors.New("want the secret on one line")
	}
	return nil
}

func checkSecret(answer string) error {
	if strings.TrimSpace(answer) == "" {
		return errors.New("this secret is required")
	}
	return checkOneLine(answer)
}

// hasSecret reports whether the service will find a secret at a path.
func (d *draft) hasSecret(path string) bool {
	isCredential := strings.HasPrefix(path, "/run/credentials/") // which only its unit sees
	return isCredential || strings.TrimSpace(d.readSecret(path)) != ""
}

// readSecret returns what a file will hold, "" if it is missing.
func (d *draft) readSecret(path string) string {
	if content, isNew := d.secrets[path]; isNew {
		return content
	}
	content, _ := smallfile.Read(path, smallfile.MaxSettings)
	return string(content)
}

// putSecret returns the path for the configuration.
func (d *draft) putSecret(name, content string) string {
	if file := d.node.secretFile(name); d.readSecret(file) != content {
		d.secrets[file] = content
	}
	return path.Join(defaults.StateVariable, defaults.SecretsName, name)
}

// try calls test with the draft's configuration. Its new secrets are temporary files, because the
// running appliance reads the real ones.
func (d *draft) try(test func(app.Config) error) error {
	cfg := d.config()
	if d.err != nil {
		return d.err
	}
	dir, err := os.MkdirTemp(d.node.stateDir, ".setup-*"+atomicfile.TempSuffix) // a container has no /tmp
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	temporary := func(file string) string {
		if _, isNew := d.secrets[file]; isNew {
			return filepath.Join(dir, filepath.Base(file))
		}
		return file
	}
	for file, content := range d.secrets {
		if err := writePrivate(temporary(file), content); err != nil {
			return err
		}
	}
	config.ReplaceStrings(&cfg, temporary)
	return test(cfg)
}

// writePrivate writes a file that only the owner of its folder can read.
func writePrivate(path, content string) error {
	if err := atomicfile.MakeDir(filepath.Dir(path)); err != nil {
		return err
	}
	return atomicfile.Write(path, func(w io.Writer) error {
		_, err := io.WriteString(w, content)
		return err
	})
}
