package output

import (
	"context"
	"fmt"
	"net/mail"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp"
)

// mailer sends each event as a mail to the desk.
type mailer struct {
	Config
	client *smtp.Client
}

func newMailer(c Config) (*mailer, error) {
	client, err := smtp.New(c.smtpServer())
	return &mailer{c, client}, err
}

// send is [Output.Send].
func (m *mailer) send(ctx context.Context, events []Event) (int, error) {
	for i, e := range events {
		var isTaken bool
		if e.Event, isTaken = m.Take(e.Event); !isTaken || e.IsObsolete {
			continue
		}
		send := func(ctx context.Context) error { return m.client.Send(ctx, m.compose(&e)) }
		if err := withGrace(ctx, send); err != nil {
			return i, fmt.Errorf("mail event %s: %w", e.ID, err)
		}
	}
	return len(events), nil
}

// compose returns the mail of an event. No header has text from a report or from accounting.
func (c Config) compose(e *Event) smtp.Mail {
	m := smtp.Mail{From: c.From, To: c.Mail, Subject: e.subject(), ID: c.messageID(e.ID), Date: e.Created, Body: e.letter()}
	m.Headers = map[string]string{"X-FlowHound-Incident": e.Incident, "X-FlowHound-Event": string(e.Type)}
	if e.isFollowUp() {
		m.InReplyTo = c.messageID(e.FirstMail)
	}
	return m
}

func (e *Event) isFollowUp() bool { return e.FirstMail != "" && e.FirstMail != e.ID }

// subject is the same in a whole thread, since some ticket systems join only such mails. It claims no
// infection, which a reported attack is not, and which may be retracted.
func (e *Event) subject() string { return e.mark("Abuse incident " + tagOf(e.Thread())) }

// tagOf returns what people search for to find a thread.
func tagOf(id string) string {
	return fmt.Sprintf("[FlowHound %.12s]", strings.ReplaceAll(id, "-", ""))
}

// messageID depends only on the event and the recipient. So a thread outlasts a change of sender or server, and two
// queues of one ticket system do not take each other's mails for duplicates.
func (c Config) messageID(event string) string {
	to := c.recipient()
	return fmt.Sprintf("%s.%.8s%s", event, digest(to), to[strings.LastIndex(to, "@"):])
}

// recipient returns the bare address of a valid output by mail.
func (c Config) recipient() string {
	to, _ := mail.ParseAddress(c.Mail)
	return strings.ToLower(to.Address)
}
