package main

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/flowhound/flowhound/detector/api"
)

// sendNotice runs flowhound report with a review queue, and releases a notice.
func (c *apiClient) sendNotice(a *appliance) {
	const route = "POST /api/v1/tickets/{pseudonym}/send"
	c.succeed("GET /api/v1/tickets", "", "")
	c.want(http.StatusBadRequest, apiRequest{route: "GET /api/v1/tickets", query: url.Values{"state": {"nonsense"}}})
	c.want(http.StatusBadRequest, apiRequest{route: "GET /api/v1/tickets", query: url.Values{"pseudonym": {"198.51.100.7"}}})
	c.want(http.StatusConflict, apiRequest{route: route, arg: absentHost, body: `{"kinds": ["scan"]}`})
	c.want(http.StatusBadRequest, apiRequest{route: route, arg: absentHost, body: `{"kinds": []}`})

	dir := c.t.TempDir()
	config, login := filepath.Join(dir, "report.yaml"), filepath.Join(dir, "login.yaml")
	section := fmt.Sprintf("report: {interval: 100ms, automatic: [], listen: '', http_config: %q, outputs: {desk: {format: flowhound, file: %q}}}\n",
		login, filepath.Join(dir, "events"))
	for path, text := range map[string]string{config: textOf(a.cmd.Args[len(a.cmd.Args)-1]) + section, login: "basic_auth: {username: read, password: hound}"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			c.t.Fatal(err)
		}
	}
	service := &appliance{t: c.t}
	service.start(exec.Command("flowhound", "report", "--config", config))
	defer service.stop()
	waiting := a.awaitTickets(api.TicketReview, 1)[0]
	for _, name := range []string{waiting.Pseudonym, absentHost} {
		c.want(http.StatusOK, apiRequest{route: "GET /api/v1/tickets", query: url.Values{"host": {name}}})
	}
	c.want(http.StatusOK, apiRequest{route: "POST /api/v1/reveal", login: "read", body: fmt.Sprintf(`{"tickets": [%q], "reason": "review"}`, waiting.Pseudonym)})
	c.succeed("POST /api/v1/tickets/send", "", fmt.Sprintf(`{"tickets": [{"pseudonym": %q, "kinds": ["scan"]}]}`, absentHost))
	for _, body := range []string{`{"tickets": []}`, `{"tickets": [{"pseudonym": "198.51.100.7", "kinds": ["scan"]}]}`} {
		c.want(http.StatusBadRequest, apiRequest{route: "POST /api/v1/tickets/send", body: body})
	}
	c.succeed(route, waiting.Pseudonym, fmt.Sprintf(`{"kinds": [%q]}`, waiting.Findings[0].Kind))
	c.succeed("GET /api/v1/tickets", "", "")
}

// awaitTickets waits until n tickets are in a state.
func (a *appliance) awaitTickets(state string, n int) []api.Ticket {
	a.t.Helper()
	var page api.Tickets
	a.await(fmt.Sprintf("%d tickets in the state %s", n, state), hangTimeout, func() bool {
		page = api.Tickets{}
		a.getJSON("/api/v1/tickets?state="+state, &page)
		return page.Total >= n
	})
	return page.Tickets
}
