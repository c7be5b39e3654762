package output

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/detector/score"
)

// Config is one receiver of events.
type Config struct {
	// Format is `flowhound`, `intelmq`, `ecs` or `xarf`, and is required.
	Format string `yaml:"format"`
	// Kinds lists the kinds of findings that the output takes, such as `flood`. It gets an incident from
	// the first notice with one of them until its end. Empty means all. Default: empty.
	Kinds []string `yaml:"kinds"`
	// Garden makes the output a walled garden. It then gets the events `walled` and `released`, and no
	// notices. See docs/manual/garden.md.
	Garden *Garden `yaml:"garden"`
	// File is the absolute path of a file to which events are appended as JSON lines. An output has
	// exactly one of `file`, `directory` and `url`. Default: empty.
	File string `yaml:"file"`
	// Directory is the absolute path of a directory in which each batch of events becomes a new
	// JSON Lines file. Use it for a consumer that deletes files after reading them. Default: empty.
	Directory string `yaml:"directory"`
	// URL is a webhook that receives one POST request per event. HTTPS is required, except on the
	// loopback interface. Default: empty.
	URL string `yaml:"url"`
	// SecretFile is a file with the secret that signs webhook requests. The secret is `whsec_`
	// followed by base64, as in Standard Webhooks. Default: empty.
	SecretFile string `yaml:"secret_file"`
	// HTTPConfig is the path of a file with the webhook's token, password, certificates or proxy,
	// in the format of Prometheus' HTTP client configuration. Default: empty.
	HTTPConfig string `yaml:"http_config"`
	// Timeout is the timeout for one webhook request. 0s means 10s. Default: 0s.
	Timeout time.Duration `yaml:"timeout"`
	// Reporter is the sender of XARF reports, such as `Example ISP <abuse@isp.example>`. The `xarf`
	// format requires it. Default: empty.
	Reporter string `yaml:"reporter"`
}

// Validate reports an unknown format, and anything but one proper destination.
func (c Config) Validate() error {
	destinations := slices.DeleteFunc([]string{c.File, c.Directory, c.URL}, func(s string) bool { return s == "" })
	switch {
	case formats[c.Format] == nil:
		return fmt.Errorf("format %q: want one of %s", c.Format, strings.Join(slices.Sorted(maps.Keys(formats)), ", "))
	case len(destinations) != 1:
		return errors.New("want exactly one of file, directory and url")
	case c.URL == "" && !filepath.IsAbs(destinations[0]):
		return fmt.Errorf("%q: want an absolute path", destinations[0])
	case c.URL == "" && (c.SecretFile != "" || c.HTTPConfig != "" || c.Timeout != 0):
		return errors.New("secret_file, http_config and timeout need a url")
	case c.Timeout < 0:
		return fmt.Errorf("timeout %v: want 0s or more", c.Timeout)
	}
	for _, kind := range c.Kinds {
		if !slices.Contains(score.Kinds(), kind) {
			return fmt.Errorf("kinds: %q: want one of %s", kind, strings.Join(score.Kinds(), ", "))
		}
	}
	if _, err := xarf.ParseContact(c.Reporter); err != nil && c.Format == "xarf" {
		return err
	}
	if err := c.checkGarden(); err != nil {
		return err
	}
	if c.URL == "" {
		return nil
	}
	return checkURL(c.URL)
}

// TakenKinds returns [Config.Kinds], or all kinds if that is empty.
func (c Config) TakenKinds() []string {
	if len(c.Kinds) == 0 {
		return score.Kinds()
	}
	return c.Kinds
}

// checkURL does not quote the URL, whose path may be a secret.
func checkURL(text string) error {
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http" {
		return errors.New("url: want https://HOST/PATH")
	}
	if u.User != nil {
		return errors.New("url: put the user and password into the file of http_config")
	}
	if host, _ := netip.ParseAddr(u.Hostname()); u.Scheme == "http" && !host.IsLoopback() && u.Hostname() != "localhost" {
		return errors.New("url: want https, or http on the loopback interface: events contain subscribers' addresses")
	}
	return nil
}
