package report

import (
	"crypto/sha256"
	"net/netip"
	"reflect"

	"github.com/flowhound/flowhound/internal/smallfile"
)

// Settings are what a [Sender] builds its service from.
type Settings struct {
	Config Config
	Deps   Deps
}

// settingsVersion is all that a reload can change of the settings and of the files that they name.
type settingsVersion struct {
	config    Config
	customers []netip.Prefix
	files     map[string][sha256.Size]byte // those that can be read, by path
}

func (s *Settings) version() settingsVersion {
	paths := []string{s.Config.Texts, s.Config.HTTPConfig}
	for _, out := range s.Config.Outputs {
		paths = append(paths, out.SecretFile, out.PasswordFile, out.CAFile, out.HTTPConfig)
	}
	files := map[string][sha256.Size]byte{}
	for _, path := range paths {
		if text, err := smallfile.Read(path, smallfile.MaxSettings); err == nil {
			files[path] = sha256.Sum256(text)
		}
	}
	return settingsVersion{s.Config, s.Deps.Customers, files}
}

func (v settingsVersion) equal(w settingsVersion) bool { return reflect.DeepEqual(v, w) }
