package log

import "testing"

// Each verdict asks for the one before it, and a script judges more cases in a row than a
// server allows consumers.
func TestLastLeavesNoConsumers(t *testing.T) {
	l := open(t, testConfig(t.TempDir()))
	add(t, l, 0, "verdict.1 botnet")
	config := l.stream.CachedInfo().Config
	config.MaxConsumers = 100 // the default of 1,000 takes longer
	if _, err := l.js.UpdateStream(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	for i := range 2*config.MaxConsumers + 2 {
		key, seq := "verdict.1", uint64(1)
		if i%2 == 1 {
			key, seq = "verdict.2", 0
		}
		if e, err := l.Last(t.Context(), key); e.Seq != seq || err != nil {
			t.Fatalf("call %d for %s: got message %d, %v, want %d", i+1, key, e.Seq, err, seq)
		}
	}
	eventually(t, "no consumers", func() bool { here, err := l.here(); return err == nil && here.Consumers == 0 })
}
