package log

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// elsewhere starts NATS' own server with the settings that it has when nobody changes
// them, but for what a test changes.
func elsewhere(t *testing.T, change func(*server.Options)) (Config, jetstream.JetStream) {
	t.Helper()
	options := &server.Options{Host: "127.0.0.1", Port: -1, JetStream: true, StoreDir: t.TempDir(), NoLog: true, NoSigs: true}
	if change != nil {
		change(options)
	}
	c := DefaultConfig()
	c.URL = runServer(t, options).ClientURL()
	conn, err := nats.Connect(c.URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(conn.Close)
	js, err := jetstream.New(conn)
	if err != nil {
		t.Fatal(err)
	}
	return c, js
}

// runServer runs a server until the test ends.
func runServer(t *testing.T, options *server.Options) *server.Server {
	t.Helper()
	ns, err := server.NewServer(options)
	if err != nil {
		t.Fatal(err)
	}
	ns.Start()
	t.Cleanup(func() { ns.Shutdown(); ns.WaitForShutdown() })
	if !ns.ReadyForConnections(startTimeout) {
		t.Fatal("no server")
	}
	return ns
}

// manySeeds is the largest list of known bots, with the longest names.
func manySeeds() wire.Seeds {
	s, rng := wire.Seeds{Source: collectorName}, rand.New(rand.NewPCG(1, 2))
	for range wire.MaxSeeds {
		seed := wire.Seed{Generation: 3, Feed: strings.Repeat("f", wire.MaxName)}
		for i := range seed.Host.Pseudonym {
			seed.Host.Pseudonym[i] = byte(rng.Uint32())
		}
		s.Hosts = append(s.Hosts, seed)
	}
	return s
}

// A list of known bots may be larger than a message of a server that nobody configured.
// It comes back whole, and no sequence is missing for those who read all.
func TestLargeMessageElsewhere(t *testing.T) {
	peer.Slow(t, "waits for the servers of a cluster")
	cfg, _ := elsewhere(t, nil)
	l := open(t, cfg)
	seeds := manySeeds().Message()
	if len(seeds.Payload) < 4<<20 {
		t.Fatalf("%d bytes", len(seeds.Payload))
	}
	seq, err := l.Append(limit(t), 0, seeds)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := l.Append(limit(t), 0, seeds); again != seq || err != nil {
		t.Errorf("the same again: %d, %v, want %d", again, err, seq)
	}
	add(t, l, 0, "close 1")
	last, err := l.Last(limit(t), seeds.Key)
	if err != nil || last.Seq != seq || !bytes.Equal(last.Payload, seeds.Payload) {
		t.Errorf("last: %d, %d bytes, %v", last.Seq, len(last.Payload), err)
	}
	entries, next := all(t, l, 1), uint64(1)
	for _, e := range entries {
		if e.Seq != next {
			t.Fatalf("message %d where %d comes next", e.Seq, next)
		}
		next++
		if e.Key == seeds.Key && !bytes.Equal(e.Payload, seeds.Payload) {
			t.Errorf("read: %d bytes", len(e.Payload))
		}
		if c, err := wire.ReadControl(e.Message); e.Key == partKey && (c != nil || err != nil) {
			t.Errorf("a part is %v, %v: readers must pass over it", c, err)
		}
	}
	if only := all(t, l, 1, seeds.Key); len(only) != 1 || !bytes.Equal(only[0].Payload, seeds.Payload) {
		t.Errorf("by its key: %d messages", len(only))
	}
}

// The largest batch that a collector writes, every contact a wide one, is never divided.
func TestLargestBatchElsewhere(t *testing.T) {
	cfg, _ := elsewhere(t, nil)
	l := open(t, cfg)
	cs := make([]flow.Contact, 8192)
	for i := range cs {
		cs[i].Local.Pseudonym = flow.Pseudonym{byte(i), byte(i >> 8)}
		cs[i].Out.Bytes = 1 << 60
	}
	if _, err := l.Append(limit(t), 0, wire.Message{Key: wire.BatchKey(0), Payload: wire.AppendBatch(nil, 0, cs)}); err != nil {
		t.Fatal(err)
	}
	if got := all(t, l, 1); len(got) != 1 {
		t.Errorf("%d messages, want 1", len(got))
	}
	small, _ := elsewhere(t, func(o *server.Options) { o.MaxPayload = 64 << 10 })
	if _, err := Open(limit(t), small, quiet()); err == nil || !strings.Contains(err.Error(), "set its max_payload to 1048576 or more") {
		t.Errorf("a server that takes 64 KiB: %v", err)
	}
}

// A server's disk may be smaller than what log and checkpoints may take by default: 25 GB
// leave it 18 GiB.
func TestSmallDiskElsewhere(t *testing.T) {
	cfg, _ := elsewhere(t, func(o *server.Options) { o.JetStreamMaxStore = 18 << 30 })
	l := open(t, cfg)
	add(t, l, 0, "close 1")
	if _, err := l.Save(limit(t), "cases", 0, []byte("data")); err != nil {
		t.Error(err)
	}
	info, err := l.info(limit(t))
	if err != nil || info.Config.MaxBytes < 12<<30 || info.Config.MaxBytes > 17<<30 {
		t.Errorf("room for %d, %v", info.Config.MaxBytes, err)
	}
	l.Close()
	want(t, "after a restart", lines(t, open(t, cfg), 1), "1 close 1")

	tiny, _ := elsewhere(t, func(o *server.Options) { o.JetStreamMaxStore = 500 << 20 })
	if _, err := Open(limit(t), tiny, quiet()); err == nil || !strings.Contains(err.Error(), "max_file_store") {
		t.Errorf("500 MiB: %v", err)
	}
}

// What other programs have on the server is theirs.
func TestForeignStreams(t *testing.T) {
	f := func(name, subject, wantErr string) {
		t.Helper()
		cfg, js := elsewhere(t, nil)
		if _, err := js.CreateStream(limit(t), jetstream.StreamConfig{Name: name, Subjects: []string{subject}}); err != nil {
			t.Fatal(err)
		}
		l, err := Open(limit(t), cfg, quiet())
		if err == nil {
			l.Close()
		}
		if (err == nil) != (wantErr == "") || err != nil && (!strings.Contains(err.Error(), wantErr) || !strings.Contains(err.Error(), "log.url")) {
			t.Errorf("%s with %s: got %v, want %q", name, subject, err, wantErr)
		}
	}
	f("CONTROL", "control.>", "")
	f("CONTROL", "robots.arm.*", "")
	f("FLOWHOUND", "dogs.>", `stream FLOWHOUND with subjects ["dogs.>"] does not belong to flowhound`)
	f("EVERYTHING", "flowhound.*", "another stream with subjects of flowhound.>")
}

// An account of its own, as the refusals advise, keeps flowhound apart.
func TestOwnAccount(t *testing.T) {
	file := filepath.Join(t.TempDir(), "nats.conf")
	if err := os.WriteFile(file, fmt.Appendf(nil, `
		jetstream { store_dir: %q }
		accounts {
			REST: { jetstream: enabled, users: [{ user: rest, password: secret }] }
			FLOWHOUND: { jetstream: enabled, users: [{ user: flowhound, password: secret }] }
		}
		no_auth_user: rest`, t.TempDir()), 0o600); err != nil {
		t.Fatal(err)
	}
	options, err := server.ProcessConfigFile(file)
	if err != nil {
		t.Fatal(err)
	}
	cfg, js := elsewhere(t, func(o *server.Options) {
		*o = *options
		o.Host, o.Port, o.NoLog, o.NoSigs = "127.0.0.1", -1, true, true
	})
	if _, err := js.CreateStream(limit(t), jetstream.StreamConfig{Name: streamName, Subjects: []string{"dogs.>"}}); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(limit(t), cfg, quiet()); err == nil || errors.Is(err, errNotYet) {
		t.Errorf("beside another's stream: %v", err)
	}
	cfg.URL = strings.Replace(cfg.URL, "nats://", "nats://flowhound:secret@", 1)
	add(t, open(t, cfg), 0, "close 1")
}
