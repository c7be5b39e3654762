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
	"sync/atomic"
	"testing"
	"time"
)

// received is what came of an Alertmanager.
type received struct {
	subjects, texts []string // of the mails
	ended           []string // which notifications by webhook said that something ended
}

// post takes mails and notifications.
type post struct {
	smtp, http string

	mu  sync.Mutex // guards what follows
	all received
}

func startPost(t *testing.T) *post {
	t.Helper()
	p := new(post)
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

// await waits until what was received fulfils a condition, and returns it.
func (p *post) await(t *testing.T, ok func(received) bool) received {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		p.mu.Lock()
		r := received{slices.Clone(p.all.subjects), slices.Clone(p.all.texts), slices.Clone(p.all.ended)}
		p.mu.Unlock()
		if ok(r) {
			return r
		}
		if time.Now().After(deadline) {
			t.Fatalf("waited a minute for more than the mails %q and the ends %q", r.subjects, r.ended)
		}
	}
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
			p.mu.Lock()
			p.all.subjects, p.all.texts = append(p.all.subjects, subject), append(p.all.texts, string(text))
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

// serve serves what the only appliance told at a minute of the day, and returns the address.
func (s *scrapes) serve(minute *atomic.Int64) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		at := int(minute.Load())
		now, text := float64(time.Now().UnixMilli())/1000, &strings.Builder{}
		for series, values := range s.series {
			if at >= len(values) || math.IsNaN(values[at]) {
				continue
			}
			v := values[at]
			name, labels, _ := strings.Cut(series, "{")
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
