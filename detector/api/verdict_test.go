package api

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A large body is refused with the status that the manual names.
func TestLargeBodies(t *testing.T) {
	a, body := New(nil, nil, slog.New(slog.DiscardHandler)), `{"is": "`+strings.Repeat("x", maxBody)
	for _, path := range []string{"cases/1/verdict", "names", "league"} {
		w := httptest.NewRecorder()
		a.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/api/v1/"+path, strings.NewReader(body)))
		if w.Code != http.StatusRequestEntityTooLarge {
			t.Errorf("%s: got %d %s, want 413", path, w.Code, w.Body)
		}
	}
}

func TestServersOfAVerdict(t *testing.T) {
	server, gone := flow.Pseudonym{1}, flow.Pseudonym{2}
	g := cases.Group{Members: cases.Members{{Host: flow.Host{Pseudonym: server}}}}
	g.Campaign = &group.Campaign{Servers: []group.Server{{Host: g.Members[0].Host, Port: 443, Class: group.BotsOnly, Use: group.UseOnce}}}
	known := cases.New(288)
	known.Step(9, []cases.Group{g}, nil)

	v := wire.Verdict{Case: 1, Is: cases.Botnet, Seen: 9}
	if err := choose(known, &v); err != nil || !strings.Contains(string(v.Message().Payload), `"servers":[]`) {
		t.Errorf("nothing proposed: got %s, %v, want no room for a later proposal", v.Message().Payload, err)
	}
	v.Servers = &wire.Choice{{Pseudonym: server}, {Pseudonym: gone}}
	if choose(known, &v) == nil {
		t.Error("got no error for a server that the person cannot have seen")
	}
	v.Seen = 8
	if err := choose(known, &v); err != nil || len(*v.Servers) != 1 {
		t.Errorf("a server has left since: got %v, %v, want the other one", v.Servers, err)
	}
}
