package output

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
)

// accuses reports whether an inbox takes a row of a file as evidence. The file must not be unread.
func accuses(t *testing.T, file string) bool {
	t.Helper()
	folder := t.TempDir()
	if err := os.WriteFile(filepath.Join(folder, "file"), []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	loader := seeds.Loader{Now: time.Now().AddDate(10, 0, 0), AnyAge: true, Warn: func(err error) { t.Errorf("%s\ngot %v", file, err) }}
	loaded := loader.Load(seeds.Feeds{"inbox": {Role: wire.Infected, Path: folder}})
	return loaded.States[0].Entries.Infected > 0
}

// mailWith returns a mail with a text and an attachment.
func mailWith(fields, text, attachment string) string {
	return fields + "\nContent-Type: multipart/mixed; boundary=outer\n\n--outer\n\n" + text +
		"\n--outer\nContent-Disposition: attachment\n\n" + attachment + "\n--outer--\n"
}

func TestInboxTakesNoEventAsEvidence(t *testing.T) {
	for format := range formats {
		for _, e := range samples() {
			line := lineOf(t, format, e)
			if line == "" {
				continue
			}
			for _, file := range []string{
				line,
				mailWith("From: abuse@isp.example\nTo: desk@tickets.isp.example", "", line),
				mailWith("From: anna@customer.example\nTo: abuse@isp.example", "This is wrong.", line),
				mailWith("From: abuse@isp.example\nTo: anna@customer.example\nSubject: Fwd: Your line", "", line),
				mailWith("From: abuse@isp.example\nTo: anna@customer.example\nSubject: Re: Why?", "", line),
				mailWith("From: mailer-daemon@isp.example\nTo: abuse@other.example", "Undelivered",
					"From: abuse@isp.example\nTo: anna@customer.example\nContent-Type: application/json\n\n"+line),
			} {
				if accuses(t, file) {
					t.Errorf("%s: got an accusation from\n%s", format, file)
				}
			}
		}
	}
}

func TestInboxTakesXARFFromAnotherNetwork(t *testing.T) {
	if !accuses(t, mailWith("From: abuse@isp.example\nTo: abuse@other.example", "", lineOf(t, "xarf", samples()[0]))) {
		t.Error("got no accusation")
	}
}

func TestInboxTakesNoTicketAsEvidence(t *testing.T) {
	const table = "ip,malware\n198.51.100.7,mirai\n"
	server, c := exampleDesk(t)
	e := advise(t, samples()[0])[0]
	e.SubscriberText += "\n\n" + table // the operator writes that text
	send(t, open(t, c), []Event{e})
	ticket := server.Mails()[0]
	head, _, _ := strings.Cut(ticket.Raw, "\r\n\r\n")
	quoted := regexp.MustCompile(`(?m)^`).ReplaceAllString(ticket.Body, "> ")
	const from = "From: desk@isp.example\nSubject: "
	for _, file := range []string{
		ticket.Raw,
		regexp.MustCompile(`Subject: .*`).ReplaceAllString(head, "Subject: Ticket 7") + "\n\n" + table,
		from + "Ticket 7\n\n" + ticket.Body,
		mailWith(from+"Undelivered", "", ticket.Raw),
		mailWith(from+"Ticket 7", quoted, table),
		mailWith(from+"Re: "+ticket.Header.Get("Subject"), "", table),
	} {
		if accuses(t, file) {
			t.Errorf("got an accusation from\n%s", file)
		}
	}
	if !accuses(t, mailWith(from+"Bots", "", table)) {
		t.Error("got no accusation from the table alone")
	}
}
