package output

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
)

const webhookPrefix = "url:"

// Destination returns what tells the receiver of a valid output from others, without its secrets and the way to it.
func (c Config) Destination() string {
	switch {
	case c.Mail != "":
		return "mail:" + digest(c.recipient())
	case c.URL != "":
		return webhookPrefix + digest(c.Format, withoutTokens(c.URL))
	}
	return "path:" + digest(c.Format, filepath.Clean(c.File+c.Directory))
}

// IsWebhook reports whether a [Config.Destination] is that of a webhook.
func IsWebhook(destination string) bool { return strings.HasPrefix(destination, webhookPrefix) }

func digest(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, parts...))
	return fmt.Sprintf("%x", sum[:8])
}

// minToken is the length from which a part of a path can be a secret.
const minToken = 16

// pathWords matches a name such as abuse-desk-tickets-v2.php.
var pathWords = regexp.MustCompile(`^([-_.]?[A-Z]?[a-z]{2,14}[-_.])+[A-Z]?[a-z]{0,14}[0-9]{0,4}(\.[a-z]+)?$`)

// withoutTokens returns the host and the path of a valid URL. The query and long random parts of the path are where
// webhooks have their tokens.
func withoutTokens(text string) string {
	u, _ := url.Parse(text)
	parts := []string{strings.TrimSuffix(strings.ToLower(u.Host), ":443")}
	for part := range strings.SplitSeq(u.EscapedPath(), "/") {
		isToken := len(part) >= minToken && !pathWords.MatchString(part)
		if part != "" && !isToken {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "/")
}
