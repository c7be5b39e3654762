package backup

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
)

var (
	quiet   = slog.New(slog.DiscardHandler)
	request = pseudonym.Request{Time: time.Unix(1_700_000_000, 0), User: "ada", Case: "test", Reason: "test"}
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want an error with %q", err, want)
	}
}

func newMachine(t *testing.T) Machine {
	m := Machine{Dir: t.TempDir(), Log: log.DefaultConfig()}
	m.Keys, m.Log.Dir = filepath.Join(m.Dir, keysName), m.Dir
	return m
}

func openLog(t *testing.T, m Machine) *log.Log {
	l, err := log.Open(t.Context(), m.Log, log.Deps{Logger: quiet})
	must(t, err)
	t.Cleanup(l.Close)
	return l
}

// run gives a machine keys, a message and a checkpoint, and offers backups of it.
func run(t *testing.T, m Machine) (*log.Log, *Server) {
	l := openLog(t, m)
	_, made := pseudonym.CreateKeyFile(m.Keys, "test", 64)
	_, appended := l.Append(t.Context(), 0, wire.Message{Key: "verdict.1", Payload: []byte("botnet")})
	_, saved := l.Save(t.Context(), "cases", 0, []byte("case 1"))
	s, err := Listen(m.Dir, m.Keys, l, quiet)
	must(t, made, appended, saved, err)
	t.Cleanup(s.Close)
	return l, s
}

func backUp(t *testing.T, m Machine) []byte {
	var b bytes.Buffer
	_, err := Write(t.Context(), &b, m, request)
	must(t, err)
	return b.Bytes()
}

func restoreTo(t *testing.T, m Machine, archive []byte, replace bool) (*Restored, error) {
	return Restore(t.Context(), bytes.NewReader(archive), m, replace, readers, request)
}

// wantRestored checks that a machine has what run gave to another.
func wantRestored(t *testing.T, m, from Machine, auditLines uint64) {
	t.Helper()
	l := openLog(t, m)
	defer l.Close()
	e, err1 := l.Last(t.Context(), "verdict.1")
	cases, _, err2 := l.Load(t.Context(), "cases")
	chain, err3 := pseudonym.VerifyAudit(m.audit())
	keys, err4 := os.ReadFile(m.Keys)
	want, err5 := os.ReadFile(from.Keys)
	must(t, err1, err2, err3, err4, err5, CheckFinished(m.Dir))
	if e.Seq != 1 || string(e.Payload) != "botnet" || string(cases) != "case 1" || chain.Lines != auditLines || !bytes.Equal(keys, want) {
		t.Errorf("got message %+v, cases %q, %d audit lines (want %d), same keys %t", e, cases, chain.Lines, auditLines, bytes.Equal(keys, want))
	}
}

func TestRunningAndStopped(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	l, s := run(t, from)
	must(t, pseudonym.Note(from.audit(), request, "earlier"), pseudonym.RotateAudit(from.audit(), request))
	running := backUp(t, from)
	_, err := restoreTo(t, from, running, true)
	wantError(t, err, "used by an appliance")
	_, err = restoreTo(t, to, running, false)
	must(t, err)
	wantRestored(t, to, from, 4)

	s.Close()
	_, err = Write(t.Context(), io.Discard, from, request)
	wantError(t, err, "does not offer backups")
	l.Close()
	stopped := backUp(t, from)
	if _, err = restoreTo(t, to, stopped, false); !errors.Is(err, ErrNotEmpty) {
		t.Errorf("over a state: got %v, want ErrNotEmpty", err)
	}
	done, err := restoreTo(t, to, stopped, true)
	must(t, err)
	wantRestored(t, to, from, 5)
	if chain, err := pseudonym.VerifyAudit(filepath.Join(done.Replaced, auditName)); err != nil || chain.Lines != 4 {
		t.Errorf("the audit file from before: got %+v, %v, want 4 lines", chain, err)
	}
}

