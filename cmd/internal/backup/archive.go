package backup

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/federation/log"
)

// Members of an archive that are no files of a state directory.
const (
	manifestName     = "backup.json"
	checkpointPrefix = "export/checkpoints/" // and the checkpoint's name
	messagesPrefix   = "export/messages/"    // and a number that ascends
)

const (
	version = 1 // of the archive
	// maxMembers and maxManifest, in bytes, bound the memory for reading an archive. A log of
	// 1 TB has 130,000 members.
	maxMembers  = 1 << 18
	maxManifest = 64 << 20
	maxName     = 512 // bytes
)

// Manifest is the last member of an archive, and says what the others are.
type Manifest struct {
	Version  int               `json:"version"`
	Time     time.Time         `json:"time"`               // when the backup began
	Stopped  bool              `json:"stopped"`            // no appliance ran: its log, if any, is among the files
	Log      *log.Extent       `json:"log,omitempty"`      // the messages that a running one exported
	Bytes    int64             `json:"bytes"`              // of all other members
	Warnings []string          `json:"warnings,omitempty"` // what the backup lacks
	Files    map[string]string `json:"sha256"`             // of each other member, by its name
	Sum      string            `json:"sum"`                // SHA-256 of the fields above
}

func (m Manifest) sum() string {
	m.Sum = ""
	text, _ := json.Marshal(m)
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

// Contents names what a backup has, for people.
func (m *Manifest) Contents() string {
	has := func(prefix string) bool {
		for name := range m.Files {
			if strings.HasPrefix(name, prefix) {
				return true
			}
		}
		return false
	}
	keys, rest := "no keys", "no contact log, so no cases, verdicts or seeds"
	if m.Files[keysName] != "" {
		keys = "keys and audit file"
	}
	switch {
	case m.Log != nil || (has("log/") || has("cluster/")) && m.Files["layout.json"] != "":
		rest = "the contact log with graph, cases, verdicts and seeds"
	case has("log/"):
		rest = "a collector's spool, and no cases or verdicts"
	}
	if has(defaults.SecretsName + "/") {
		rest += "; secrets"
	}
	if m.HasConfig() {
		rest += "; the configuration"
	}
	return keys + "; " + rest
}

// archive is a backup that is being written.
type archive struct {
	Manifest
	ctx context.Context
	tar *tar.Writer
}

func newArchive(ctx context.Context, w io.Writer, now time.Time) *archive {
	return &archive{Manifest{Version: version, Time: now.UTC(), Files: map[string]string{}}, ctx, tar.NewWriter(w)}
}

func (a *archive) warn(format string, args ...any) {
	a.Warnings = append(a.Warnings, fmt.Sprintf(format, args...))
}

// add adds a member with the next size bytes of r.
func (a *archive) add(name string, size int64, r io.Reader) error {
	if len(a.Files) == maxMembers || len(name) > maxName {
		return fmt.Errorf("%s: more than %d files, or a name of more than %d bytes", name, maxMembers, maxName)
	}
	sum := sha256.New()
	if err := put(a.tar, name, a.Time, size, io.TeeReader(r, sum)); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	a.Files[name] = hex.EncodeToString(sum.Sum(nil))
	a.Bytes += size
	return a.ctx.Err()
}

// addFile adds what a file has now; it may be appended to meanwhile.
func (a *archive) addFile(name string, f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	return a.add(name, info.Size(), f)
}

// close adds the manifest, without which the archive is no backup.
func (a *archive) close() error {
	a.Sum = a.sum()
	text, err := json.MarshalIndent(a.Manifest, "", " ")
	if err == nil {
		err = put(a.tar, manifestName, a.Time, int64(len(text)), bytes.NewReader(text))
	}
	return errors.Join(err, a.tar.Close())
}

func put(w *tar.Writer, name string, at time.Time, size int64, r io.Reader) error {
	if err := w.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: size, ModTime: at}); err != nil {
		return err
	}
	_, err := io.CopyN(w, r, size)
	return err
}

// Check reads an archive to its end, and returns its manifest if every member is as it was written.
func Check(ctx context.Context, r io.Reader) (*Manifest, error) {
	return read(ctx, r, func(string, io.Reader) error { return nil })
}

// read passes each member of an archive to use, and then does what [Check] does.
func read(ctx context.Context, r io.Reader, use func(name string, content io.Reader) error) (*Manifest, error) {
	sums := map[string]string{}
	for members := tar.NewReader(r); ctx.Err() == nil; {
		h, err := members.Next()
		switch {
		case err != nil:
			return nil, fmt.Errorf("not a backup, or truncated or damaged: %w before its %s", err, manifestName)
		case h.Name == manifestName && h.Size <= maxManifest:
			return readManifest(members, sums)
		case h.Name == manifestName || h.Typeflag != tar.TypeReg || !fs.ValidPath(h.Name) || len(h.Name) > maxName || sums[h.Name] != "" || len(sums) == maxMembers:
			return nil, fmt.Errorf("not a backup: unexpected archive member %.80q", h.Name)
		}
		sum := sha256.New()
		content := io.TeeReader(members, sum)
		if err := use(h.Name, content); err != nil {
			return nil, fmt.Errorf("%q: %w", h.Name, err)
		}
		if _, err := io.Copy(io.Discard, content); err != nil {
			return nil, fmt.Errorf("the backup is truncated or damaged: %q: %w", h.Name, err)
		}
		sums[h.Name] = hex.EncodeToString(sum.Sum(nil))
	}
	return nil, ctx.Err()
}

// readManifest reads a manifest and compares it with the sums of the members before it.
func readManifest(r io.Reader, sums map[string]string) (*Manifest, error) {
	m := new(Manifest)
	if err := json.NewDecoder(r).Decode(m); err != nil {
		return nil, fmt.Errorf("the backup is truncated or damaged: %s: %w", manifestName, err)
	}
	if m.Version != version {
		return nil, fmt.Errorf("a backup of version %d, want %d: restore it with the release that wrote it", m.Version, version)
	}
	if m.Sum != m.sum() {
		return nil, fmt.Errorf("the backup is damaged: %s does not match what was written", manifestName)
	}
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(m.Files)), slices.Sorted(maps.Keys(sums))) {
		if m.Files[name] != sums[name] {
			return nil, fmt.Errorf("the backup is damaged: %.80q does not match what was written", name)
		}
	}
	return m, nil
}
