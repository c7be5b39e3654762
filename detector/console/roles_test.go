package console

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/peer"
)

// A login that may only read sees the state of each case, and nothing to judge it with.
func TestReaderCannotJudge(t *testing.T) {
	b := peer.Browse(t)
	list := someCases(6)
	details := api.CaseDetails{Case: list.Cases[0].Case, Ports: []api.CasePort{}, Sizes: []api.CaseSize{}, History: []api.CaseEvent{}, Members: []api.CaseMember{}, Former: []api.CaseMember{}}
	details.Evidence, details.Signs = []string{}, []finding.Sign{}
	links := api.CaseLinks{Hosts: []api.LinkedHost{{}}, Links: [][2]uint32{}}
	for _, role := range []api.Role{api.Read, api.Triage} {
		mux := http.NewServeMux()
		mux.Handle("/", Handler(mux))
		for path, answer := range map[string]any{"status": well, "exporters": []router{{Name: "edge"}}, "cases": list, "cases/1": details, "cases/1/links": links} {
			mux.HandleFunc("/api/v1/"+path, func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(answer) })
		}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mux.ServeHTTP(w, api.WithLogin(r, api.Login{Name: "anna", Role: role}))
		}))
		t.Cleanup(server.Close)
		for page, state := range map[string]string{"/cases": "td.act", "/case?number=1": ".heading .state"} {
			b.Open(server.URL + page)
			b.Await("document.querySelector('#heard').textContent && document.querySelector('" + state + "')")
			offers := b.Eval("Boolean(document.querySelector('main [id^=judge-], main [id^=pick-]'))")
			says := b.Eval("document.querySelector('" + state + "').textContent.trim().startsWith('open')")
			hasButtonInstead := role == api.Triage && page == "/cases"
			if offers != (role == api.Triage) || says == hasButtonInstead {
				t.Errorf("role %s, page %s: offers to judge: %v, says open: %v", role, page, offers, says)
			}
		}
	}
}
