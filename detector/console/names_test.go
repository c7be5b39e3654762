package console

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

var alice = flow.Pseudonym{1}.Text(1)

// aliceName is what a subscriber may call a DHCP client.
const aliceName = `alice<img src=x>`

func giveReason(b *peer.Browser, reason string) {
	b.Await("!document.querySelector('#ask-reason').hidden")
	b.Eval(fmt.Sprintf("document.querySelector('#reason').value = %q", reason))
	b.Eval("document.querySelector('#show-names').click()")
}

// keyHolder stands for the routes beside the console, which this package may not import.
type keyHolder struct {
	mu      sync.Mutex // guards all
	login   api.Login
	reasons []string // of the requests that it has answered
}

func (k *keyHolder) serve(t *testing.T) string {
	mux := http.NewServeMux()
	mux.Handle("/", Handler(mux))
	mux.HandleFunc("/api/v1/reveal", k.reveal)
	answers := map[string]any{"status": well, "tickets": pageOf(api.Ticket{Pseudonym: alice, State: api.TicketNotified})}
	mux.HandleFunc("/api/v1/{route}", func(w http.ResponseWriter, r *http.Request) {
		_ = json.NewEncoder(w).Encode(answers[r.PathValue("route")])
	})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		k.mu.Lock()
		defer k.mu.Unlock()
		w.Header().Set("Cache-Control", "no-store")
		mux.ServeHTTP(w, api.WithLogin(r, k.login))
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func (k *keyHolder) reveal(w http.ResponseWriter, r *http.Request) {
	var asked struct{ Reason string }
	_ = json.NewDecoder(r.Body).Decode(&asked)
	if strings.Contains(asked.Reason, "alice") {
		http.Error(w, `{"error": "reason: has a subscriber's name"}`, http.StatusBadRequest)
		return
	}
	k.reasons = append(k.reasons, asked.Reason)
	fmt.Fprintf(w, `{"hosts": [{"pseudonym": %q, "subscriber": %q}]}`, alice, aliceName)
}

// logIn changes the login, and returns the reasons that were given so far.
func (k *keyHolder) logIn(l api.Login) string {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.login = l
	return strings.Join(k.reasons, ", ")
}

func TestOneReasonLastsOneSession(t *testing.T) {
	b := peer.Browse(t)
	k := &keyHolder{login: api.Login{Name: "desk", Role: api.Triage, Reveal: true, Session: "first"}}
	page := k.serve(t) + "/tickets?list=recent"
	shows := func(name string) {
		t.Helper()
		b.Await(fmt.Sprintf("document.querySelector('#heard').textContent && document.querySelector('.who').innerText == %q", name))
	}
	b.Open(page)
	giveReason(b, "alice called")
	b.Await("document.querySelector('#ask-reason').innerText.includes('has a subscriber')")
	if kept := b.Eval("JSON.stringify(localStorage)"); kept != "{}" {
		t.Errorf("the browser keeps a refused reason: %s", kept)
	}
	giveReason(b, "morning review")
	shows(aliceName)
	b.Open(page)
	shows(aliceName)

	k.logIn(api.Login{Name: "desk", Role: api.Triage, Reveal: true, Session: "second"})
	b.Open(page)
	shows(alice[:11])
	giveReason(b, "evening review")
	shows(aliceName)
	b.Eval("document.querySelector('#hide-names').click()")
	shows(alice[:11])

	const onePerPage = "morning review, morning review, evening review"
	if got := k.logIn(api.Login{Name: "guest", Role: api.Read}); got != onePerPage {
		t.Errorf("got the reasons %q, want %q", got, onePerPage)
	}
	b.Open(page)
	shows(alice[:11])
	if b.Eval("document.querySelector('#ask-reason') == null") != true {
		t.Error("a login without the right is asked for a reason")
	}
}

func TestNamedEscapesItsText(t *testing.T) {
	got := string(named(`<b>"` + alice + `"`))
	inOrder(t, got, "&lt;b&gt;&#34;", `data-reveal="`+alice+`"`, ">"+alice[:11]+"<", "&#34;")
}
