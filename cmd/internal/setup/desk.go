package setup

import (
	"cmp"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net/mail"
	"net/url"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/admin"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp"
	"github.com/flowhound/flowhound/internal/smallfile"
)

const (
	outputsKey    = "report.outputs"
	webhookSecret = "webhook"
	localRelay    = "localhost:25"
)

var (
	deskFlag       = flag{"desk", "the ticket system's mail `address`, or the URL of its webhook"}
	deskSecretFlag = flag{"desk-secret-file", "a `file` with the SMTP password, or with the webhook's secret"}
	fromFlag       = flag{"mail-from", "the sender's `address` (default: flowhound at the desk's domain)"}
	smtpFlag       = flag{"smtp", "the SMTP server's `host:port` (default " + localRelay + ")"}
	smtpUserFlag   = flag{"smtp-user", "the user `name` at the SMTP server, or none"}
	smtpCAFlag     = flag{"smtp-ca-file", "a PEM `file` with the authority of the SMTP server's certificate"}
)

var deskTopic = topic{
	name:    "desk",
	summary: "the ticket system's mail address or webhook",
	flags:   []flag{deskFlag, deskSecretFlag, fromFlag, smtpFlag, smtpUserFlag, smtpCAFlag},
	isOpen:  func(s *session) bool { return len(s.node.cfg.Report.Outputs) == 0 },
	ask:     (*session).askDesk,
}

// desk asks for the output that reaches the ticket system.
type desk struct {
	*session
	name string
	key  string // of its section
}

func (s *session) askDesk() {
	name := deskName(s.node.cfg.Report.Outputs)
	d := desk{session: s, name: name, key: at(outputsKey, name)}
	s.explain("Desk. Notices go to your ticket system. It gets an example now, which is marked as a test.")
	s.askUntilItWorks(d.askDestination, d.test)
	if s.draft.touches(d.key) && s.node.uses(s.cmd.Context(), reportUnit) {
		s.say("Afterwards, run: systemctl restart flowhound-report")
	}
}

// deskName returns the output that is the desk, or a free name. It leaves files, gardens and the
// webhooks of other tools alone.
func deskName(outputs map[string]output.Config) string {
	name := "desk"
	for {
		out, isTaken := outputs[name]
		if !isTaken {
			break
		}
		if out.Garden == nil && cmp.Or(out.Mail, out.URL) != "" {
			return name
		}
		name += "-2"
	}
	for _, other := range slices.Sorted(maps.Keys(outputs)) {
		if outputs[other].Mail != "" {
			return other
		}
	}
	return name
}

func (d desk) askDestination(lastFailure error) {
	current := d.draft.config().Report.Outputs[d.name]
	q := question{flag: deskFlag, prompt: "Its mail address or webhook URL", fallback: cmp.Or(current.Mail, current.URL), check: checkDestination}
	if d.isInteractive() {
		q.fallback = cmp.Or(q.fallback, none)
	}
	switch answer := d.ask(q); {
	case answer == none:
		d.draft.remove(outputsKey, d.name)
	case strings.Contains(answer, "://"):
		d.askWebhook(answer, current)
	default:
		d.askMail(answer, current)
		_, isUnknown := errors.AsType[x509.UnknownAuthorityError](lastFailure)
		if isUnknown || d.isAnswered(smtpCAFlag) {
			d.askAuthority()
		}
	}
}

func checkDestination(answer string) error {
	if strings.Contains(answer, "://") {
		return output.Config{Format: output.Native.Format, URL: answer}.Validate()
	}
	if _, err := mail.ParseAddress(answer); err != nil && answer != none {
		return errors.New("want an address such as abuse@isp.example, a URL with https://, or none")
	}
	return nil
}

func (d desk) askWebhook(address string, current output.Config) {
	d.draft.set(at(d.key, "url"), address)
	if hostOf(address) != hostOf(current.URL) {
		d.draft.remove(d.key, "http_config") // its token is for the old server
	}
	d.draft.set(at(d.key, "format"), cmp.Or(current.Format, output.Native.Format))
	d.draft.remove(d.key, "mail", "from", "smtp", "user", "password_file", "ca_file")
	d.askSecret(secret{
		flag: deskSecretFlag, prompt: "Signing secret, whsec_…",
		key: at(d.key, "secret_file"), current: current.SecretFile, name: webhookSecret, generate: newWebhookSecret,
	})
}

func hostOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

// newWebhookSecret returns a secret in the form of Standard Webhooks.
func newWebhookSecret() string {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	return "whsec_" + base64.StdEncoding.EncodeToString(key)
}

func (d desk) askMail(to string, current output.Config) {
	domain := strings.TrimSuffix(to[strings.LastIndex(to, "@")+1:], ">")
	from := d.ask(question{
		flag: fromFlag, prompt: "Sender", fallback: cmp.Or(current.From, "flowhound@"+domain),
		check: func(from string) error { return output.Config{Mail: to, From: from, SMTP: localRelay}.Validate() },
	})
	server := d.ask(question{
		flag: smtpFlag, prompt: "SMTP server and port", fallback: cmp.Or(current.SMTP, localRelay),
		check: func(address string) error { return smtp.Server{Address: address}.Validate() },
	})
	d.draft.set(at(d.key, "mail"), to)
	d.draft.set(at(d.key, "from"), from)
	d.draft.set(at(d.key, "smtp"), server)
	d.draft.remove(d.key, "url", "format", "reporter", "secret_file", "http_config")

	user := d.ask(question{flag: smtpUserFlag, prompt: "SMTP user", fallback: cmp.Or(current.User, none)})
	if user == none {
		d.draft.remove(d.key, "user", "password_file")
		if d.isAnswered(deskSecretFlag) {
			d.fail(errors.New("--desk-secret-file: a password needs --smtp-user"))
		}
		return
	}
	d.draft.set(at(d.key, "user"), user)
	if hostOf("//"+server) != hostOf("//"+current.SMTP) {
		current.PasswordFile = "" // it is for the old server
	}
	d.askSecret(secret{flag: deskSecretFlag, prompt: "SMTP password", key: at(d.key, "password_file"), current: current.PasswordFile, name: "smtp"})
}

// askAuthority copies the file to where the service can read it.
func (d desk) askAuthority() {
	var authority []byte
	read := func(path string) (err error) {
		if path != none {
			authority, err = smallfile.Read(path, smallfile.MaxSettings)
		}
		return err
	}
	d.ask(question{flag: smtpCAFlag, prompt: "PEM file with the server's authority", fallback: none, check: read})
	if len(authority) > 0 {
		d.draft.set(at(d.key, "ca_file"), d.draft.putSecret("smtp-ca.crt", string(authority)))
	}
}

// test sends the example. Flags that change nothing open no further ticket.
func (d desk) test() error {
	out, isSet := d.draft.config().Report.Outputs[d.name]
	isWanted := d.isInteractive() || d.draft.touches(d.key, out.PasswordFile, out.SecretFile, out.CAFile)
	if !isSet || !isWanted {
		return nil
	}
	d.say("Sending an example incident …")
	return d.draft.try(func(cfg app.Config) error {
		example, err := admin.NewExample(cfg)
		if err != nil {
			return err
		}
		receipt, err := example.Send(d.cmd.Context(), cfg.Report.Outputs[d.name])
		if err != nil {
			return fmt.Errorf("test of the desk: %w", err)
		}
		d.say("It was accepted. %s", receipt.Expect)
		return nil
	})
}
