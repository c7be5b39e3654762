package c2

import "testing"

// Bots that a verdict is about make no web site of their server, unless it has visitors too.
func TestVouchedClients(t *testing.T) {
	f := func(u usage, want bool) {
		t.Helper()
		if _, got := u.judge(600); got != want {
			t.Errorf("%+v: got popular %t, want %t", u, got, want)
		}
	}
	f(usage{Clients: 40, Unclear: 40}, true)
	f(usage{Clients: 40, Unclear: 40, Vouched: 40}, false)
	f(usage{Clients: 70, Unclear: 70, Vouched: 40}, true)
	f(usage{Clients: 40, Unclear: 30, Vouched: 30, Visitors: 10}, true)
}
