package console

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// The server b took over from a, and c from b.
func TestSuccessorsFollowTheirTick(t *testing.T) {
	r := caseReader{peer.Browse(t), t}
	c := newBotnetCase(4)
	for i, name := range strings.Split("abcd", "") {
		c.Servers[i].Pseudonym = name
	}
	c.Servers[1].Parent, c.Servers[2].Parent = "a", "b"
	r.open(c, "")
	r.click("#choose-servers")
	f := func(server, want string) {
		t.Helper()
		r.click("#judge-servers [value=" + server + "]")
		if got := r.Eval(`import("./console/choice.js").then((c) => c.chosen().sort() + "; vouched: " + c.vouched())`); got != want {
			t.Errorf("after a click on %s: got %q, want %q", server, got, want)
		}
	}
	f("a", "d; vouched: undefined")
	f("b", "b,c,d; vouched: b")
}

// Without a choice the API would confirm the proposed servers, which the person has not seen.
func TestNoVerdictWithoutItsServers(t *testing.T) {
	r := caseReader{peer.Browse(t), t}
	r.open(newBotnetCase(1), "")
	r.Eval(`{
		const real = fetch;
		window.asked = [];
		fetch = (path, options) => {
			asked.push(path);
			return path.includes("part=choice") ? Promise.reject(new Error("lost")) : real(path, options);
		};
	}`)
	const fault = "document.querySelector('#judge [role=alert]').textContent"
	r.click("#choose-servers")
	r.Await(fault)
	r.Eval(fault + " = ''; { const form = document.querySelector('#judge form'); form.by.value = 'anna'; form.requestSubmit() }")
	r.Await(fault)
	if asked := r.Eval("asked.join()").(string); strings.Contains(asked, "verdict") {
		t.Errorf("got the requests %s, want no verdict", asked)
	}
}
