package smtp

import (
	"errors"
	"net"
	"net/textproto"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp/smtptest"
)

// upToData are the replies to a new connection, EHLO, MAIL, RCPT and DATA.
var upToData = []string{"220 ready", "250 hello", "250 ok", "250 ok", "354 go on"}

// script returns the address of a server that gives each connection the same replies, and then hangs up.
func script(t *testing.T, replies ...string) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	t.Cleanup(func() {
		listener.Close()
		serving.Wait()
	})
	serving.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			play(textproto.NewConn(conn), replies)
		}
	})
	return listener.Addr().String()
}

func play(conn *textproto.Conn, replies []string) {
	defer conn.Close()
	for _, reply := range replies {
		_ = conn.PrintfLine("%s", reply)
		if strings.HasPrefix(reply, "354") {
			_, _ = conn.ReadDotBytes()
		} else {
			_, _ = conn.ReadLine()
		}
	}
}

func TestErrorsQuoteNoMail(t *testing.T) {
	f := func(want string, replies ...string) {
		t.Helper()
		c := newClient(t, Server{Address: script(t, slices.Concat(upToData, replies)...)})
		if err := c.Send(t.Context(), example); err == nil || err.Error() != want {
			t.Errorf("%q: got %v, want %q", replies, err, want)
		}
	}
	f("the server rejected the mail with 554 5.7.1", "554-5.7.1 line-4711\r\n554 5.7.1 is spam")
	f("the server rejected the mail with 550", "550 5.9.100.7 is listed")
	f("the server deferred the mail with 451 4.3.0", "451 4.3.0 line-4711")
	f("data: the server's reply is malformed; the mail may have arrived", "line-4711")
	f("data: the server closed the connection: EOF; the mail may have arrived")
}

func TestRefusalOnAUsedConnectionIsNotReported(t *testing.T) {
	replies := slices.Concat(upToData, []string{"250 queued", "250 ok", "550 no more after line-4711"})
	c := newClient(t, Server{Address: script(t, replies...)})
	send(t, c, example)
	send(t, c, example)
}

func TestErrorsOfTheFirstSteps(t *testing.T) {
	_, settings := start(t, smtptest.Options{NoTLS: true})
	f := func(want string, replies ...string) {
		t.Helper()
		settings.Address = script(t, replies...)
		wantError(t, newClient(t, settings).Send(t.Context(), example), want)
	}
	f(`connect: the server replied 554 "no\x1b[2J"`, "554 no\x1b[2J")
	f("connect: the server's reply is malformed", "* OK IMAP4 ready")
	f("connect: the server closed the connection")

	// The server echoes the password.
	const offer = "250-hello\r\n250 AUTH "
	f(`replied 500 "AUTH PLAIN …"`, "220 ready", offer+"PLAIN", "500 AUTH PLAIN AGZsb3dob3VuZABjb3JyZWN0IGhvcnNl")
	f(`replied 535 "… is …"`, "220 ready", offer+"LOGIN", "334 ", "334 ", "535 Y29ycmVjdCBob3JzZQ== is correct horse")
	f("login: the server's reply is malformed; check", "220 ready", offer+"PLAIN", "correct horse")
}

// A server with implicit TLS on another port than 465 never greets.
func TestSilentServer(t *testing.T) {
	_, settings := start(t, smtptest.Options{ImplicitTLS: true})
	settings.Timeout = 20 * time.Millisecond
	err := newClient(t, settings).Send(t.Context(), example)
	if failed, ok := errors.AsType[net.Error](err); !ok || !failed.Timeout() {
		t.Errorf("got %v, want a timeout", err)
	}
}

func FuzzReplyToData(f *testing.F) {
	onlyCodes := regexp.MustCompile(`^the server rejected the mail with 550( \d\.\d+\.\d+)?$`)
	f.Add("5.7.1 line-4711")
	f.Add("5.9.100.7")
	f.Fuzz(func(t *testing.T, text string) {
		if err := dataError(&textproto.Error{Code: 550, Msg: text}); !onlyCodes.MatchString(err.Error()) {
			t.Errorf("%q: got %q, want only codes", text, err)
		}
	})
}
