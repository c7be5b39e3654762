// Package reveal serves the two routes that take and give addresses: /api/v1/lookup and /api/v1/reveal.
// They are the key holder's code, and do for a login with the right what the commands of the same names
// do. An address travels only in the body of a request or an answer, the detector is asked about
// pseudonyms alone, and nothing is answered before its audit line is on disk.
package reveal

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/remark"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/desk/support"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/route"
)

// maxBody bounds the body of a request, in bytes. It has room for [maxList] pseudonyms.
const maxBody = 64 << 10

// Collector is what the collector of this process knows of addresses.
type Collector interface {
	// IsCustomer reports whether an address is a customer's, and whether any customers are known.
	IsCustomer(a netip.Addr) (is, known bool)
	// Listings returns the entries of its feeds that have an address of a host.
	Listings(host netip.Prefix) seeds.Lists
}

// Deps are what the routes work with.
type Deps struct {
	KeyFile, AuditFile, SubscribersFile string
	// StateDir has the notes of cleanups, and the cleanups that wait.
	StateDir string
	// HasAccounting says that an address without a holder may yet get one.
	HasAccounting bool
	// ASNDatabase is the path of the database of autonomous systems, "" for none.
	ASNDatabase string
	// Collector returns the running collector, nil before its start.
	Collector func() Collector
	// Detector serves /api/v1/. It is nil in a process without a detector.
	Detector http.Handler
	Desk     *report.Desk
	Now      func() time.Time
	Logger   *slog.Logger
}

// Handler serves the routes. It is safe for concurrent use.
type Handler struct {
	route.Mux
	deps   Deps
	ledger *support.Ledger

	mu     sync.Mutex // guards reader
	reader *subscribers.Reader

	cleaning sync.Mutex // guards the changes of the store of cleanups
}

// New returns the handler. It opens no file before the first request.
func New(deps Deps) *Handler {
	h := &Handler{deps: deps, ledger: support.NewLedger(deps.Logger), reader: subscribers.NewReader(deps.SubscribersFile)}
	h.handle("/api/v1/lookup", h.lookup)
	h.handle("/api/v1/reveal", h.reveal)
	return h
}

// Serve answers the logins that have the right with the value of f, or with its error.
func Serve(f func(*http.Request) (any, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if login := api.LoginOf(r); !login.Reveal {
			write(w, nil, refuse(http.StatusForbidden, login.WhyNoReveal()))
			return
		}
		r.Body = http.MaxBytesReader(w, r.Body, maxBody)
		answer, err := f(r)
		write(w, answer, err)
	})
}

// handle serves a route to the logins that have the right.
func (h *Handler) handle(path string, f func(*http.Request) (any, error)) {
	h.Handle("POST "+path, Serve(f))
	h.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Allow", http.MethodPost)
		write(w, nil, refuse(http.StatusMethodNotAllowed, "method not allowed"))
	})
}

func refuse(status int, text string) error { return &route.Error{Status: status, Text: text} }

// write sends the error if there is one, and else the answer.
func write(w http.ResponseWriter, answer any, err error) {
	w.Header().Set("Content-Type", "application/json")
	if err != nil {
		refusal := &route.Error{Status: http.StatusInternalServerError}
		errors.As(err, &refusal)
		w.WriteHeader(refusal.Status)
		answer = map[string]string{"error": err.Error()}
	}
	_ = json.NewEncoder(w).Encode(answer) // a reader that went away is no error of ours
}

// decode reads a body into v. The error shows an example, because that of the decoder quotes the body.
func decode(r *http.Request, v any, example string) error {
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if decoder.Decode(v) != nil {
		return refuse(http.StatusBadRequest, "body: want at most 64 KiB of JSON, such as "+example)
	}
	return nil
}

// call is one request that has a reason and the keys.
type call struct {
	holder.Register
	audit     pseudonym.Request
	collector Collector
	wipe      func() // the keys
}

// begin reads the keys and the subscribers, and checks the reason.
func (h *Handler) begin(r *http.Request, reason string) (*call, error) {
	reason = strings.TrimSpace(reason)
	if reason == "" {
		return nil, refuse(http.StatusBadRequest, "reason: required, it goes into the audit file")
	}
	collector := h.deps.Collector()
	if collector == nil {
		return nil, refuse(http.StatusServiceUnavailable, "the collector is still starting")
	}
	keys, table, err := h.open()
	if err != nil {
		return nil, err
	}
	if err := remark.Check(table, reason); err != nil {
		keys.Wipe()
		return nil, h.refuseText(api.LoginOf(r), "reason", err)
	}
	now := h.deps.Now()
	return &call{
		Register:  holder.Register{Keys: keys.Keys, Table: table, Now: now},
		audit:     pseudonym.Request{Time: now, User: api.LoginOf(r).Name, Reason: reason},
		collector: collector, wipe: keys.Wipe,
	}, nil
}

// open reads the keys and the subscribers as their files have them now. The caller wipes the keys.
func (h *Handler) open() (*pseudonym.KeyFile, *subscribers.Table, error) {
	keys, err := pseudonym.ReadKeyFile(h.deps.KeyFile)
	if err != nil {
		return nil, nil, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	table, err := h.reader.Read(keys.Keys)
	if err != nil {
		keys.Wipe()
		return nil, nil, err
	}
	return keys, table, nil
}

// host returns what the detector knows of a pseudonym, nil if nothing or if there is no detector.
func (h *Handler) host(ctx context.Context, name string) (*api.Host, error) {
	if h.deps.Detector == nil {
		return nil, nil
	}
	return askForHost(ctx, h.deps.Detector, name)
}

func askForHost(ctx context.Context, detector http.Handler, name string) (*api.Host, error) {
	host := new(api.Host)
	err := route.Get(ctx, detector, "/api/v1/hosts/"+url.PathEscape(name)+"?peers=0", host)
	if isMissing(err) {
		return nil, nil
	}
	return host, err
}

// printed returns a host as people read it, "" for none.
func printed(host netip.Prefix) string {
	if !host.IsValid() {
		return ""
	}
	return xarf.Name(host)
}
