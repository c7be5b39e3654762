package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// roleLogins are named after their roles, the weakest first. Their password is "hound".
var roleLogins = []string{"none", "read", "triage", "admin"}

// Every operation of docs/openapi.yaml succeeds on a running appliance for the role that the document
// names, and for no weaker role. Each response fits its schema and has no undocumented field.
func TestOpenAPIResponses(t *testing.T) {
	t.Parallel()
	a, log := startWithRoles(t)
	c := &apiClient{t: t, doc: loadOpenAPI(t), address: a.http, succeeded: map[string]bool{}}
	begin := time.Now().Add(-ispRounds * ispRound)
	a.givePorts(begin)
	a.deliver(changeOfHands(begin)[0])

	for _, path := range []string{"overview", "infected", "cases", "suspects", "scores", "links", "epochs", "status", "problems", "feeds", "scoreboard",
		"exporters", "exporters/refused", "seeds", "login", "names", "league"} {
		c.succeed("GET /api/v1/"+path, "", "")
	}
	for _, path := range []string{"/healthz", "/metrics"} {
		c.succeed("GET "+path, "", "")
	}
	c.eventually(a, "GET /readyz", "")
	c.succeed("GET /debug/pprof/{name}", "goroutine", "")
	c.logInAndOut()
	c.sendNotice(a)
	c.triage(a)
	c.dismiss(a)
	c.cleanUp(a)
	c.changeHosts()
	c.provokeErrors()
	c.drain(a, log)

	for path, item := range c.doc.Paths.Map() {
		for method := range item.Operations() {
			if !c.succeeded[method+" "+path] {
				t.Errorf("%s %s is documented, but this test has no successful request for it", method, path)
			}
		}
	}
}

