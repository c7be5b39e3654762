package reveal

import (
	"errors"
	"net/netip"
	"path/filepath"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

func TestAddressHasNoNoteOfItsHolder(t *testing.T) {
	dir := t.TempDir()
	h := New(Deps{StateDir: dir, KeyFile: filepath.Join(dir, "keys"), AuditFile: filepath.Join(dir, "audit")})
	peer.WriteKeyFile(t, h.deps.KeyFile, pseudonym.DefaultRealm, 56, 1)
	keys, err := pseudonym.ReadKeyFile(h.deps.KeyFile)
	if err != nil {
		t.Fatal(err)
	}
	permuter, err := keys.Permuter(1)
	if err != nil {
		t.Fatal(err)
	}
	name := permuter.Host(flow.AddrFrom(netip.MustParseAddr("198.51.100.1"))).Pseudonym.Text(1)
	cleaned := api.Cleanup{Pseudonym: name, Time: time.Now()}
	c := &call{Register: holder.Register{Keys: keys.Keys}}
	c.audit = pseudonym.Request{Time: cleaned.Time, User: "sam", Case: "console", Reason: "a call"}
	errNote := h.store(keys.Keys).SetNote(cleaned, "camera reset", cleaned.Time)
	for listedAs, want := range map[string]string{"": "camera reset", name: ""} {
		answer := Revealed{Hosts: []Host{{}}}
		err := errors.Join(errNote, h.addNotes(c, &answer, api.Host{ListedAs: listedAs, Cleanup: &cleaned}))
		if got := answer.Hosts[0].CleanupNote; err != nil || got != want {
			t.Errorf("listed as %q: got %q, %v, want %q", listedAs, got, err, want)
		}
	}
}
