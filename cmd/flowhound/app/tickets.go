package app

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/route"
)

const (
	defaultTickets = 100
	maxTickets     = 10_000 // of a page
	maxSent        = 1000   // tickets of one request
	maxSendBody    = 256 << 10
	// sendPatience is how long a release waits for a poll of flowhound report to end. It is shorter than
	// the console waits for the answer.
	sendPatience = 8 * time.Second
)

// ticketRoutes serves the tickets of flowhound report, from the state directory that the two share.
type ticketRoutes struct {
	desk     *report.Desk
	sender   *report.Sender
	detector http.Handler
}

func (a *App) addTicketRoutes() {
	t := ticketRoutes{a.desk, a.sender, a.component(a.detectorHandler, "detector")}
	a.routes.Handle("GET /api/v1/tickets", api.Handle(api.Read, t.list))
	a.routes.Handle("POST /api/v1/tickets/{pseudonym}/send", api.Handle(api.Triage, t.send))
	a.routes.Handle("POST /api/v1/tickets/send", api.Handle(api.Triage, t.sendAll))
	a.routes.Handle("GET /api/v1/scoreboard", api.Handle(api.Read, t.scoreboard))
	a.routes.Handle("/api/v1/tickets/send", api.Handle(api.Read, refuseMethod))
	a.routes.Handle("/api/v1/tickets", api.Handle(api.Read, refuseMethod))
	a.routes.Handle("/api/v1/tickets/{pseudonym}/send", api.Handle(api.Read, refuseMethod))
}

func refuseMethod(*http.Request) (any, error) {
	return nil, api.WithStatus(http.StatusMethodNotAllowed, errors.New("method not allowed"))
}

func (t ticketRoutes) list(r *http.Request) (any, error) {
	s, err := readTicketSelection(r.URL.Query())
	if err != nil {
		return nil, api.WithStatus(http.StatusBadRequest, err)
	}
	page, err := t.desk.Tickets(s)
	if err != nil {
		return nil, err
	}
	if name := r.URL.Query().Get("host"); name != "" {
		page.Host, err = t.ticketOf(r.Context(), name, &page)
	}
	page.Describe()
	return page, err
}

// scoreboard adds the outcome of the tickets to the detector's scoreboard.
func (t ticketRoutes) scoreboard(r *http.Request) (any, error) {
	var board api.Scoreboard
	if err := route.Get(r.Context(), t.detector, "/api/v1/scoreboard", &board); err != nil {
		return nil, api.WithStatus(http.StatusServiceUnavailable, err)
	}
	board.Tickets, _ = t.desk.Outcomes(time.Now()) // /api/v1/tickets says why they cannot be read
	return board, nil
}

// ticketOf joins what the detector knows of a host with the page of its tickets.
func (t ticketRoutes) ticketOf(ctx context.Context, name string, page *api.Tickets) (*api.HostTicket, error) {
	var host api.Host
	var list api.Infected
	err := route.Get(ctx, t.detector, "/api/v1/infected?top=0", &list)
	if err == nil {
		err = route.Get(ctx, t.detector, "/api/v1/hosts/"+name+"?peers=0", &host)
	}
	var refusal *route.Error
	isUnknown := errors.As(err, &refusal) && refusal.Status == http.StatusNotFound // a ticket outlasts the window
	if err != nil && !isUnknown {
		return nil, api.WithStatus(http.StatusServiceUnavailable, err)
	}
	host.Pseudonym = name
	found := page.OfHost(&host, list.Epoch.End)
	if found.Status == api.OwnTicket {
		found.Ticket.SeeLine(&host)
	}
	page.Advice, err = t.desk.StandardAdvice(name, slices.Concat(host.Findings[:host.Convicting], host.BeforeCleanup))
	return &found, err
}

