// Package api answers questions about a detector over HTTP, under /api/v1/, and
// takes known bots and verdicts. Its types are the answers as JSON, for programs
// that ask. Answers and errors are JSON; an error is {"error": "…"}.
package api

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/VictoriaMetrics/fastcache"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/route"
)

// maxBody bounds the body of a request: the most seeds that one message can
// hold, as JSON.
const maxBody = 4 << 20

// maxError bounds the text of an error answer, in bytes.
const maxError = 1 << 10

// defaultTop and maxTop bound how many suspects, cases or hosts of a case are listed.
const (
	defaultTop = 100
	maxTop     = 1_000_000
)

// Detector is what the API tells about.
type Detector interface {
	Status() Status
	// Epoch returns the newest epoch, nil before the first, and the summaries of
	// the recent ones, the newest first.
	Epoch() (*epoch.Epoch, []epoch.Summary)
	// Version names what Epoch and Cases return now.
	Version() string
	// Cases returns the cases of the newest epoch, with the verdicts and rules that came since.
	// They do not change.
	Cases() *cases.Cases
	// Scores returns the bot scores that follow from Epoch and Cases.
	Scores() *score.Lists
	// Seeds returns the known bots of all sources, as far as the log was read.
	Seeds() []Seed
	// Feeds returns the threat feeds of all collectors, as far as the log was read.
	Feeds() Feeds
	// Members returns the detectors of the ring, by name; none for one that is alone.
	Members() []Member
	// Ask asks another member something that its Answer answers.
	Ask(ctx context.Context, m wire.Member, question []byte) (io.Reader, error)
	// Leave lets the others take this member's shards over, until it starts again.
	Leave()
}

// Log takes the seeds and verdicts that the API gets.
type Log interface {
	Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error)
	Last(ctx context.Context, key string) (wire.Entry, error)
}

// API is a handler of the requests; make it with [New].
type API struct {
	detector Detector
	log      Log
	logger   *slog.Logger
	mux      *route.Mux
	answers  *fastcache.Cache

	streams     chan struct{} // has room while another may read
	refused     atomic.Uint64 // readers of streams
	changeSeeds sync.Mutex    // one change of the API's seeds at a time

	changeDismissals sync.Mutex // likewise, for all dismissals have one key in the log
	changeCleanups   sync.Mutex // likewise
	changeGarden     sync.Mutex // likewise
}

// New returns the API of a detector.
func New(d Detector, log Log, logger *slog.Logger) *API {
	a := &API{detector: d, log: log, logger: logger, mux: new(route.Mux), streams: make(chan struct{}, maxStreams), answers: fastcache.New(answersBytes)}
	a.handle(Read, "GET /api/v1/status", a.getStatus)
	a.handle(Read, "GET /api/v1/epochs", a.shared(a.getEpochs))
	a.handle(Read, "GET /api/v1/cases", a.shared(a.getCases))
	a.handle(Read, "GET /api/v1/cases/{number}", a.shared(a.getCase))
	a.handle(Read, "GET /api/v1/cases/{number}/links", a.shared(a.getCaseLinks))
	a.handle(Triage, "POST /api/v1/cases/{number}/verdict", a.postVerdict)
	a.handle(Read, "GET /api/v1/dismissals", a.shared(a.getDismissals))
	a.handle(Triage, "POST /api/v1/dismissals", a.postDismissal)
	a.handle(Triage, "DELETE /api/v1/dismissals/{pseudonym}/{kind}", a.deleteDismissal)
	a.handle(Triage, "POST /api/v1/cleanups", a.postCleanup)
	a.handle(Triage, "DELETE /api/v1/cleanups/{pseudonym}", a.deleteCleanup)
	a.handle(Triage, "PUT /api/v1/garden", a.putGarden)
	a.handle(Read, "GET /api/v1/withdrawn", a.shared(a.getWithdrawn))
	a.handle(Read, "GET /api/v1/login", getLogin)
	a.handle(Read, "GET /api/v1/names", a.getNames)
	a.handle(Admin, "POST /api/v1/names", a.postNames)
	a.handle(Read, "GET /api/v1/league", a.getLeague)
	a.handle(Admin, "POST /api/v1/league", a.postLeague)
	a.handle(Read, "GET /api/v1/overview", a.shared(a.getOverview))
	a.handle(Read, "GET /api/v1/infected", a.getInfected)
	a.handle(Read, "GET /api/v1/suspects", a.shared(a.getSuspects))
	a.handle(Read, "GET /api/v1/hosts/{pseudonym}", a.getHost)
	for _, all := range streams {
		a.handle(Read, "GET /api/v1/"+all.name, a.getStream(all))
	}
	a.handle(Read, "GET /api/v1/members", a.getMembers)
	a.handle(Admin, "POST /api/v1/members/{name}/drain", a.postDrain)
	a.handle(Read, "GET /api/v1/feeds", a.getFeeds)
	a.handle(Read, "GET /api/v1/scoreboard", a.shared(a.getScoreboard))
	a.handle(Read, "GET /api/v1/seeds", a.getSeeds)
	a.handle(Admin, "POST /api/v1/seeds", a.postSeeds)
	a.handle(Admin, "DELETE /api/v1/seeds", a.deleteSeeds)
	for _, path := range []string{"status", "epochs", "cases", "cases/{number}", "cases/{number}/links", "cases/{number}/verdict", "dismissals", "dismissals/{pseudonym}/{kind}", "cleanups", "cleanups/{pseudonym}", "garden", "withdrawn", "login", "names", "league", "overview", "infected", "suspects", "hosts/{pseudonym}", "scores", "links", "members", "members/{name}/drain", "feeds", "scoreboard", "seeds"} {
		a.handle(Read, "/api/v1/"+path, func(http.ResponseWriter, *http.Request) error {
			return &apiError{http.StatusMethodNotAllowed, "method not allowed"}
		})
	}
	a.handle(Read, "/api/v1/", func(http.ResponseWriter, *http.Request) error {
		return &apiError{http.StatusNotFound, "no such resource"}
	})
	return a
}

