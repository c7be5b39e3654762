package setup

import (
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp/smtptest"
)

func TestFirstRunForgivesMistakes(t *testing.T) {
	s := newSite(t, "", "")
	relay := smtptest.Start(t, smtptest.Options{})
	p := s.converse()
	p.Answer("User name", "anna")
	p.Answer("Password:", "short")
	p.Answer("Password:", "annas-password")
	p.Answer("Repeat it", "annas-passwort")
	p.Answer("Password:", "annas-password")
	p.Answer("Repeat it", "annas-password")
	p.Answer("Host name", "localhost")
	p.Answer("Addresses of your BNGs", "")
	p.Answer("Its mail address", "abuse")
	p.Answer("Its mail address", "abuse@isp.example")
	p.Answer("Sender [flowhound@isp.example]", "")
	p.Answer("SMTP server", relay.Address)
	p.Answer("SMTP user", relay.User)
	p.Answer("SMTP password", smtptest.Password)
	p.Answer("Correct your answers?", "")
	for _, prompt := range []string{"Its mail address", "Sender", "SMTP server", "SMTP user", "SMTP password (Enter keeps it)"} {
		p.Answer(prompt, "")
	}
	p.Answer("PEM file", relay.CAFile)
	p.Await("It was accepted")
	p.Answer("Feed to add", "")
	p.Answer("API key (", "")
	p.Answer("Make these changes?", "")
	p.Await("exit 0")
	s.wantNotIn(p.Screen.String(), "annas-passwor", smtptest.Password)
	if feeds := s.config().Collector.Feeds; len(feeds) > 0 {
		t.Errorf("got the feeds %v, want none unless one is chosen", feeds)
	}

	p = s.converse() // what was declined is not asked again
	p.Await("Nothing to change")
	p.Await("exit 0")
}

func TestNothingIsSavedWithoutConsent(t *testing.T) {
	const ctrlC = "\x03"
	s := newSite(t, "", "services: []\n")
	for _, answer := range []string{"n", ctrlC, "y"} {
		p := s.converse("accounting")
		p.Answer("Addresses of your BNGs", "192.0.2.1")
		p.Answer("UDP port", s.freePort())
		p.Answer("Shared secret", "")
		p.Await("Make these")
		if answer == "y" {
			s.write(s.file, s.files()[defaults.ConfigName]+"# a colleague was here\n")
		}
		before := s.files()
		p.Answer("changes?", answer)
		p.Await("nothing was changed")
		p.Await("exit 1")
		s.wantFiles(before)
	}
}
