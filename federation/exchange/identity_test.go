package exchange

import (
	"context"
	"io"
	"log/slog"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// invite returns the identity of a machine that the authority in dir invites, nil if
// there is none.
func invite(t *testing.T, dir string, id identity.ID, life time.Duration) *identity.Identity {
	t.Helper()
	if dir == "" {
		return nil
	}
	own := t.TempDir()
	invitation, err := identity.Invite(dir, id, "", life)
	if err == nil {
		err = identity.Join(own, invitation)
	}
	if err != nil {
		t.Fatal(err)
	}
	i, err := identity.Open(own, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return i
}

func authority(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	if err := identity.Found(dir, identity.ID{Role: identity.Detector, Name: "a"}); err != nil {
		t.Fatal(err)
	}
	return dir
}

const (
	question = "who has talked to this host?"
	reply    = "nobody has talked to this host"
)

// certified starts a member with an identity, and returns it and its address.
func certified(t *testing.T, i *identity.Identity) (*Exchange, string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return start(t, l, Config{Identity: i, Answer: func(_ context.Context, _ []byte, w io.Writer) error {
		_, err := io.WriteString(w, reply)
		return err
	}}), l.Addr().String()
}

func asks(t *testing.T, e *Exchange, m wire.Member) error {
	t.Helper()
	r, err := e.Ask(deadline(t), m, []byte(question))
	if err != nil {
		return err
	}
	_, err = io.ReadAll(r)
	return err
}

// Only detectors of the ring are let in, each by the name in its certificate, and
// only the member that is meant gets an answer out.
func TestIdentity(t *testing.T) {
	ring := authority(t)
	detector := func(name string) identity.ID { return identity.ID{Role: identity.Detector, Name: name} }
	a, _ := certified(t, invite(t, ring, detector("a"), time.Hour))
	b, address := certified(t, invite(t, ring, detector("b"), time.Hour))
	memberB := wire.Member{Name: "b", Address: address}
	f := func(what string, good bool, by *Exchange, m wire.Member) {
		t.Helper()
		if err := asks(t, by, m); good != (err == nil) {
			t.Errorf("%s: %v", what, err)
		}
	}
	f("a member", true, a, memberB)
	f("another member at its address", false, a, wire.Member{Name: "c", Address: address})
	for what, i := range map[string]*identity.Identity{
		"a stranger of the same name": invite(t, authority(t), detector("a"), time.Hour),
		"a collector":                 invite(t, ring, identity.ID{Role: identity.Collector, Name: "a"}, time.Hour),
		"an expired one":              invite(t, ring, detector("a"), -time.Minute),
		"one without a certificate":   nil,
	} {
		other, _ := certified(t, i)
		f(what, false, other, memberB)
	}
	f("the member, afterwards", true, a, memberB)

	// It says that it is c.
	members := []wire.Member{{Name: "a"}, memberB, {Name: "c"}}
	meeting := b.Meet(1, members, 1)
	ctx := metadata.AppendToOutgoingContext(deadline(t), epochKey, "1", memberKey, "c")
	s, err := a.open(ctx, memberB, sendStream)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.SendMsg((&Message{Round: 7}).header()); err != nil {
		t.Fatal(err)
	}
	if from, m, err := meeting.Receive(deadline(t)); err != nil || from != 0 || m.Round != 7 {
		t.Errorf("got round %d from member %d, %v, want 7 from 0", m.Round, from, err)
	}
}

// Nothing that members say can be read on the way; without an identity it can.
func TestUnreadable(t *testing.T) {
	f := func(dir string) {
		a, _ := certified(t, invite(t, dir, identity.ID{Role: identity.Detector, Name: "a"}, time.Hour))
		_, address := certified(t, invite(t, dir, identity.ID{Role: identity.Detector, Name: "b"}, time.Hour))
		tapped, tap := peer.Tap(t, address)
		if err := asks(t, a, wire.Member{Name: "b", Address: tapped}); err != nil {
			t.Fatal(err)
		}
		if plain := dir == ""; tap.Has(question) != plain || tap.Has(reply) != plain {
			t.Errorf("encrypted %v: question readable %v, reply %v", !plain, tap.Has(question), tap.Has(reply))
		}
	}
	f(authority(t))
	f("")
}
