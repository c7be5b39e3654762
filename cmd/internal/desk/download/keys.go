package download

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/internal/smallfile"
)

// urlKey matches the characters that need no escaping in a URL (RFC 3986 §2.3).
var urlKey = regexp.MustCompile(`^[A-Za-z0-9._~-]+$`)

// CheckKeyFile reads the key of a feed as a download does, and returns what is wrong with the file.
func CheckKeyFile(f seeds.Feed) error {
	if f.Source == seeds.Shadowserver {
		_, err := newShadowserver(f)
		return err
	}
	_, err := readURLKey(f.KeyFile)
	return err
}

// readWords returns what a key file has between white space.
func readWords(path string) ([]string, error) {
	text, err := smallfile.Read(path, 1<<10)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrKeyFile, err)
	}
	return strings.Fields(strings.TrimPrefix(string(text), byteOrderMark)), nil
}

const byteOrderMark = "\ufeff"

// readURLKey returns the key in a file, "" if path is.
func readURLKey(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	words, err := readWords(path)
	if err != nil {
		return "", err
	}
	if len(words) != 1 || !urlKey.MatchString(words[0]) {
		return "", fmt.Errorf("%w %s: want one line of letters, digits and ._~-", ErrKeyFile, path)
	}
	return words[0], nil
}

// redact returns a text without some secrets.
func redact(text string, secrets ...string) string {
	for _, s := range secrets {
		if s != "" {
			text = strings.ReplaceAll(text, s, "***")
		}
	}
	return text
}

// redactError is redact for an error, which may quote the server: a redirect that cannot be parsed, say.
func redactError(err error, secrets ...string) error {
	if err == nil {
		return nil
	}
	return errors.New(redact(err.Error(), secrets...))
}
