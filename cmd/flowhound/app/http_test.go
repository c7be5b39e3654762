package app

import (
	"bytes"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// A reader that takes nothing is given up after some time, whatever the size of
// the answer, and what the handler holds is free again.
func TestStuckReader(t *testing.T) {
	ended := make(chan error, 1)
	server := httptest.NewServer(inPieces(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		var err error
		for block := make([]byte, 1<<20); err == nil; {
			_, err = w.Write(block)
		}
		ended <- err
	}), 50*time.Millisecond))
	defer server.Close()
	c, err := net.Dial("tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := io.WriteString(c, "GET / HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	select {
	case <-ended:
	case <-time.After(time.Minute):
		t.Fatal("the answer goes on although nobody reads it")
	}
}

// The same holds for HTTP/2, which browsers speak where there is TLS.
func TestStuckHTTP2Reader(t *testing.T) {
	ended := make(chan error, 1)
	server := httptest.NewUnstartedServer(inPieces(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		var err error
		for block := make([]byte, 1<<20); err == nil; {
			_, err = w.Write(block)
		}
		ended <- err
	}), 50*time.Millisecond))
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	resp, err := server.Client().Get(server.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.ProtoMajor != 2 {
		t.Errorf("got %s, want HTTP/2", resp.Proto)
	}
	select {
	case <-ended:
	case <-time.After(time.Minute):
		t.Fatal("the answer goes on although nobody reads it")
	}
}

// deadlines notes the deadline that each piece of an answer had.
type deadlines struct {
	httptest.ResponseRecorder
	next   time.Time
	pieces []int
	had    []time.Time
}

func (d *deadlines) SetWriteDeadline(t time.Time) error {
	d.next = t
	return nil
}

func (d *deadlines) Write(b []byte) (int, error) {
	d.had, d.pieces = append(d.had, d.next), append(d.pieces, len(b))
	time.Sleep(time.Millisecond)
	return d.ResponseRecorder.Write(b)
}

// A reader that goes on gets all of a large answer, however long it takes: each
// piece has a time of its own.
func TestSlowReader(t *testing.T) {
	d := &deadlines{ResponseRecorder: *httptest.NewRecorder()}
	answer := bytes.Repeat([]byte("0123456789"), piece) // ten pieces
	inPieces(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if n, err := w.Write(answer); n != len(answer) || err != nil {
			t.Errorf("wrote %d bytes, %v, want %d", n, err, len(answer))
		}
	}), time.Minute).ServeHTTP(d, httptest.NewRequest("GET", "/", nil))
	if !bytes.Equal(d.Body.Bytes(), answer) || len(d.pieces) != 10 {
		t.Errorf("%d bytes in %d pieces, want %d in 10", d.Body.Len(), len(d.pieces), len(answer))
	}
	for i := 1; i < len(d.had); i++ {
		if !d.had[i].After(d.had[i-1]) {
			t.Errorf("piece %d has no more time than the one before", i)
		}
	}
}

// /healthz fails with the reason when the detector is stuck, and not while it is just not ready.
func TestHealthz(t *testing.T) {
	f := func(stuck error, code int, body string) {
		t.Helper()
		h := routes(prometheus.NewRegistry(), func() error { return stuck }, func() error { return errors.New("replaying") }, nil, nil, nil)
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/healthz", nil))
		if w.Code != code || w.Body.String() != body {
			t.Errorf("got %d %q, want %d %q", w.Code, w.Body, code, body)
		}
	}
	f(nil, http.StatusOK, "ok\n")
	f(errors.New("detector: stuck"), http.StatusServiceUnavailable, "detector: stuck\n")
}