// startWithRoles starts an appliance that has the roleLogins, and that other detectors can join at
// the returned address.
func startWithRoles(t *testing.T) (a *appliance, log string) {
	users := "basic_auth_users:\n"
	for _, name := range roleLogins {
		users += "  " + name + ": $2a$04$Ljw8C4Gmt/f7p68mwG8cB.xunHRLeX/ZqgWH1rfK97Clq9uDIGCOe\n"
	}
	web := filepath.Join(t.TempDir(), "web.yml")
	if err := os.WriteFile(web, []byte(users), 0o600); err != nil {
		t.Fatal(err)
	}
	config, address, udp := writeConfig(t, t.TempDir())
	roles := fmt.Sprintf("http: {web_config: %q, roles: {read: [read], triage: [triage], admin: [admin], reveal: [read]}, ", web)
	if err := os.WriteFile(config, []byte(strings.Replace(textOf(config), "http: {", roles, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	log = peer.FreeTCP(t)
	add(t, config, fmt.Sprintf("  customers: [%s]\n  feeds: {feodo: {path: %q, role: c2}}\n", subscriber.Network, feedFile(t, listedServers[0]))+
		"  exporters: [{name: edge, from: [127.0.0.9/32]}, {name: silent, from: [127.0.0.10/32]}]\n"+
		fmt.Sprintf("log: {listen: %q}\ndetector: {name: box1, listen: %q}\n", log, peer.FreeTCP(t)))
	a = startRole(t, "run", config, appliance{http: "admin:hound@" + address, udp: udp})
	a.await("readiness", hangTimeout, a.ready)
	return a, log
}

// logInAndOut uses the routes that need no login.
func (c *apiClient) logInAndOut() {
	const in, out = "POST /api/v1/login", "DELETE /api/v1/login"
	c.want(http.StatusOK, apiRequest{route: in, login: "unknown", body: `{"name": "read", "password": "hound"}`})
	c.want(http.StatusForbidden, apiRequest{route: in, body: `{"name": "none", "password": "hound"}`})
	c.want(http.StatusUnauthorized, apiRequest{route: in, body: `{"name": "read", "password": "wrong"}`})
	c.want(http.StatusBadRequest, apiRequest{route: in, body: "[]"})
	c.want(http.StatusOK, apiRequest{route: out, login: "unknown"})
	c.succeeded[in], c.succeeded[out] = true, true
}

// triage reads each case and its first hosts, sets verdicts, and reads the lists again.
func (c *apiClient) triage(a *appliance) {
	var list api.Cases
	isC2 := func(x api.ListedCase) bool { return x.Kind == "c2" } // such a case stays as it is
	a.await("C2 case", hangTimeout, func() bool {
		a.getJSON("/api/v1/cases", &list)
		return slices.ContainsFunc(list.Cases, isC2)
	})
	for _, x := range list.Cases {
		var details api.CaseDetails
		a.getJSON(fmt.Sprintf("/api/v1/cases/%d?top=2", x.Number), &details)
		c.succeed("GET /api/v1/cases/{number}", fmt.Sprint(x.Number), "")
		c.succeed("GET /api/v1/cases/{number}/links", fmt.Sprint(x.Number), "")
		for _, m := range details.Members {
			c.succeed("GET /api/v1/hosts/{pseudonym}", m.Pseudonym, "")
		}
	}
	number := fmt.Sprint(list.Cases[slices.IndexFunc(list.Cases, isC2)].Number)
	c.revealServer(number)
	const verdict = "POST /api/v1/cases/{number}/verdict"
	for _, body := range []string{
		`{"is": "later", "reason": "waiting", "days": 3, "after": 0}`, `{"is": "harmless", "reason": "mistake"}`, `{"is": "open"}`,
		`{"is": "botnet", "reason": "malware", "family": "Mirai", "by": "ben", "note": "ticket 7"}`,
	} {
		c.succeed(verdict, number, body)
		for _, path := range []string{"overview", "infected", "cases"} {
			c.succeed("GET /api/v1/"+path, "", "")
		}
	}
	c.want(http.StatusConflict, apiRequest{route: verdict, arg: number, body: `{"is": "open", "after": 0}`})
	c.want(http.StatusForbidden, apiRequest{route: verdict, arg: number, body: `{"is": "revealed"}`, login: "triage"})
	c.want(http.StatusOK, apiRequest{route: verdict, arg: number, body: `{"is": "revealed"}`})
}

// revealServer reveals the server of a C2 case and looks up a customer, which the role admin alone may not.
func (c *apiClient) revealServer(number string) {
	for route, body := range map[string]string{
		"POST /api/v1/reveal": `{"case": ` + number + `, "reason": "ticket 7"}`,
		"POST /api/v1/lookup": fmt.Sprintf(`{"search": %q, "reason": "ticket 7"}`, subscriber.Address(0)),
	} {
		c.succeed(route, "", body)
		c.want(http.StatusForbidden, apiRequest{route: route, body: body})
		c.want(http.StatusBadRequest, apiRequest{route: route, body: "{}", login: "read"})
	}
}

// dismiss dismisses a customer, reads what follows from that, and undoes it as a generated client does.
func (c *apiClient) dismiss(a *appliance) {
	var list api.Infected
	a.getJSON("/api/v1/infected?kind=c2", &list)
	name := list.Hosts[0].Pseudonym
	const post, undo = "POST /api/v1/dismissals", "DELETE /api/v1/dismissals/{pseudonym}/{kind}"
	c.succeed(post, "", fmt.Sprintf(`{"pseudonym": %q, "kind": "c2", "reason": "a researcher", "days": 7, "by": "ben"}`, name))
	c.want(http.StatusNotFound, apiRequest{route: post, body: fmt.Sprintf(`{"pseudonym": %q, "kind": "c2", "reason": "none"}`, absentHost)})
	c.succeed("GET /api/v1/hosts/{pseudonym}", name, "")
	for _, path := range []string{"dismissals", "withdrawn", "cases"} {
		c.succeed("GET /api/v1/"+path, "", "")
	}
	bare := apiRequest{route: undo, arg: name, login: c.role(undo), change: func(r *http.Request) {
		r.URL.Path = "/api/v1/dismissals/" + name + "/c2"
		r.Header.Del("Content-Type")
	}}
	c.want(http.StatusOK, bare)
	c.noteSuccess(bare)
	c.want(http.StatusNotFound, bare)
	c.want(http.StatusUnsupportedMediaType, apiRequest{route: "DELETE /api/v1/seeds", body: "{}", change: func(r *http.Request) { r.Header.Del("Content-Type") }})
}

// cleanUp records the cleanup of a customer, and reads what follows from that.
func (c *apiClient) cleanUp(a *appliance) {
	var list api.Infected
	a.getJSON("/api/v1/infected?kind=c2", &list)
	name := list.Hosts[0].Pseudonym
	const post = "POST /api/v1/cleanups"
	c.succeed(post, "", fmt.Sprintf(`{"pseudonym": %q}`, name))
	c.want(http.StatusBadRequest, apiRequest{route: post, body: `{}`})
	c.succeed("GET /api/v1/hosts/{pseudonym}", name, "")
	const undo = "DELETE /api/v1/cleanups/{pseudonym}"
	c.succeed(undo, name, "")
	c.want(http.StatusNotFound, apiRequest{route: undo, arg: absentHost})
	c.succeed("PUT /api/v1/garden", "", fmt.Sprintf(`{"walled": [%q]}`, name))
}

// absentHost is not in the traffic.
var absentHost = flow.Pseudonym{1}.Text(1)

// changeHosts lists and renames a host, and reports a group with it.
func (c *apiClient) changeHosts() {
	hosts := fmt.Sprintf(`{"hosts": [%q]}`, absentHost)
	c.succeed("POST /api/v1/seeds", "", hosts)
	c.succeed("DELETE /api/v1/seeds", "", hosts)
	c.want(http.StatusNotFound, apiRequest{route: "DELETE /api/v1/seeds", body: hosts})
	c.want(http.StatusNotFound, apiRequest{route: "GET /api/v1/hosts/{pseudonym}", arg: absentHost})
	c.succeed("POST /api/v1/names", "", fmt.Sprintf(`{"now": {%q: %q}}`, absentHost, flow.Pseudonym{2}.Text(2)))
	c.succeed("POST /api/v1/league", "", fmt.Sprintf(`{"at_ms": 1, "groups": [{"hosts": [{"pseudonym": %q, "shard": 0}], "customers": 1,
		"operators": 2, "all": 9, "links": 20, "expected": 1.5, "gain": 30, "words": [{"operator": "isp-b", "there": true, "alone": 0}]}]}`, absentHost))
}

// provokeErrors checks the errors that do not depend on the state.
func (c *apiClient) provokeErrors() {
	c.want(http.StatusNotFound, apiRequest{route: "GET /api/v1/cases/{number}", arg: "99999"})
	c.want(http.StatusNotFound, apiRequest{route: "GET /debug/pprof/{name}", arg: "nothing"})
	c.want(http.StatusNotFound, apiRequest{route: "POST /api/v1/members/{name}/drain", arg: "nobody"})
	c.want(http.StatusBadRequest, apiRequest{route: "POST /api/v1/seeds", body: `{"hosts": []}`})
	c.want(http.StatusUnsupportedMediaType, apiRequest{route: "POST /api/v1/seeds", change: func(r *http.Request) { r.Header.Del("Content-Type") }})
	c.want(http.StatusMisdirectedRequest, apiRequest{route: "GET /api/v1/status", change: func(r *http.Request) { r.Host = "other.example" }})
}

// drain lets a second detector join the ring, and drains it.
func (c *apiClient) drain(a *appliance, log string) {
	dir := c.t.TempDir()
	(&pair{t: c.t, detector: a.cmd.Args[len(a.cmd.Args)-1]}).invite(dir, "box2")
	config, address, _ := writeConfig(c.t, dir)
	add(c.t, config, fmt.Sprintf("detector: {name: box2, listen: %q}\nlog: {url: \"nats://%s\"}\n", peer.FreeTCP(c.t), log))
	startRole(c.t, "detector", config, appliance{http: address})
	c.eventually(a, "POST /api/v1/members/{name}/drain", "box2")
	c.succeed("GET /api/v1/members", "", "")
	second := &apiClient{t: c.t, doc: c.doc, address: address}
	second.want(http.StatusServiceUnavailable, apiRequest{route: "GET /api/v1/exporters"})
}

// apiClient sends requests, and compares every response with the document.
type apiClient struct {
	t         *testing.T
	doc       *openapi3.T
	address   string          // host:port, after a login that send replaces
	succeeded map[string]bool // by route
}

// apiRequest is a request to an operation of the document.
type apiRequest struct {
	route  string // "GET /api/v1/cases/{number}"
	arg    string // the value of the path's parameter
	query  url.Values
	body   string
	login  string // admin by default
	change func(*http.Request)
}

func (c *apiClient) operation(route string) *openapi3.Operation {
	c.t.Helper()
	method, path, _ := strings.Cut(route, " ")
	item := c.doc.Paths.Value(path)
	if item == nil || item.GetOperation(method) == nil {
		c.t.Fatalf("%s is not in docs/openapi.yaml", route)
	}
	return item.GetOperation(method)
}

// role returns the weakest role that the document allows for a route.
func (c *apiClient) role(route string) string {
	c.t.Helper()
	role, _ := c.operation(route).Extensions["x-role"].(string)
	if !slices.Contains(roleLogins, role) {
		c.t.Fatalf("%s: x-role %q: want one of %v", route, role, roleLogins)
	}
	return role
}

// succeed wants status 200 for the documented role.
func (c *apiClient) succeed(route, arg, body string) {
	c.t.Helper()
	r := apiRequest{route: route, arg: arg, body: body, login: c.role(route)}
	c.want(http.StatusOK, r)
	c.noteSuccess(r)
}

// eventually is succeed for a route that can fail until the appliance is in the right state.
func (c *apiClient) eventually(a *appliance, route, arg string) {
	c.t.Helper()
	r := apiRequest{route: route, arg: arg, login: c.role(route)}
	a.await("success of "+route, hangTimeout, func() bool {
		status, _ := c.send(r)
		return status == http.StatusOK
	})
	c.noteSuccess(r)
}

// noteSuccess checks the roles and parameters of a route after its first successful request.
func (c *apiClient) noteSuccess(r apiRequest) {
	c.t.Helper()
	if c.succeeded[r.route] {
		return
	}
	c.succeeded[r.route] = true
	if strings.HasPrefix(r.route, "GET ") {
		c.varyQuery(r)
	}
	for _, r.login = range roleLogins[:slices.Index(roleLogins, r.login)] {
		c.want(http.StatusForbidden, r)
	}
	r.login = "unknown"
	c.want(http.StatusUnauthorized, r)
}

// varyQuery tries the enumerated values and the bounds of each query parameter.
func (c *apiClient) varyQuery(r apiRequest) {
	c.t.Helper()
	for _, p := range c.operation(r.route).Parameters {
		var good, bad []any
		switch s := p.Value.Schema.Value; {
		case p.Value.In != openapi3.ParameterInQuery:
		case s.Enum != nil:
			good, bad = s.Enum, []any{"nonsense"}
		case s.Type.Is(openapi3.TypeBoolean):
			good, bad = []any{true, false}, []any{"nonsense"}
		case s.MaxLength != nil:
			text := strings.Repeat("x", int(*s.MaxLength))
			good, bad = []any{text}, []any{text + "x"}
		case s.Max != nil:
			least, most := int64(*s.Min), int64(*s.Max)
			good, bad = []any{least, most}, []any{least - 1, most + 1}
		}
		for status, values := range map[int][]any{http.StatusOK: good, http.StatusBadRequest: bad} {
			for _, v := range values {
				r.query = url.Values{p.Value.Name: {fmt.Sprint(v)}}
				c.want(status, r)
			}
		}
	}
}

func (c *apiClient) want(status int, r apiRequest) {
	c.t.Helper()
	if got, body := c.send(r); got != status {
		c.t.Errorf("%+v: got %d %.300s, want %d", r, got, body, status)
	}
}

var pathParameter = regexp.MustCompile(`\{\w+\}`)

// send returns the status and the body of a response that it has compared with the document.
func (c *apiClient) send(r apiRequest) (int, []byte) {
	c.t.Helper()
	method, path, _ := strings.Cut(pathParameter.ReplaceAllString(r.route, r.arg), " ")
	req, err := http.NewRequest(method, "http://"+c.address+path+"?"+r.query.Encode(), strings.NewReader(r.body))
	if err != nil {
		c.t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.SetBasicAuth(cmp.Or(r.login, "admin"), "hound")
	if r.change != nil {
		r.change(req)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		c.t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		c.t.Fatal(err)
	}
	op := c.operation(r.route)
	if err := checkResponse(op, resp, body); err != nil {
		c.t.Fatalf("%s %s: status %d: %v", method, req.URL.RequestURI(), resp.StatusCode, err)
	}
	if r.body != "" && resp.StatusCode == http.StatusOK {
		if err := checkJSON(op.RequestBody.Value.Content.Get("application/json").Schema.Value, []byte(r.body)); err != nil {
			c.t.Fatalf("%s accepts %s: %v", r.route, r.body, err)
		}
	}
	return resp.StatusCode, body
}

// checkResponse reports how a response differs from those of an operation.
func checkResponse(op *openapi3.Operation, resp *http.Response, body []byte) error {
	response := op.Responses.Status(resp.StatusCode)
	if response == nil {
		return fmt.Errorf("the status is not documented: %.300s", body)
	}
	for name := range response.Value.Headers {
		if resp.Header.Get(name) == "" {
			return fmt.Errorf("the header %s is missing", name)
		}
	}
	mediaType, _, _ := mime.ParseMediaType(resp.Header.Get("Content-Type"))
	content := response.Value.Content[mediaType]
	switch {
	case content == nil:
		return fmt.Errorf("the content type %q is not documented", mediaType)
	case mediaType == "application/json":
		return checkJSON(content.Schema.Value, body)
	case mediaType == "application/jsonl":
		lines := bytes.SplitN(bytes.TrimSpace(body), []byte("\n"), 101) // one function writes them all
		for _, line := range lines[:min(len(lines), 100)] {
			if err := checkJSON(content.Schema.Value, line); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkJSON validates a JSON text, and also rejects fields that the schema lacks. The schemas
// themselves allow such fields, because clients must accept those of later releases.
func checkJSON(s *openapi3.Schema, text []byte) error {
	var v any
	if err := json.Unmarshal(text, &v); err != nil {
		return err
	}
	if err := s.VisitJSON(v); err != nil {
		return err
	}
	return undocumented(s, v, "")
}

// undocumented reports the first field of a valid value that its schema lacks.
func undocumented(s *openapi3.Schema, v any, path string) error {
	for _, one := range s.OneOf {
		if one.Value.VisitJSON(v) == nil {
			s = one.Value
		}
	}
	switch v := v.(type) {
	case []any:
		for _, item := range v {
			if err := undocumented(s.Items.Value, item, path+"[]"); err != nil {
				return err
			}
		}
	case map[string]any:
		if isOpaque := s.AdditionalProperties.Has != nil && *s.AdditionalProperties.Has; isOpaque {
			return nil
		}
		properties, _ := propertiesOf(s)
		for _, name := range slices.Sorted(maps.Keys(v)) {
			field := cmp.Or(properties[name], s.AdditionalProperties.Schema)
			if field == nil {
				return fmt.Errorf("the field %s.%s is not documented", path, name)
			}
			if err := undocumented(field.Value, v[name], path+"."+name); err != nil {
				return err
			}
		}
	}
	return nil
}
