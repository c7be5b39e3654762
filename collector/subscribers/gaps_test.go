package subscribers

import (
	"net/netip"
	"path/filepath"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// A restart may lose a Stop, and so ends the assumption of a session without updates. It changes nothing about
// earlier flows, nor makes an overdue record awaited again.
func TestRestartKeepsEarlierAnswers(t *testing.T) {
	const steady, updated = "198.51.100.7", "198.51.100.8"
	keys, _ := newKeys(t)
	path, now := filepath.Join(t.TempDir(), "subscribers"), at("0m")
	var store *Store
	restart := func(stop, start string) {
		t.Helper()
		if now = at(stop); store != nil {
			if err := store.Close(); err != nil {
				t.Fatal(err)
			}
		}
		now = at(start)
		var err error
		if store, err = Open(path, keys, 1, func() time.Time { return now }); err != nil {
			t.Fatal(err)
		}
	}
	restart("0m", "0m")
	store.Apply(accounting(Start, "old", "o", "1m", "198.51.100.9"), accounting(Start, "anna", "a", "3h", steady))
	for _, when := range []string{"10m", "20m", "30m"} {
		store.Apply(accounting(Interim, "ben", "b", when, updated).from("other"))
	}
	restart("4h", "5h")
	restart("6h", "6h1m")
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	table, err := NewReader(path).Read(keys)
	if err != nil {
		t.Fatal(err)
	}
	f := func(address, when string, want flow.Proof) {
		t.Helper()
		if got := table.Attribute(Sighting{Addr: netip.MustParseAddr(address), Time: at(when)}, now).Proof; got != want {
			t.Errorf("%s at %s: got %s, want %s", address, when, proofNames[got], proofNames[want])
		}
	}
	f(steady, "3h59m", flow.Assumed)
	f(steady, "4h30m", flow.Overdue)
	f(steady, "5h30m", flow.Overdue)
	f(updated, "35m", flow.Overdue)
}