// ServeHTTP implements [http.Handler].
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) { a.mux.ServeHTTP(w, r) }

// Patterns returns the patterns of all routes.
func (a *API) Patterns() []string { return a.mux.Patterns() }

// Refused returns how many readers of all scores or links were sent away.
func (a *API) Refused() uint64 { return a.refused.Load() }

// handle serves a route to the logins that have a role.
func (a *API) handle(role Role, pattern string, f func(w http.ResponseWriter, r *http.Request) error) {
	a.mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		r.Body = http.MaxBytesReader(w, r.Body, maxBody)
		err := need(r, role)
		if err == nil {
			err = f(w, r)
		}
		if err != nil {
			writeError(w, err)
		}
	})
}

// errNoEpoch is the answer before the first epoch.
var errNoEpoch = &apiError{http.StatusServiceUnavailable, "no slice has been analysed yet"}

// errNoPseudonym does not quote the text in a pseudonym's place, which may be a name or an address.
var errNoPseudonym = &apiError{http.StatusBadRequest, "pseudonym: want one such as p1.1.abcdefghijklmnopqrstuvwxya"}

// apiError is an error with its HTTP status code.
type apiError struct {
	code int
	text string
}

func (e *apiError) Error() string { return e.text }

func writeError(w http.ResponseWriter, err error) {
	code := http.StatusInternalServerError
	var withCode *apiError
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &withCode):
		code = withCode.code
	case errors.As(err, &tooLarge):
		code, err = http.StatusRequestEntityTooLarge, errors.New("request body too large: the limit is "+strconv.Itoa(maxBody>>20)+" MiB")
	}
	text := err.Error()
	if len(text) > maxError { // it quotes the request; its end says what is wanted
		text = text[:maxError/2] + "…" + text[len(text)-maxError/2:]
	}
	w.Header().Set("Content-Type", "application/json")
	if code == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "10")
	}
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(map[string]string{"error": text})
}

// writeJSON answers with v. A reader that went away is no error of ours.
func writeJSON(w http.ResponseWriter, v any) error {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v)
	return nil
}

// intParam reads a number from the query.
func intParam(r *http.Request, name string, otherwise, least, most int) (int, error) {
	text := r.URL.Query().Get(name)
	if text == "" {
		return otherwise, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < least || n > most {
		return 0, &apiError{http.StatusBadRequest, name + " " + strconv.Quote(text) + ": want " + strconv.Itoa(least) + " to " + strconv.Itoa(most)}
	}
	return n, nil
}

func (a *API) getStatus(w http.ResponseWriter, _ *http.Request) error {
	return writeJSON(w, a.detector.Status())
}

func (a *API) getEpochs(w http.ResponseWriter, _ *http.Request) error {
	_, recent := a.detector.Epoch()
	return writeJSON(w, map[string]any{"epochs": append([]epoch.Summary{}, recent...)})
}
