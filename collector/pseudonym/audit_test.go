package pseudonym

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

const canary = "203.0.113.99"

func auditFixture(t *testing.T) (*KeyFile, string, Request) {
	t.Helper()
	f, keys := createKeys(t)
	p, err := f.Permuter(1)
	if err != nil {
		t.Fatal(err)
	}
	s := p.Host(flow.AddrFrom(netip.MustParseAddr(canary))).Pseudonym
	return f, filepath.Join(filepath.Dir(keys), "audit.jsonl"), Request{
		Time: time.Unix(1_700_000_000, 0), User: "ada", Case: "ABUSE-17", Reason: "bot in cluster 3", Pseudonyms: []string{s.Text(1)},
	}
}

// revealOne returns the answer to a request about one pseudonym.
func revealOne(k *Keys, path string, r Request) (netip.Addr, error) {
	answers, err := Reveal(k, path, r)
	if err != nil {
		return netip.Addr{}, err
	}
	return answers[0].Address, answers[0].Err
}

// All members of a case are one request with a line each. A crash before the head
// is written leaves them all, and the chain verifies; without a head it does not
// once there are two requests.
func TestRevealMany(t *testing.T) {
	f, path, r := auditFixture(t)
	stranger := flow.Pseudonym{1}.Text(1)
	r.Pseudonyms = []string{r.Pseudonyms[0], stranger, r.Pseudonyms[0]}
	for i := range 2 {
		r.Time = r.Time.Add(time.Second)
		answers, err := Reveal(f.Keys, path, r)
		if err != nil || len(answers) != 3 || answers[0].Address.String() != canary || !errors.Is(answers[1].Err, ErrWrongKey) || answers[2] != answers[0] {
			t.Fatalf("Reveal: %v, %v", answers, err)
		}
		if err := os.Remove(path + headSuffix); err != nil {
			t.Fatal(err)
		}
		if c, err := VerifyAudit(path); c.Lines != uint64(3*(i+1)) || (err == nil) != (i == 0) {
			t.Errorf("%d requests without a head: %+v, %v", i+1, c, err)
		}
	}
}

// A note is a line of the same chain, which names no host.
func TestNote(t *testing.T) {
	f, path, r := auditFixture(t)
	if _, err := revealOne(f.Keys, path, r); err != nil {
		t.Fatal(err)
	}
	if err := Note(path, Request{Time: r.Time.Add(time.Second), User: "ada", Case: "league", Reason: "round with isp-b"}, "told 3 names"); err != nil {
		t.Fatal(err)
	}
	if c, err := VerifyAudit(path); err != nil || c.Lines != 2 {
		t.Errorf("got %+v, %v, want 2 lines", c, err)
	}
	text, err := os.ReadFile(path)
	if err != nil || !strings.Contains(string(text), `"reason":"round with isp-b","pseudonym":"","outcome":"told 3 names"`) {
		t.Errorf("got %s, %v", text, err)
	}
}

