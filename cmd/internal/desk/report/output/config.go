package output

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/mail"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/detector/score"
)

// Config is one receiver of events.
type Config struct {
	// Format is `flowhound`, `intelmq`, `ecs` or `xarf`. It is required, except with `mail`.
	Format string `yaml:"format"`
	// Kinds lists the kinds of findings that the output takes, such as `flood`. It gets an incident from
	// the first notice with one of them until its end. Empty means all. Default: empty.
	Kinds []string `yaml:"kinds"`
	// Garden makes the output a walled garden. It then gets the events `walled` and `released`, and no
	// notices. See docs/manual/garden.md.
	Garden *Garden `yaml:"garden"`
	// File is the absolute path of a file to which events are appended as JSON lines. An output has
	// exactly one of `file`, `directory`, `url` and `mail`. Default: empty.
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
	// Mail is the one address that receives a plain-text mail per event, such as that of a ticket
	// system. It requires `from` and `smtp`. Default: empty.
	Mail string `yaml:"mail"`
	// From is the sender of the mails, such as `FlowHound <flowhound@isp.example>`. Automatic replies
	// and bounces go there, so it must not lead to the ticket system. Default: empty.
	From string `yaml:"from"`
	// SMTP is the host:port of the server that relays the mails. Port 465 uses implicit TLS, and any
	// other STARTTLS. Only on the loopback interface, and without `ca_file`, may the server lack TLS.
	// Default: empty.
	SMTP string `yaml:"smtp"`
	// User is the name for the login to the SMTP server, by PLAIN or LOGIN. Empty means no login.
	// Default: empty.
	User string `yaml:"user"`
	// PasswordFile is a file with the password of `user`. It is read for each connection. Default: empty.
	PasswordFile string `yaml:"password_file"`
	// CAFile is a PEM file with the authorities that verify the SMTP server's certificate. Empty means
	// those of the system, or no verification on the loopback interface without `user`. Default: empty.
	CAFile string `yaml:"ca_file"`
	// Timeout is the timeout for one webhook request, or for one step of SMTP. The reply to a mail's
	// data may take 20 times as long. 0s means 10s for a webhook, and 30s for mail. Default: 0s.
	Timeout time.Duration `yaml:"timeout"`
	// Reporter is the sender of XARF reports, such as `Example ISP <abuse@isp.example>`. The `xarf`
	// format requires it. Default: empty.
	Reporter string `yaml:"reporter"`
}

// Validate reports an unknown format, and anything but one proper destination.
func (c Config) Validate() error {
	if err := c.checkDestination(); err != nil {
		return err
	}
	if err := c.checkUnusedKeys(); err != nil {
		return err
	}
	if c.Mail == "" && formats[c.Format] == nil {
		return fmt.Errorf("format %q: want one of %s", c.Format, strings.Join(slices.Sorted(maps.Keys(formats)), ", "))
	}
	if c.Timeout < 0 {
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
	return c.checkGarden()
}

func (c Config) checkDestination() error {
	destinations := slices.DeleteFunc([]string{c.File, c.Directory, c.URL, c.Mail}, func(s string) bool { return s == "" })
	switch {
	case len(destinations) != 1:
		return errors.New("want exactly one of file, directory, url and mail")
	case c.Mail != "":
		return c.checkMail()
	case c.URL != "":
		return checkURL(c.URL)
	case !filepath.IsAbs(destinations[0]):
		return fmt.Errorf("%q: want an absolute path", destinations[0])
	}
	return nil
}

// checkUnusedKeys reports keys that belong to another kind of destination.
func (c Config) checkUnusedKeys() error {
	hasWebhookKeys := cmp.Or(c.SecretFile, c.HTTPConfig) != ""
	hasMailKeys := cmp.Or(c.From, c.SMTP, c.User, c.PasswordFile, c.CAFile) != ""
	isLocal := cmp.Or(c.File, c.Directory) != ""
	switch {
	case hasWebhookKeys && c.URL == "":
		return errors.New("secret_file and http_config need a url")
	case hasMailKeys && c.Mail == "":
		return errors.New("from, smtp, user, password_file and ca_file need mail")
	case isLocal && c.Timeout != 0:
		return errors.New("timeout needs a url or mail")
	}
	return nil
}

func (c Config) checkMail() error {
	to, err := mail.ParseAddress(c.Mail)
	if err != nil {
		return fmt.Errorf("mail %q: want exactly one address, such as abuse@isp.example", c.Mail)
	}
	from, err := mail.ParseAddress(c.From)
	if err != nil {
		return fmt.Errorf("from %q: want the sender's address, such as flowhound@isp.example", c.From)
	}
	switch {
	case strings.EqualFold(from.Address, to.Address):
		return fmt.Errorf("from %q: want an address other than mail, or the ticket system gets its own automatic replies", c.From)
	case c.Garden != nil:
		return errors.New("a garden needs a url, file or directory, not mail")
	case c.Format != "" && c.Format != Native.Format: // that one is left over when mail replaces file
		return fmt.Errorf("format %q: mails are plain text; remove format", c.Format)
	}
	return c.smtpServer().Validate()
}

func (c Config) smtpServer() smtp.Server {
	return smtp.Server{Address: c.SMTP, User: c.User, PasswordFile: c.PasswordFile, CAFile: c.CAFile, Timeout: c.Timeout}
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
