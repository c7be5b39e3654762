package smtp

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/textproto"
	"regexp"
	"strings"

	"github.com/wneessen/go-mail/smtp"
)

// Rejection is the error for a 5xx reply to a mail's data: the server will never take this mail.
type Rejection struct {
	Code   int
	Status string // the enhanced status code of RFC 3463, such as 5.7.1, or ""
	Text   string // the rest of the reply; it may quote the mail, so Error leaves it out
}

func (r *Rejection) Error() string {
	return strings.TrimSpace(fmt.Sprintf("the server rejected the mail with %d %s", r.Code, r.Status))
}

// Deferral is the error for any other reply that does not accept a mail's data, usually 4xx.
type Deferral Rejection

func (d *Deferral) Error() string {
	return strings.TrimSpace(fmt.Sprintf("the server deferred the mail with %d %s", d.Code, d.Status))
}

// errMalformed stands for a reply that is not SMTP, and is not safe to quote.
var errMalformed = errors.New("the server's reply is malformed")

// enhancedStatus does not match the start of an IPv4 address.
var enhancedStatus = regexp.MustCompile(`^[245]\.\d{1,3}\.\d{1,3}(\s|$)`)

// dataError describes a failure after the data without the server's words.
func dataError(err error) error {
	if isMalformed(err) {
		err = errMalformed
	}
	reply, ok := errors.AsType[*textproto.Error](err)
	if !ok {
		return fmt.Errorf("data: %w; the mail may have arrived", describe(err))
	}
	prefix := enhancedStatus.FindString(reply.Msg)
	status, text := strings.TrimSpace(prefix), reply.Msg[len(prefix):]
	if reply.Code/100 == 5 {
		return &Rejection{Code: reply.Code, Status: status, Text: text}
	}
	return &Deferral{Code: reply.Code, Status: status, Text: text}
}

// step is a part of the dialogue before the data, with what to check if it fails.
type step struct{ name, check string }

var (
	connectStep   = step{"connect", "the host and port in smtp"}
	greetingStep  = step{"connect", "that smtp names an SMTP port with STARTTLS, or port 465"}
	tlsStep       = step{"TLS", "ca_file, and that the host in smtp is a name in the server's certificate"}
	loginStep     = step{"login", "user and password_file"}
	senderStep    = step{"sender", "from, and whether the server wants user and password_file"}
	recipientStep = step{"recipient", "mail and from, and whether the server wants user and password_file"} // Postfix delays its refusals until here
	dataStep      = step{"data", "the server's log"}
)

func (s step) explain(err error) error {
	return fmt.Errorf("%s: %w; check %s", s.name, describe(err), s.check)
}

// describe quotes what an error has of the server's words. Errors of the network and TLS stay.
func describe(err error) error {
	reply, isReply := errors.AsType[*textproto.Error](err)
	switch {
	case isReply:
		return fmt.Errorf("the server replied %d %.1000q", reply.Code, reply.Msg)
	case isMalformed(err):
		return fmt.Errorf("%w: %.1000q", errMalformed, err)
	case errors.Is(err, io.EOF):
		return fmt.Errorf("the server closed the connection: %w", err)
	}
	return err
}

// isRefusal reports whether err is a 4xx or 5xx reply, after which the dialogue can go on.
func isRefusal(err error) bool {
	reply, ok := errors.AsType[*textproto.Error](err)
	return ok && reply.Code >= 400
}

func isMalformed(err error) bool {
	_, ok := errors.AsType[textproto.ProtocolError](err)
	return ok
}

// withoutPassword cleans the error of a login, since a server may echo a line that it refuses.
func withoutPassword(err error, user, password string) error {
	if isMalformed(err) || errors.Is(err, smtp.ErrUnexpectedServerResponse) {
		return errMalformed
	}
	reply, ok := errors.AsType[*textproto.Error](err)
	if !ok {
		return err
	}
	asPlain := base64.StdEncoding.EncodeToString([]byte("\x00" + user + "\x00" + password))
	asLogin := base64.StdEncoding.EncodeToString([]byte(password))
	redactor := strings.NewReplacer(asPlain, "…", asLogin, "…", password, "…")
	return &textproto.Error{Code: reply.Code, Msg: redactor.Replace(reply.Msg)}
}
