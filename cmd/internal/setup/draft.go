package setup

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/config/edit"
	"github.com/flowhound/flowhound/internal/textfile"
)

const newFile = `# FlowHound's configuration. flowhound setup keeps your edits and comments.
# flowhound check --all prints all keys with their meaning.
`

// draft is a node's configuration, secrets and logins with changes that are not saved yet. It keeps
// the first error of an edit.
type draft struct {
	node          node
	original      []byte // the file, nil if there is none
	before, after edit.Document
	secrets       map[string]string // new contents, by path
	logins        login.Table       // new or replaced
	err           error
}

func newDraft(n node) (*draft, error) {
	original, err := os.ReadFile(n.file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	text, err := io.ReadAll(textfile.Text(bytes.NewReader(original)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n.file, err)
	}
	document, err := edit.Parse(cmp.Or(string(text), newFile))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n.file, err)
	}
	return &draft{node: n, original: original, before: document, after: document, secrets: map[string]string{}, logins: login.Table{}}, nil
}

func (d *draft) set(key string, value any) {
	d.err = cmp.Or(d.err, d.after.Set(key, config.Inline(value)))
}

// remove deletes keys of a section, or items of a list.
func (d *draft) remove(section string, names ...any) {
	for _, name := range names {
		d.err = cmp.Or(d.err, d.after.Delete(at(section, name)))
	}
}

// at returns the path of a section's key, or of a list's item.
func at(section string, name any) string { return fmt.Sprintf("%s.%v", section, name) }

// config returns the configuration with the changes so far. If that is invalid, it keeps the error
// and returns the defaults.
func (d *draft) config() app.Config {
	cfg, err := app.ParseConfig(d.node.file, []byte(d.after.String()), d.node.stateDir)
	if invalid, ok := errors.AsType[*config.Error](err); ok {
		err = errors.New(invalid.Message) // its line is not in the file yet
	}
	if err != nil {
		d.err = cmp.Or(d.err, err)
		return app.DefaultConfig()
	}
	return cfg
}

// changes lists what [draft.save] will do. It shows no secret, and none of the file's other lines.
func (d *draft) changes() (lines []string) {
	removed, added := edit.Compare(d.before, d.after)
	for _, s := range removed {
		if s.Value != "[]" {
			lines = append(lines, "- "+s.Path+": "+maskURLs(s.Value))
		}
	}
	for _, s := range added {
		lines = append(lines, "+ "+s.Path+": "+maskURLs(s.Value))
	}
	for _, file := range slices.Sorted(maps.Keys(d.secrets)) {
		verb := "create"
		if exists(file) {
			verb = "replace"
		}
		lines = append(lines, verb+" "+defaults.StateVariable+strings.TrimPrefix(file, d.node.stateDir))
	}
	for name := range d.logins {
		lines = append(lines, "set the password of the login "+name)
	}
	return lines
}

var anyURL = regexp.MustCompile(`(\w+://)(?:[^/\s]*@)?([^/?#\s]*)(\S*)`)

// maskURLs leaves only the scheme and host of each URL, since the rest may hold a token.
func maskURLs(text string) string {
	return anyURL.ReplaceAllStringFunc(text, func(url string) string {
		origin := anyURL.ReplaceAllString(url, "$1$2")
		if origin == url {
			return url
		}
		return origin + "/…"
	})
}

// touches reports whether a section changes, or one of the given secrets.
func (d *draft) touches(section string, secrets ...string) bool {
	removed, added := edit.Compare(d.before, d.after)
	isInSection := func(s edit.Setting) bool { return strings.HasPrefix(s.Path, section+".") }
	isNew := func(file string) bool { return d.secrets[file] != "" }
	return slices.ContainsFunc(append(removed, added...), isInSection) || slices.ContainsFunc(secrets, isNew)
}

// needsRestart reports whether a change is one that a reload does not apply.
func (d *draft) needsRestart() bool {
	return d.touches("http") || d.touches(radiusKey, d.node.secretFile(radiusSecret))
}

// save writes the configuration last: no port opens before its login and its secret exist.
func (d *draft) save() error {
	if current, _ := os.ReadFile(d.node.file); !bytes.Equal(current, d.original) {
		return fmt.Errorf("%s was edited meanwhile, so nothing was changed; run setup again", d.node.file)
	}
	for file, content := range d.secrets {
		if err := writePrivate(file, content); err != nil {
			return err
		}
	}
	for name, added := range d.logins {
		if err := d.node.storeLogin(name, added); err != nil {
			return err
		}
	}
	if d.after == d.before {
		return nil
	}
	mode := fs.FileMode(0o600)
	if d.node.file == defaults.PackageConfig {
		mode = 0o644 // its dynamic user has to read it
	}
	return config.Save(d.node.file, []byte(d.after.String()), mode)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
