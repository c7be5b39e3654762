package lists

import (
	"errors"
	"io/fs"
	"testing"
)

func TestCompareWithoutRealData(t *testing.T) {
	c := CompareConfig{Data: t.TempDir()}
	networks, skipped, err := c.networks()
	if err != nil || len(networks) == 0 || len(skipped) != 3 {
		t.Errorf("got %d networks, skipped %q, %v; want the generated ones, and three parts skipped", len(networks), skipped, err)
	}
	c.NeedsData = true
	if _, _, err := c.networks(); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("for a release: got %v, want a missing file", err)
	}
}