func TestKeysElsewhere(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	unconfigured := from
	from.Keys, to.Keys = filepath.Join(t.TempDir(), "secret"), filepath.Join(t.TempDir(), "new", "secret")
	run(t, from)
	_, err := Write(t.Context(), io.Discard, unconfigured, request)
	wantError(t, err, "pass its configuration with --config")
	must(t, os.WriteFile(filepath.Join(filepath.Dir(from.Keys), routesName), []byte("{}"), 0o600))
	archive := backUp(t, from)
	_, err = restoreTo(t, to, archive, false)
	_, errRoutes := os.Stat(filepath.Join(filepath.Dir(to.Keys), routesName))
	must(t, err, errRoutes)
	wantRestored(t, to, from, 2)
	done, err := restoreTo(t, to, archive, true)
	if err != nil || len(done.Warnings) != 1 || !strings.Contains(done.Warnings[0], "already exists") {
		t.Errorf("over keys: got %+v, %v, want a warning", done, err)
	}
}

// The log goes to the server that the configuration names, unless that has one.
func TestServerElsewhere(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	for _, m := range []*Machine{&from, &to} {
		s, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: -1, JetStream: true, StoreDir: t.TempDir(), NoSigs: true, NoLog: true})
		must(t, err)
		s.Start()
		t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
		if !s.ReadyForConnections(time.Minute) {
			t.Fatal("the server does not start")
		}
		m.Log.URL = s.ClientURL()
	}
	run(t, from)
	archive := backUp(t, from)
	_, err := restoreTo(t, to, archive, false)
	must(t, err)
	_, err = restoreTo(t, to, archive, true)
	wantError(t, err, "already has a log")
	wantRestored(t, to, from, 2)
}

func TestAdmits(t *testing.T) {
	if !admits(0, 61000) || !admits(61000, 61000) || admits(1000, 61000) || admits(1000, 0) {
		t.Error("want root and the owner, and nobody else")
	}
}

// stopper stops the appliance when the archive gets its first bytes.
type stopper struct{ *Server }

func (s stopper) Write(b []byte) (int, error) {
	s.Close()
	return len(b), nil
}

func TestApplianceStopsMeanwhile(t *testing.T) {
	m := newMachine(t)
	l, s := run(t, m)
	_, err := l.Append(t.Context(), 0, wire.Message{Key: "large", Payload: make([]byte, 4<<20)}) // more than a socket holds
	must(t, err)
	_, err = Write(t.Context(), stopper{s}, m, request)
	wantError(t, err, "the appliance stopped during the backup")
}

// A backup that is not whole is refused before anything is touched.
func TestBadArchives(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	run(t, from)
	archive := backUp(t, from)
	member := func(h tar.Header) []byte {
		var b bytes.Buffer
		must(t, tar.NewWriter(&b).WriteHeader(&h))
		return slices.Concat(b.Bytes(), archive)
	}
	f := func(archive []byte, want string) {
		t.Helper()
		_, err := restoreTo(t, to, archive, true)
		wantError(t, err, want)
		if left, _ := os.ReadDir(to.Dir); len(left) > 0 {
			t.Fatalf("%s: left %v", want, left)
		}
	}
	for size := 0; size < bytes.LastIndexByte(archive, '}'); size += 256 {
		f(archive[:size], "truncated")
	}
	f(bytes.Replace(archive, []byte("botnet"), []byte("botnut"), 1), "does not match what was written")
	f(bytes.Replace(archive, []byte(`"version": 1`), []byte(`"version": 2`), 1), "a backup of version 2")
	f(bytes.Replace(archive, []byte(`"first": 1`), []byte(`"first": 3`), 1), "damaged")
	f(member(tar.Header{Name: "more"}), "does not match what was written")
	f(member(tar.Header{Name: "../keys"}), "unexpected archive member")
	f(member(tar.Header{Name: strings.Repeat("x", maxName+1)}), "unexpected archive member")
	f(member(tar.Header{Name: "log", Typeflag: tar.TypeSymlink, Linkname: ".."}), "unexpected archive member")
	f(member(tar.Header{Name: manifestName, Size: maxManifest + 1}), "unexpected archive member")
}

func TestInterruptedRestore(t *testing.T) {
	from, to := newMachine(t), newMachine(t)
	run(t, from)
	must(t, os.MkdirAll(filepath.Join(to.Dir, stagingName, "log"), 0o700))
	wantError(t, CheckFinished(to.Dir), "run flowhound restore again")
	_, err := restoreTo(t, to, backUp(t, from), false)
	must(t, err)
	wantRestored(t, to, from, 2)
}
