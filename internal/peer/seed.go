package peer

import (
	"flag"
	"os"
	"strconv"
	"testing"
)

// Seed returns the seed of a test's random choices, and logs it. It is 1, so that every run checks the
// same cases. Set FLOWHOUND_SEED to another positive number to search further.
func Seed(t testing.TB) uint64 {
	t.Helper()
	seed := uint64(1)
	if text := os.Getenv("FLOWHOUND_SEED"); text != "" {
		var err error
		seed, err = strconv.ParseUint(text, 10, 64)
		if err != nil || seed == 0 {
			t.Fatalf("FLOWHOUND_SEED %q: want a positive number", text)
		}
	}
	t.Logf("seed %d", seed)
	return seed
}

// SeedRapid gives [Seed] to pgregory.net/rapid, which by default draws a seed in each run. A seed from
// -rapid.seed stays. Call it before rapid.Check, in at most one parallel test of a package.
func SeedRapid(t testing.TB) {
	t.Helper()
	seed := flag.Lookup("rapid.seed").Value
	if seed.String() != "0" {
		return
	}
	if err := seed.Set(strconv.FormatUint(Seed(t), 10)); err != nil {
		t.Fatal(err)
	}
}
