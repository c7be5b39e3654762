package holder

import (
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// A search finds the holder of an address at a time, also behind a port of a NAT, however the address
// is typed. It says when it cannot, and no error repeats the text.
func TestFind(t *testing.T) {
	keys, err := pseudonym.CreateKeyFile(filepath.Join(t.TempDir(), "keys"), pseudonym.DefaultRealm, 64)
	if err != nil {
		t.Fatal(err)
	}
	noon := time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)
	session := func(kind subscribers.Kind, name, prefix string, hour time.Duration) subscribers.Update {
		return subscribers.Update{
			Kind: kind, Name: name, Session: name, NAS: "bng", Time: noon.Add(hour * time.Hour),
			Prefixes: []netip.Prefix{netip.MustParsePrefix(prefix)},
		}
	}
	dave := session(subscribers.Start, "dave", "100.64.0.4/32", -3)
	dave.Ports = []subscribers.Ports{{Addr: netip.MustParseAddr("198.51.100.1"), First: 2000, Last: 2999}}
	table := subscribers.New(keys.Namer(), 64)
	table.Apply(
		session(subscribers.Start, "alice", "192.0.2.7/32", -3), session(subscribers.Stop, "alice", "192.0.2.7/32", -1),
		session(subscribers.Start, "bob", "192.0.2.7/32", 0), session(subscribers.Start, "carol", "2001:db8:10::/56", -3), dave,
	)
	f := func(text string, hour time.Duration, want string) {
		t.Helper()
		found, err := Register{Keys: keys.Keys, Table: table, Now: noon.Add(hour * time.Hour)}.Find(text)
		var got []string
		for _, m := range found.Matches {
			p, generation, _ := flow.ParsePseudonym(m.Pseudonym)
			host, _ := keys.Reveal(p, generation)
			if IsSubscriber(host) {
				got = append(got, "subscriber "+m.Subscriber)
			} else {
				got = append(got, host.String())
			}
		}
		if found.Shared {
			got = append(got, "shared")
		}
		if err != nil {
			got = []string{err.Error()}
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%q at %+d h: got %q, want %s", text, hour, got, want)
		}
	}
	for _, text := range []string{"192.0.2.7", " 192.0.2.7\t", "192. 0. 2. 7", "192.0.2.7:443", "192.0.2.7 443", "192.0.2.7 port 443", "192.0.2.7 / 32", "::ffff:192.0.2.7"} {
		f(text, 1, "192.0.2.7, subscriber bob")
	}
	f("192.0.2.7", -2, "192.0.2.7, subscriber alice")
	f("192.0.2.1 23", 1, "192.0.2.1")
	f("192.0.2.6/31", 1, "192.0.2.6, 192.0.2.7, subscriber bob")
	f("[2001:db8:10:3::9]:443", 1, "2001:db8:10:3::, subscriber carol")
	f("198.51.100.1:2500", 1, "subscriber dave")
	f("198.51.100.1:3000", 1, "198.51.100.1, shared")
	f("198.51.100.1", 1, "198.51.100.1, shared")
	f("198.51.100.2", 1, "198.51.100.2")
	f("alice", 1, "subscriber alice")
	f("nobody", 1, "subscriber nobody")
	for _, text := range []string{"", "192.0.2.777", "192 0 2 7", "192.0.2.7:70000", "192.0.2.7 70000", "192.0.2.0/33"} {
		f(text, 1, ErrNoPrefix.Error())
	}
	f("10.0.0.0/8", 1, "too many hosts: want a /16 or longer; flowhound reveal --infected lists all infected customers")
}
