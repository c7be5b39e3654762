package output

import "testing"

func TestDestination(t *testing.T) {
	f := func(a, b Config, want bool) {
		t.Helper()
		if got := a.Destination() == b.Destination(); got != want {
			t.Errorf("%+v and %+v: same is %v, want %v", a, b, got, want)
		}
	}
	hook := func(rest string) Config { return Config{URL: "https://desk.isp.example" + rest} }
	f(hook("/in?token=1"), hook(":443/in/?token=2"), true)
	f(hook("/hooks/9fK2mQx7Lp0aZt4Rw8Yc"), hook("/hooks/xqzhrtkwpnbdmfjgylscvaeiou"), true)
	f(hook("/8f0c6f0e-5b1d-4a57-9c53-0e6a1d7b2f44/in"), hook("/deadbeef-cafe-4a57-9c53-0e6a1d7b2f44/in"), true)
	f(hook("/abuse"), hook("/noc"), false)
	f(hook("/flowhound-staging-v2.php"), hook("/flowhound-production"), false)
	f(hook("/in"), hook(":8443/in"), false)
	f(hook(""), Config{URL: hook("").URL, SecretFile: "/key", HTTPConfig: "/login"}, true)
	f(Config{File: "/a"}, Config{File: "/b"}, false)
	f(Config{File: "/a"}, Config{File: "/a", Format: "ecs"}, false)
	desk := Config{Mail: "abuse@isp.example"}
	f(desk, Config{Mail: "Desk <Abuse@isp.example>", From: "a@b.example", SMTP: "b.example:587", User: "a", Format: "flowhound"}, true)
	f(desk, Config{Mail: "noc@isp.example"}, false)
}