func readTicketSelection(query url.Values) (report.Selection, error) {
	s := report.Selection{States: query["state"], Pseudonyms: query["pseudonym"], Stage: query.Get("stage")}
	if s.Stage != "" && !slices.Contains(api.Stages, s.Stage) {
		return s, fmt.Errorf("stage: want one of %s", strings.Join(api.Stages, ", "))
	}
	if name := query.Get("host"); name != "" {
		s.Pseudonyms = append(s.Pseudonyms, name)
	}
	for _, state := range s.States {
		if !slices.Contains(api.TicketStates, state) {
			return s, fmt.Errorf("state: want one of %s", strings.Join(api.TicketStates, ", "))
		}
	}
	for _, name := range s.Pseudonyms {
		if err := checkPseudonym(name); err != nil {
			return s, err
		}
	}
	withIndex, err := strconv.ParseBool(cmp.Or(query.Get("index"), "false"))
	if err != nil {
		return s, errors.New("index: want true or false")
	}
	s.WithIndex = withIndex
	number, errCase := readNumber(query, "case", 0, 1, math.MaxInt32)
	offset, errOffset := readNumber(query, "offset", 0, 0, math.MaxInt32)
	top, errTop := readNumber(query, "top", defaultTickets, 0, maxTickets)
	s.Case, s.Offset, s.Top = uint32(number), offset, top
	return s, cmp.Or(errCase, errOffset, errTop)
}

// checkPseudonym does not quote the text, which may be an address.
func checkPseudonym(text string) error {
	if _, _, err := flow.ParsePseudonym(text); err != nil {
		return errors.New("pseudonym: want p1, the generation and 26 characters, as in /api/v1/infected")
	}
	return nil
}

func readNumber(query url.Values, name string, otherwise, least, most int) (int, error) {
	text := query.Get(name)
	if text == "" {
		return otherwise, nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < least || n > most {
		return 0, fmt.Errorf("%s: want %d to %d", name, least, most)
	}
	return n, nil
}

func (t ticketRoutes) send(r *http.Request) (any, error) {
	asked := api.TicketToSend{Pseudonym: r.PathValue("pseudonym")}
	if !readBody(r, &asked.SendRequest) {
		asked.Kinds = nil
	}
	if err := checkTicketToSend(asked); err != nil {
		return nil, api.WithStatus(http.StatusBadRequest, err)
	}
	ctx, cancel := context.WithTimeout(r.Context(), sendPatience)
	defer cancel()
	ticket, err := t.desk.Send(ctx, asked.Pseudonym, asked.Kinds, senderOf(r))
	t.sender.Poll()
	return ticket, withSendStatus(err)
}

func (t ticketRoutes) sendAll(r *http.Request) (any, error) {
	var asked api.SendAllRequest
	if !readBody(r, &asked) || len(asked.Tickets) == 0 || len(asked.Tickets) > maxSent {
		const example = `{"tickets": [{"pseudonym": "p1.1.…", "kinds": ["scan"]}]}`
		return nil, api.WithStatus(http.StatusBadRequest, fmt.Errorf("request body: want 1 to %d tickets, as in %s", maxSent, example))
	}
	for i, ticket := range asked.Tickets {
		if err := checkTicketToSend(ticket); err != nil {
			return nil, api.WithStatus(http.StatusBadRequest, fmt.Errorf("ticket %d: %w", i+1, err))
		}
	}
	ctx, cancel := context.WithTimeout(r.Context(), sendPatience)
	defer cancel()
	results, err := t.desk.SendAll(ctx, asked.Tickets, senderOf(r))
	t.sender.Poll()
	return api.SendResults{Results: results}, withSendStatus(err)
}

// readBody reports whether the body of a request is JSON with no other fields than those of v.
func readBody(r *http.Request, v any) bool {
	d := json.NewDecoder(http.MaxBytesReader(nil, r.Body, maxSendBody))
	d.DisallowUnknownFields()
	return d.Decode(v) == nil
}

func checkTicketToSend(t api.TicketToSend) error {
	if err := checkPseudonym(t.Pseudonym); err != nil {
		return err
	}
	if len(t.Kinds) == 0 {
		return errors.New(`request body: want the kinds of the findings to send, as in {"kinds": ["scan"]}`)
	}
	return nil
}

func senderOf(r *http.Request) string { return cmp.Or(api.LoginOf(r).Name, "console") }

func withSendStatus(err error) error {
	switch {
	case errors.Is(err, report.ErrNotWaiting):
		return api.WithStatus(http.StatusConflict, err)
	case errors.Is(err, context.DeadlineExceeded):
		return api.WithStatus(http.StatusServiceUnavailable, errors.New("the sender of notices is busy, and nothing was released: try again"))
	}
	return err
}
