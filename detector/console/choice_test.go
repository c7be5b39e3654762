package console

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// The server b took over from a, and c from b. Their confirmation is about to expire.
func TestSuccessorsFollowTheirTick(t *testing.T) {
	b := peer.Browse(t)
	b.Open(serve(t, map[string]any{"status": well, "cases": someCases(1)}))
	b.Eval(`import("./console/choice.js").then((choice) => {
		const servers = [["a"], ["b", "a"], ["c", "b"], ["d"]].map(([pseudonym, parent]) => ({ pseudonym, parent, proto: 6, port: 5976, listed_by: 1 }));
		choice.offer({ number: 1, servers });
		choice.reveal(true);
	})`)
	f := func(server, want string) {
		t.Helper()
		b.Eval(`document.querySelector("#judge-servers [value=` + server + `]").click()`)
		if got := b.Eval(`import("./console/choice.js").then((c) => c.chosen() + "; vouched: " + c.vouched())`); got != want {
			t.Errorf("after a click on %s: got %q, want %q", server, got, want)
		}
	}
	f("a", "d; vouched: undefined")
	f("b", "b,c,d; vouched: b")

	warning := b.Eval(`import("./console/campaign.js").then((c) => c.expiry({ expires: "2024-01-31T12:00:00Z" }).textContent)`).(string)
	if !strings.Contains(warning, "expires on 2024-") {
		t.Errorf("got the warning %q, want the date of the expiry", warning)
	}
}