func TestRevealLeavesALine(t *testing.T) {
	f, path, r := auditFixture(t)
	for range 3 {
		if a, err := revealOne(f.Keys, path, r); err != nil || a.String() != canary {
			t.Fatalf("Reveal: %v, %v", a, err)
		}
	}
	bad := r
	bad.Pseudonyms = []string{flow.Pseudonym{1}.Text(1)}
	if _, err := revealOne(f.Keys, path, bad); !errors.Is(err, ErrWrongKey) {
		t.Fatalf("stranger's pseudonym: %v, want ErrWrongKey", err)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	c, err := VerifyAudit(path)
	if err != nil || c.Lines != 4 {
		t.Fatalf("VerifyAudit: %+v, %v, want 4 lines", c, err)
	}
	if n := bytes.Count(text, []byte(`"outcome":"refused`)); n != 1 {
		t.Errorf("%d refused lines, want 1:\n%s", n, text)
	}
	if bytes.Contains(text, []byte(canary)) {
		t.Errorf("the audit file holds the address:\n%s", text)
	}
}

func TestAuditSeesEveryFlip(t *testing.T) {
	f, path, r := auditFixture(t)
	for range 2 {
		if _, err := revealOne(f.Keys, path, r); err != nil {
			t.Fatal(err)
		}
	}
	text, _ := os.ReadFile(path)
	verify := func(text []byte) error {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := VerifyAudit(path)
		return err
	}
	for i := range text {
		bad := bytes.Clone(text)
		bad[i] ^= 1
		if verify(bad) == nil {
			t.Errorf("bit 0 of byte %d (%q) flipped: the chain verifies", i, text[i])
		}
	}
	lines := bytes.SplitAfter(text, []byte("\n"))
	if verify(slices.Concat(rehash(lines[0], "cluster 3", "cluster 4"), lines[1])) == nil {
		t.Error("the first line rewritten with its own hash: the chain verifies")
	}
	if verify(slices.Concat(lines[0], rehash(lines[1], "cluster 3", "cluster 4"))) == nil {
		t.Error("the last line rewritten with its own hash: the chain verifies")
	}
	for what, left := range map[string][]byte{"first line": lines[1], "last line": lines[0], "end of the last line": text[:len(text)-9], "whole text": nil} {
		if verify(left) == nil {
			t.Errorf("the %s removed: the chain verifies", what)
		}
		if a, err := revealOne(f.Keys, path, r); err == nil {
			t.Errorf("the %s removed: revealed %v", what, a)
		}
	}
	if err := verify(text); err != nil {
		t.Errorf("all put back: %v", err)
	}
}

// rehash changes a line and gives it the hash that then belongs to it.
func rehash(line []byte, from, to string) []byte {
	body, _, _ := bytes.Cut(bytes.Replace(line, []byte(from), []byte(to), 1), []byte(`,"hash"`))
	return fmt.Appendf(bytes.Clone(body), `,"hash":"%x"}`+"\n", sha256.Sum256(body))
}

func TestRevealNeedsItsLine(t *testing.T) {
	f, path, r := auditFixture(t)
	refuse := func(what string, r Request, path string) {
		t.Helper()
		if a, err := revealOne(f.Keys, path, r); err == nil || a.IsValid() {
			t.Errorf("%s: revealed %v, %v", what, a, err)
		}
	}
	noCase, noReason, noUser := r, r, r
	noCase.Case, noReason.Reason, noUser.User = "", "", ""
	refuse("no case", noCase, path)
	refuse("no reason", noReason, path)
	refuse("no user", noUser, path)
	refuse("no directory", r, filepath.Join(path, "none", "audit"))
	refuse("full disk", r, "/dev/full")
	long := r
	long.Reason = strings.Repeat("x", maxAuditLine)
	refuse("endless reason", long, path)
}

// A crash may stop a request at any byte of its line, or before the head is
// written. The chain verifies all the same, and the next request goes on.
func TestAuditGoesOnAfterACrash(t *testing.T) {
	for before := range 2 { // lines
		f, path, r := auditFixture(t)
		reveal := func() {
			t.Helper()
			if _, err := revealOne(f.Keys, path, r); err != nil {
				t.Fatal(err)
			}
		}
		for range before {
			reveal()
		}
		old, _ := os.ReadFile(path)
		head, _ := os.ReadFile(path + headSuffix)
		reveal()
		whole, _ := os.ReadFile(path)
		for _, size := range []int{len(old), len(old) + 1, len(whole) - 1, len(whole)} {
			err := errors.Join(os.WriteFile(path, whole[:size], 0o600), os.Remove(path+headSuffix))
			if head != nil {
				err = errors.Join(err, os.WriteFile(path+headSuffix, head, 0o600))
			}
			if err != nil {
				t.Fatal(err)
			}
			want := uint64(bytes.Count(whole[:size], []byte("\n")))
			if c, err := VerifyAudit(path); err != nil || c.Lines != want {
				t.Errorf("crash after %d of %d bytes: %+v, %v, want %d lines", size, len(whole), c, err, want)
			}
			reveal()
			if c, err := VerifyAudit(path); err != nil || c.Lines != want+1 {
				t.Errorf("after the repair: %+v, %v, want %d lines", c, err, want+1)
			}
			text, _ := os.ReadFile(path)
			half := size > len(old) && size < len(whole)
			if bytes.Contains(text, []byte("removed an incomplete line")) != half {
				t.Errorf("crash after %d of %d bytes: the repair is noted wrongly:\n%s", size, len(whole), text)
			}
		}
	}
}

func TestAuditOfManyAtOnce(t *testing.T) {
	f, path, r := auditFixture(t)
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			for range 5 {
				if _, err := revealOne(f.Keys, path, r); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	if c, err := VerifyAudit(path); err != nil || c.Lines != 40 {
		t.Errorf("40 requests at once: %+v, %v", c, err)
	}
}
