package reportfile

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"errors"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// key has one key for all generations.
type key byte

func (k key) Cipher(flow.Generation) (cipher.AEAD, error) {
	block, err := aes.NewCipher(bytes.Repeat([]byte{byte(k)}, 32))
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

func TestOnlyTheKeyOpensTheFile(t *testing.T) {
	aead, _ := key(1).Cipher(1)
	w := Writer{Path: Path(filepath.Join(t.TempDir(), "subscribers")), Generation: 1, Cipher: aead}
	row := Row{Time: time.Unix(1e9, 0), Address: netip.MustParseAddr("2001:db8::7"), Port: 4379, Details: Details{Device: "QNAP"}}
	if err := w.Write(&Content{Reported: []Row{row}}); err != nil {
		t.Fatal(err)
	}
	got, err := Read(w.Path, key(1))
	host := netip.MustParsePrefix("2001:db8::/64")
	if err != nil || got.DetailsOf(host, 4379, row.Time) != row.Details || got.DetailsOf(host, 4380, row.Time) != (Details{}) {
		t.Errorf("got %+v, %v, want the details for the row's port alone", got, err)
	}
	if got, err := Read(w.Path, key(2)); err == nil || len(got.Reported) > 0 {
		t.Errorf("with another key got %+v, %v", got, err)
	}
	whole, _ := os.ReadFile(w.Path)
	for n := range whole {
		if _, err := open(whole[:n], key(1)); err == nil {
			t.Errorf("%d of %d bytes give no error", n, len(whole))
		}
	}

	if err := w.Write(new(Content)); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(w.Path); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want no file without rows", err)
	}
}
