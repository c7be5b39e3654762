package edge

import (
	"strings"
	"testing"
)

// Background scanning hides no botnet and makes no case, and with prefixes it costs little.
func TestScanningChangesLittle(t *testing.T) {
	if testing.Short() {
		t.Skip("plays two hours five times, about 10 s")
	}
	c := DefaultConfig()
	c.Subscribers, c.Hours, c.Share, c.Scanning, c.ScanRate = 1024, 2, .03, 1, 10
	r, err := Measure(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	if err := r.WriteTable(&table); err != nil {
		t.Fatal(err)
	}
	t.Log("\n" + table.String())
	quiet := r.Rows[0]
	if quiet.Infected < 20 || 10*quiet.Found < 9*quiet.Infected {
		t.Fatalf("without scanning: found %d of %d", quiet.Found, quiet.Infected)
	}
	for _, s := range []Setup{Prefixes, Split, NoPrefixes} {
		x, quiet := r.row(s), r.row(s.baseline())
		if x.Records < 2*quiet.Records {
			t.Errorf("%s: %d records, %d without scanning: want twice as many", x.Setup, x.Records, quiet.Records)
		}
		if 100*x.Found < 95*quiet.Found || x.VictimCases > 0 || x.Benign > quiet.Benign || !x.C2Kept {
			t.Errorf("%s: got %+v, want 95 %% of %d found, no victims, no more benign customers, the C2 link", x.Setup, x, quiet.Found)
		}
		// Web visits, which were most of both sizes, are folded. So the bound is per record of scanning.
		scanRecords := x.Records - quiet.Records
		grows := x.GraphBytes > quiet.GraphBytes+2*scanRecords || x.LogBytes > quiet.LogBytes+4*scanRecords
		if s != NoPrefixes && grows {
			t.Errorf("%s: graph %d and log %d bytes, want at most 2 and 4 more for each of %d records than %d and %d",
				s, x.GraphBytes, x.LogBytes, scanRecords, quiet.GraphBytes, quiet.LogBytes)
		}
	}
}

func TestValidate(t *testing.T) {
	f := func(want string, change func(*Config)) {
		t.Helper()
		c := DefaultConfig()
		change(&c)
		if _, err := Measure(t.Context(), c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
	f("0 subscribers", func(c *Config) { c.Subscribers = 0 })
	f("25 hours", func(c *Config) { c.Hours = 25 })
	f(`row "loud"`, func(c *Config) { c.Setups = []Setup{"loud"} })
	f("probes per address and day: -1", func(c *Config) { c.Probes = -1 })
}

// In these small networks the botnet and the swarms have most links on high ports, and some hosts in common.
func TestBotnetBesideSwarms(t *testing.T) {
	if testing.Short() {
		t.Skip("plays two hours four times, about 6 s")
	}
	for seed := range uint64(4) {
		c := DefaultConfig()
		c.Subscribers, c.Hours, c.Share = 1024, 2, .03
		c.Seed = seed + 2
		c.Setups = []Setup{Quiet}
		r, err := Measure(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		x := r.Rows[0]
		if x.Infected < 20 || x.Found < x.Infected || x.Benign > 0 {
			t.Errorf("seed %d: found %d of %d bots and %d benign customers, want all bots and nobody else", c.Seed, x.Found, x.Infected, x.Benign)
		}
	}
}

// checkOnlyBots plays two hours of a small network for each seed.
func checkOnlyBots(t *testing.T, seeds ...uint64) {
	t.Helper()
	if testing.Short() {
		t.Skip("plays two hours for each seed, about 1.5 s each")
	}
	for _, seed := range seeds {
		c := DefaultConfig()
		c.Subscribers, c.Hours, c.Share = 1024, 2, .03
		c.Seed = seed
		c.Setups = []Setup{Quiet}
		r, err := Measure(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}
		if x := r.Rows[0]; 10*x.Found < 9*x.Infected || x.Benign > 0 {
			t.Errorf("seed %d: found %d of %d bots and %d benign customers, want nine of ten bots and nobody else", seed, x.Found, x.Infected, x.Benign)
		}
	}
}

// Some visitors of a customer's web server serve the web too.
func TestWebServersAreInNoCase(t *testing.T) {
	t.Run("some visitors are bots", func(t *testing.T) { checkOnlyBots(t, 1, 7) })
	t.Run("three servers share visitors", func(t *testing.T) { checkOnlyBots(t, 20) })
}

// A file sharer meets six bots in a swarm.
func TestCompletedBotnetHasNoFileSharer(t *testing.T) { checkOnlyBots(t, 79) }
