package collector

import (
	"crypto/cipher"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/smallfile"
)

const (
	// heardSuffix follows the name of the template file. Package backup knows it too.
	heardSuffix  = ".exporters"
	maxHeardFile = 4 << 20 // bytes
)

// heardFile keeps over restarts which exporters were sending, so that one that is down is still missed.
// It has one byte with a key generation, and JSON that is encrypted with that generation: whoever sends
// is an exporter, and may be a subscriber. Whatever is wrong with the file, the collector goes on.
type heardFile struct {
	path       string // empty: nothing is kept
	exporters  *exporters.Registry
	logger     *slog.Logger
	generation flow.Generation
	cipher     cipher.AEAD
}

// openHeard gives the registry the exporters of the file.
func (c *Collector) openHeard(keys *pseudonym.Keys) (f *heardFile, err error) {
	f = &heardFile{exporters: c.exporters, logger: c.deps.Logger, generation: c.permuter.Generation()}
	if c.templates.path == "" {
		return f, nil
	}
	f.path = c.templates.path + heardSuffix
	if f.cipher, err = keys.Cipher(f.generation); err != nil {
		return nil, err
	}
	heard, err := readHeard(f.path, keys)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.logger.Warn("cannot read which exporters were sending: one that is down now is not missed", "path", f.path, "err", err)
	}
	c.exporters.Recall(heard, c.deps.Now().UnixMilli())
	return f, nil
}

func readHeard(path string, keys *pseudonym.Keys) (heard []exporters.Heard, err error) {
	content, err := smallfile.Read(path, maxHeardFile)
	if err != nil {
		return nil, err
	}
	if len(content) == 0 {
		return nil, io.ErrUnexpectedEOF
	}
	aead, err := keys.Cipher(flow.Generation(content[0]))
	if err != nil {
		return nil, err
	}
	text, err := aead.Open(nil, nil, content[1:], []byte(heardSuffix))
	if err != nil {
		return nil, err
	}
	err = json.Unmarshal(text, &heard)
	return heard, err
}

// save writes the file. The publisher calls it once in a slice, and when the collector stops.
func (f *heardFile) save() {
	if f.path == "" {
		return
	}
	if err := f.write(f.exporters.Heard()); err != nil {
		f.logger.Warn("cannot write which exporters are sending, retrying in the next slice", "path", f.path, "err", err)
	}
}

func (f *heardFile) write(heard []exporters.Heard) error {
	if len(heard) == 0 {
		if err := os.Remove(f.path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	text, err := json.Marshal(heard)
	if err != nil {
		return err
	}
	content := f.cipher.Seal([]byte{byte(f.generation)}, nil, text, []byte(heardSuffix))
	return atomicfile.Write(f.path, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}
