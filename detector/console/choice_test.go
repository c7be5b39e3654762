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

func TestPoolHasOneTick(t *testing.T) {
	r := caseReader{peer.Browse(t), t}
	c := newBotnetCase(500)
	for i := 1; i < len(c.Servers); i++ {
		c.Servers[i].Pool = "confirmed:other-ports"
		c.Servers[i].Port = uint16(1000 + i)
	}
	r.open(c, "")
	r.click("#choose-servers")
	f := func(server int, want string) {
		t.Helper()
		r.click("#judge-servers [value='" + nthServer(server) + "']")
		const state = `import("./console/choice.js").then((c) => c.chosen().length + " in " + document.getElementsByName("server").length)`
		if got := r.Eval(state); got != want {
			t.Errorf("after a click on server %d: got %s rows, want %s", server, got, want)
		}
	}
	f(1, "1 in 2")
	f(1, "500 in 2")
	r.click("#choice-each")
	f(2, "499 in 10")
	if text := r.Eval("document.getElementById('judge').innerText").(string); !strings.Contains(text, "A vendor's cloud can look like a C2 server") {
		t.Errorf("the dialog does not warn of a vendor's cloud: %s", text)
	}
}
