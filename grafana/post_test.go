package grafana_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"mime"
	"mime/multipart"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// received is what came of an Alertmanager.
type received struct {
	mails []message
	ended []string // which notifications by webhook said that something ended
}

type message struct {
	at            string // time of the day
	subject, text string
}

// post takes mails and notifications.
type post struct {
	smtp, http string
	begin      func() time.Time // of the day: when it is asked for first
	minute     time.Duration    // how long one of the day takes

	mu  sync.Mutex // guards what follows
	all received
}

func startPost(t *testing.T, minute time.Duration) *post {
	t.Helper()
	p := &post{begin: sync.OnceValue(time.Now), minute: minute}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go p.serveMail(c)
		}
	}()
	server := httptest.NewServer(http.HandlerFunc(p.serveHook))
	t.Cleanup(server.Close)
	p.smtp, p.http = l.Addr().String(), server.URL
	return p
}

func (p *post) received() received {
	p.mu.Lock()
	defer p.mu.Unlock()
	return received{slices.Clone(p.all.mails), slices.Clone(p.all.ended)}
}

// serveMail is as much of SMTP (RFC 5321) as a client needs to leave a mail.
func (p *post) serveMail(c net.Conn) {
	defer c.Close()
	r := textproto.NewReader(bufio.NewReader(c))
	answer := "220 ready"
	for {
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
			m, err := mail.ReadMessage(r.DotReader())
			if err != nil {
				answer = "554 " + err.Error()
				continue
			}
			_, params, _ := mime.ParseMediaType(m.Header.Get("Content-Type"))
			part, err := multipart.NewReader(m.Body, params["boundary"]).NextPart()
			if err != nil {
				answer = "554 " + err.Error()
				continue
			}
			text, _ := io.ReadAll(part)
			_, _ = io.Copy(io.Discard, m.Body)
			subject, _ := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
			minutes := int(time.Since(p.begin()) / p.minute)
			p.mu.Lock()
			p.all.mails = append(p.all.mails, message{fmt.Sprintf("%02d:%02d", minutes/60, minutes%60), subject, string(text)})
			p.mu.Unlock()
		}
	}
}

func (p *post) serveHook(_ http.ResponseWriter, r *http.Request) {
	var h struct {
		Status      string
		GroupLabels map[string]string
	}
	if err := json.NewDecoder(r.Body).Decode(&h); err != nil {
		h.Status = err.Error()
	}
	if h.Status != "firing" {
		p.mu.Lock()
		p.all.ended = append(p.all.ended, strings.TrimSpace(h.Status+" "+h.GroupLabels["alertname"]+" "+h.GroupLabels["case"]))
		p.mu.Unlock()
	}
}

// serve serves what the only appliance told at each minute of the day, and returns the address.
func (s *scrapes) serve(p *post) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		at := firstMinute + 1 + int(time.Since(p.begin())/p.minute)
		now, text := float64(time.Now().UnixMilli())/1000, &strings.Builder{}
		for series, values := range s.series {
			if at >= len(values) || math.IsNaN(values[at]) {
				continue
			}
			v := values[at]
			name, labels, _ := strings.Cut(series, "{")
			if name == "up" && v == 0 {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			if strings.HasSuffix(name, "_timestamp_seconds") && v != 0 { // it keeps its age
				v += now - float64(at*60)
			}
			_, labels, _ = strings.Cut(labels, `instance="appliance"`)
			fmt.Fprintf(text, "%s{%s %v\n", name, strings.TrimPrefix(labels, ", "), v)
		}
		_, _ = io.WriteString(w, text.String())
	}))
	s.t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}
