package radius

import (
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

func TestMistakes(t *testing.T) {
	good := subscribers.Update{Kind: subscribers.Start, Name: "anna", Session: "s", NAS: "bng", Time: arrival, Prefixes: prefixes("100.64.0.1/32")}
	f := func(from string, packet []byte, want Cause, isDisproved bool) {
		t.Helper()
		s := serve(t, testConfig(t), nil)
		conn, err := net.DialUDP("udp", &net.UDPAddr{IP: net.ParseIP(from)}, net.UDPAddrFromAddrPort(s.Addr()))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		_, _ = conn.Write(packet)
		waitFor(t, "a mistake", func() bool { return len(s.Mistakes(arrival)) > 0 })
		if got := s.Mistakes(arrival); !slices.Equal(got, []Mistake{{netip.MustParseAddr(from), want, 1, arrival}}) {
			t.Errorf("got %v, want the cause %d", got, want)
		}
		if got := s.Mistakes(arrival.Add(2 * time.Hour)); len(got) > 0 {
			t.Errorf("two hours later: got %v", got)
		}
		if isDisproved {
			_, _ = conn.Write(request(t, good, 2, secret))
			waitFor(t, "its end", func() bool { return len(s.Mistakes(arrival)) == 0 })
		}
	}
	const listed, unlisted = "127.0.0.1", "127.0.0.2"
	access := request(t, good, 1, secret)
	access[0] = byte(radius.CodeAccessRequest)
	session := attribute(typeSessionID, "s")
	f(listed, request(t, good, 1, "another"), OtherSecret, true)
	f(listed, access, AccessRequests, true)
	f(listed, encode(t, status(1)), Unreadable, true)
	f(listed, encode(t, status(1), session), NoName, true)
	f(listed, encode(t, status(1), session, attribute(typeUserName, "anna")), NoAddress, true)
	f(listed, []byte{0, 10, 0, 16}, FlowExport, false)
	f(unlisted, request(t, good, 1, secret), NotListed, false)
	f(unlisted, request(t, good, 1, "another"), Stranger, false)
}

func TestStrangersHideNoBNG(t *testing.T) {
	var s Server
	sender := netip.MustParseAddr("192.0.2.1")
	s.mistakes.add(sender, OtherSecret, arrival)
	for range 1000 {
		sender = sender.Next()
		s.mistakes.add(sender, Stranger, arrival)
	}
	if got := s.Mistakes(arrival); len(got) > 1+maxMistakes || got[0].Cause != OtherSecret {
		t.Errorf("got %d mistakes, the first is %v", len(got), got[0])
	}
}
