package output

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp"
)

// expectation says what the operator should see after the output has accepted n events of an [Example].
func (c Config) expectation(n int) string {
	switch {
	case c.Mail != "":
		return fmt.Sprintf(`You should now see one ticket with %d mails at %s.
Accepted means only that %s has taken them for delivery.
If there is no ticket, check that server's log, the spam filter, and bounces to %s.
If there are several, the ticket system does not join mails by References: see "Mail" in the manual's report.md.`, n, c.Mail, c.SMTP, c.From)
	case c.URL == "":
		return fmt.Sprintf("You should now see %d events in %s.", n, cmp.Or(c.File, c.Directory))
	case c.Garden != nil:
		return "You should now see both events in the garden's log. They name no subscriber, so they wall nobody."
	}
	return fmt.Sprintf("You should now see %d events of one incident at the receiver.", n)
}

// diagnose adds what to check to the failure of an [Example]. It may quote a reply to a mail, since
// that is about no subscriber.
func (c Config) diagnose(err error) error {
	if r, ok := errors.AsType[*smtp.Rejection](err); ok {
		return fmt.Errorf("%w %q; check the server's content filter, and that it allows the address in from", r, r.Text)
	}
	if d, ok := errors.AsType[*smtp.Deferral](err); ok {
		return fmt.Errorf("%w %q; try again later, as the service would, or check the server's log", d, d.Text)
	}
	switch {
	case c.Mail != "": // the error names its key
		return err
	case c.URL != "":
		return fmt.Errorf("%w; check %s", err, webhookSuspect(err))
	}
	return fmt.Errorf("%w; check the path, that its directory exists, and that you and the service may write there", err)
}

// webhookSuspect returns the likely cause of a failed request.
func webhookSuspect(err error) string {
	if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return "the host in url, and tls_config.ca_file in the file of http_config"
	}
	refusal, ok := errors.AsType[*Refusal](err)
	if !ok {
		return "url and timeout, and that the receiver is running"
	}
	switch refusal.Status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return "secret_file, the login in http_config, and the clocks of both machines"
	case http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusGone:
		return "the path in url"
	}
	if refusal.Status/100 == 3 {
		return "url: redirects are not followed"
	}
	return "format, and the receiver's log"
}
