package story

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
)

// shortestSecret is the length from which a name is looked for. Encrypted files have shorter words by chance.
const shortestSecret = 5

// publicPaths are answers that anybody with a login can read.
var publicPaths = []string{"/metrics", "/api/v1/infected?top=10000", "/api/v1/cases", "/api/v1/tickets", "/api/v1/feeds", "/feeds"}

// checkPrivacy returns an error if a program log, a stored file or a public answer has the name or an
// address of a customer. Every story ends with it.
func (w *world) checkPrivacy() error {
	places := map[string][]byte{"the program log": []byte(w.appliance.said.String())}
	for _, path := range publicPaths {
		_, places[path], _ = w.fetch(http.MethodGet, path, "") // nothing if the appliance is shut down
	}
	err := filepath.WalkDir(stateFolder, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			places[path], err = os.ReadFile(path)
		}
		return err
	})
	if err != nil {
		return err
	}
	secrets := w.network.secrets()
	for place, text := range places {
		for word := range bytes.FieldsFuncSeq(text, endsWord) {
			word = bytes.TrimRight(word, ".")
			if len(word) >= shortestSecret && secrets[string(word)] {
				return fmt.Errorf("%s has %q, the name or address of a customer", place, word)
			}
		}
	}
	return nil
}

func endsWord(r rune) bool {
	return !strings.ContainsRune("abcdefghijklmnopqrstuvwxyz0123456789.", r)
}

// secrets returns the names and addresses that the customers have had.
func (n *network) secrets() map[string]bool {
	secrets := map[string]bool{}
	for name, l := range n.lines {
		secrets[name] = true
		for _, s := range l.sessions {
			secrets[s.inside(0).Addr().String()] = true
			secrets[s.outside(0).Addr().String()] = true
		}
	}
	return secrets
}
