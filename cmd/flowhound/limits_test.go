package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// memoryCap is the limit of the commands' data segment, in KiB. Their inputs are larger, or unpack to more.
const memoryCap = 768 << 10

// capped runs a command in dir under the memory cap, and returns its exit status and what it printed.
func capped(t *testing.T, dir, args string) (status int, said string) {
	t.Helper()
	limit := fmt.Sprintf("ulimit -d %d", memoryCap)
	if info, _ := debug.ReadBuildInfo(); slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) { // shadow memory would count
		limit = ":"
	}
	cmd := exec.Command("sh", "-c", limit+" && exec flowhound "+args)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOMAXPROCS=2", "FLOWHOUND_STATE_DIR="+dir)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// packed returns a zstd file of a beginning, n MiB of a filling, and an end.
func packed(t *testing.T, begin, filling string, n int, end string) []byte {
	z, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	mib := z.EncodeAll(bytes.Repeat([]byte(filling), 1<<20/len(filling)), nil)
	return slices.Concat(z.EncodeAll([]byte(begin), nil), bytes.Repeat(mib, n), z.EncodeAll([]byte(end), nil))
}

// Each input beyond a limit of docs/manual/limits.md is refused in one line, under a memory cap.
func TestInputLimits(t *testing.T) {
	useDefaultGC(t)
	if testing.Short() {
		t.Skip("starts processes")
	}
	const zeek = "#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\n1765800000\t10.0.0.1\t5000\t10.0.0.2\t80\ttcp\n"
	remark := "#" + strings.Repeat("-", 1022) + "\n"
	var many, two bytes.Buffer
	for i := range 1<<13 + 1 {
		fmt.Fprintf(&many, "11.%d.%d.0-127\n", i>>8, i&255)
	}
	archive := zip.NewWriter(&two)
	_, err1 := archive.Create("a")
	_, err2 := archive.Create("b")
	errs := []error{err1, err2, archive.Close()}
	thrice := []byte(zeek)
	for range 3 {
		thrice = packed(t, string(thrice), " ", 0, "")
	}
	dir := t.TempDir()
	for name, content := range map[string][]byte{
		"huge": nil, "flows": []byte(zeek), "many": many.Bytes(), "two.zip": two.Bytes(), "thrice.zst": thrice,
		"all":        []byte("0.0.0.0/0\n"),
		"feed.zst":   packed(t, "{", `"a":123,`, 1024, ""),
		"json.zst":   packed(t, `["`, "a", 2, `"]`),
		"line.zst":   packed(t, zeek, "a", 1024, ""),
		"link.zst":   packed(t, "1 2\n", "1", 1024, ""),
		"zeros.zst":  packed(t, "", "\x00", 2048, ""),
		"window.zst": []byte("\x28\xb5\x2f\xfd\x00\xa8\x09\x00\x00x"), // RFC 8878 §3.1.1.1.2: 2 GiB
		"families":   []byte("192.0.2.1 x\n" + strings.Repeat(remark, 64<<10)),
		"web.yaml":   []byte("http: {web_config: huge}"),
		"feed.yaml":  []byte("collector: {seeds: {x: feed.zst}}"),
		"tls.yaml":   []byte("collector: {sessions: {listen: ['127.0.0.1:4739'], tls: {certificate: huge, key: huge}}}"),
	} {
		errs = append(errs, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	if err := errors.Join(append(errs, os.Truncate(filepath.Join(dir, "huge"), 2<<30))...); err != nil { // sparse
		t.Fatal(err)
	}
	f := func(args, want string) {
		t.Helper()
		if status, said := capped(t, dir, args); status != 1 || !strings.Contains(lastLine(said), want) || len(said) > 1<<10 {
			t.Errorf("%s: got status %d and %.400q, want 1 and %q", args, status, said, want)
		}
	}
	f("check --reload feed.yaml", "a JSON object larger than the limit of 16 MiB")
	f("detect flows --seeds json.zst", "a text longer than the limit of 1 MiB")
	f("detect flows --seeds huge", "huge:1: a line longer than the limit of 64 KiB")
	f("detect flows --seeds many", "more than 1048576 addresses")
	f("detect flows --seeds all", "a prefix shorter than /8")
	f("detect flows --families huge", "a line longer than the limit of 64 KiB")
	f("detect flows --families families", "larger than the limit of 64 MiB")
	f("detect line.zst", "line of more than 1048576 bytes")
	f("rank --edges link.zst", "line of more than 65536 bytes")
	f("decode zeros.zst", "more than 256 MiB and 2000 times its size")
	f("detect window.zst", "a window of more than 128 MiB")
	f("detect thrice.zst", "compressed more than 2 times")
	f("detect two.zip", "a zip archive of 2 files")
	f("check huge", "at most 1048576 bytes")
	f("check --reload web.yaml", "huge: larger than the limit of 1 MiB")
	f("check --reload tls.yaml", "huge: larger than the limit of 1 MiB")
	f("cases --http-config huge --server 127.0.0.1:0", "huge: larger than the limit of 1 MiB")
	f("collector --join huge", "huge: larger than the limit of 1 MiB")
	f("keys list --key huge", "larger than the limit of 64 KiB")
	f("reveal --verify --audit huge", "line 1: longer than 16 KiB")
	f("reveal --request huge", "huge: larger than the limit of 128 MiB")
	f("league card --name a --address 127.0.0.1:8472 --networks huge", "huge: larger than the limit of 16 MiB")
	f("restore huge", "not a backup")
}

// A raw file is decoded whole, though it is larger than the memory.
func TestDecodeStreams(t *testing.T) {
	useDefaultGC(t)
	if testing.Short() {
		t.Skip("starts a process")
	}
	const size, messages = 1 << 15, memoryCap / 32
	dir := t.TempDir()
	f, err := os.Create(filepath.Join(dir, "raw"))
	for i := int64(0); err == nil && i < messages; i++ { // IPFIX with one reserved set, the rest of it sparse
		_, err = f.WriteAt(slices.Concat(uint16s(10, size), long(1_700_000_000, 0, 1), uint16s(4, size-16)), i*size)
	}
	if err = errors.Join(err, f.Truncate(messages*size), f.Close()); err != nil {
		t.Fatal(err)
	}
	if status, said := capped(t, dir, "decode --count --output json raw"); status != 0 || !strings.Contains(said, fmt.Sprintf(`"packets":%d,`, messages)) {
		t.Errorf("got status %d and %.400q, want %d packets", status, said, messages)
	}
}

func TestRequestLimits(t *testing.T) {
	t.Parallel()
	a := startAppliance(t, t.TempDir())
	f := func(body string, status int, want string) {
		t.Helper()
		req, _ := http.NewRequest(http.MethodPost, "http://"+a.http+"/api/v1/seeds", strings.NewReader(body))
		req.Header.Set("Content-Type", "application/json")
		req.Close = true
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if text, _ := io.ReadAll(resp.Body); resp.StatusCode != status || !strings.Contains(string(text), want) || len(text) > 2<<10 {
			t.Errorf("got %s and %d bytes, %.200q, want %d and %q", resp.Status, len(text), text, status, want)
		}
	}
	f(strings.Repeat(" ", 4<<20+1), http.StatusRequestEntityTooLarge, "too large: the limit is 4 MiB")
	f(`{"`+strings.Repeat("x", 3<<20)+`": 1}`, http.StatusBadRequest, "unknown field")
}
