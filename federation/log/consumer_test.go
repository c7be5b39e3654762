package log

import (
	"context"
	"testing"
	"time"
)

// A message that a slow server does not deliver in time is an error. If it counted as no
// message, the next append under its key would be a conflict.
func TestExpiredFetch(t *testing.T) {
	l := open(t, testConfig(t.TempDir()))
	add(t, l, 0, "verdict.1 botnet")
	config, later := consumerOf(nil), time.Now().Add(time.Hour)
	config.PauseUntil = &later
	paused, err := l.stream.CreateConsumer(limit(t), config)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if seq, _, err := fetchPending(ctx, paused); err == nil {
		t.Errorf("got message %d and no error", seq)
	}
}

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
