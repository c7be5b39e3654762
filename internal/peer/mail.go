package peer

import (
	"bufio"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"net/textproto"
	"strings"
	"sync"
	"testing"
)

// Mail is what a [Mailbox] got: the decoded subject, and the text of the body or of its first part.
type Mail struct{ Subject, Text string }

// Mailbox starts a mail server on loopback that ends with the test, and returns its
// host:port and the mails that it takes.
func Mailbox(t testing.TB) (address string, mails <-chan Mail) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	box := make(chan Mail, 100) // more than a test gets; further ones are refused
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			serving.Go(func() {
				<-t.Context().Done()
				_ = c.Close()
			})
			serving.Go(func() { serveMail(c, box) })
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		serving.Wait()
	})
	return l.Addr().String(), box
}

// serveMail is as much of SMTP (RFC 5321) as a client needs to leave a mail.
func serveMail(c net.Conn, box chan<- Mail) {
	r := textproto.NewReader(bufio.NewReader(c))
	for answer := "220 ready"; ; {
		fmt.Fprint(c, answer+"\r\n")
		line, err := r.ReadLine()
		if err != nil {
			return
		}
		answer = "250 ok"
		switch {
		case strings.HasPrefix(line, "QUIT"):
			answer = "221 bye"
		case strings.HasPrefix(line, "DATA"):
			fmt.Fprint(c, "354 go on\r\n")
			m, err := readMail(r.DotReader())
			if err != nil {
				answer = "554 " + err.Error()
				continue
			}
			select {
			case box <- m:
			default:
				answer = "552 the mailbox is full"
			}
		}
	}
}

func readMail(r io.Reader) (Mail, error) {
	defer func() { _, _ = io.Copy(io.Discard, r) }()
	m, err := mail.ReadMessage(r)
	if err != nil {
		return Mail{}, err
	}
	part, err := firstPart(m)
	if err != nil {
		return Mail{}, err
	}
	text, err := io.ReadAll(part)
	if err != nil {
		return Mail{}, err
	}
	subject, err := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
	return Mail{subject, string(text)}, err
}

func firstPart(m *mail.Message) (io.Reader, error) {
	_, params, _ := mime.ParseMediaType(m.Header.Get("Content-Type"))
	if params["boundary"] != "" {
		return multipart.NewReader(m.Body, params["boundary"]).NextPart()
	}
	if m.Header.Get("Content-Transfer-Encoding") == "quoted-printable" {
		return quotedprintable.NewReader(m.Body), nil
	}
	return m.Body, nil
}
