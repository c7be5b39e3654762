package collector

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// noTemplates as the file's name means that templates are not kept.
	noTemplates = "none"
	// templatesEvery is how often new templates are written, and touchEvery
	// how often known ones are, whose times have changed.
	templatesEvery = 30 * time.Second
	touchEvery     = time.Hour
	// maxTemplateFile bounds what is read: twice what the decoder may hold.
	maxTemplateFile = 2 * decode.MaxTemplateBytes
)

// templateFileOps label the failures of the template file.
var templateFileOps = [...]string{"read", "write"}

const (
	opRead = iota
	opWrite
)

// templateKeeper keeps templates and sampling rates in a file over restarts. It is a
// convenience: whatever is wrong with the file, the collector goes on and waits for the exporters
// to repeat themselves.
type templateKeeper struct {
	path    string // empty: nothing is kept
	logger  *slog.Logger
	saved   *decode.Saved
	read    time.Time           // when saved was, compared with later times only
	namer   *pseudonym.Permuter // of saved's generation
	current *pseudonym.Permuter // of what will be written; run's

	mu     sync.Mutex // guards errors
	errors [len(templateFileOps)]uint64
}

// openTemplates reads the template file.
func (c *Collector) openTemplates(keys *pseudonym.Keys) *templateKeeper {
	k := &templateKeeper{path: c.cfg.Templates.File, logger: c.deps.Logger, current: c.permuter.Clone()}
	if k.path == noTemplates || k.path == "" {
		k.path = ""
		return k
	}
	saved, err := readTemplates(k.path, c.deps.Now().UnixMilli())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return k
	case errors.Is(err, decode.ErrTemplates):
		k.failed(opRead)
		aside := k.path + ".corrupt"
		k.logger.Warn("template file moved aside, waiting for exporters to resend their templates",
			"path", k.path, "aside", aside, "err", errors.Join(err, os.Rename(k.path, aside)))
		return k
	case err != nil:
		k.failed(opRead)
		k.logger.Warn("cannot read the template file, waiting for exporters to resend their templates", "path", k.path, "err", err)
		return k
	}
	if k.namer, err = keys.Permuter(saved.Generation()); err != nil {
		k.logger.Warn("template file ignored: the key generation that it uses was erased", "path", k.path, "err", err)
		return k
	}
	k.saved, k.read = saved, time.Now()
	return k
}

func readTemplates(path string, nowMS int64) (*decode.Saved, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, maxTemplateFile))
	if err != nil {
		return nil, err
	}
	return decode.ReadSaved(b, nowMS)
}

// recall returns what a decoder needs to find what was saved. Each decoder
// gets a namer of its own.
func (k *templateKeeper) recall() (*decode.Saved, decode.Namer) {
	if k.saved == nil {
		return nil, nil
	}
	return k.saved, namerOf(k.namer.Clone())
}

func namerOf(p *pseudonym.Permuter) decode.Namer {
	return func(a netip.Addr) flow.Pseudonym { return p.Router(flow.AddrFrom(a)) }
}

// run writes the file now and then, and once more when ctx ends.
func (k *templateKeeper) run(ctx context.Context, workers []*worker) {
	if k.path == "" {
		return
	}
	tick := time.NewTicker(templatesEvery)
	defer tick.Stop()
	var written uint64 // the revision in the file
	var at time.Time
	for stopped := false; !stopped; {
		select {
		case <-tick.C:
		case <-ctx.Done():
			stopped = true
		}
		revision := uint64(1)
		for _, w := range workers {
			if k.saved != nil {
				w.decoder.ExpireStale(k.saved.NewestMS() + time.Since(k.read).Milliseconds())
			}
			revision += w.decoder.Revision()
		}
		if revision == written && !stopped && time.Since(at) < touchEvery {
			continue
		}
		if err := k.write(workers); err != nil {
			k.failed(opWrite)
			k.logger.Warn("cannot write the template file", "path", k.path, "err", err)
			continue
		}
		written, at = revision, time.Now()
	}
}

// write puts what all workers know in place of the old file.
func (k *templateKeeper) write(workers []*worker) error {
	decoders := make([]*decode.Decoder, 0, len(workers))
	for _, w := range workers {
		decoders = append(decoders, w.decoder)
	}
	b := decode.AppendSaved(nil, k.current.Generation(), namerOf(k.current), k.saved, decoders...)
	return atomicfile.Write(k.path, func(w io.Writer) error {
		_, err := w.Write(b)
		return err
	})
}

func (k *templateKeeper) failed(op int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.errors[op]++
}

func (k *templateKeeper) failures() [len(templateFileOps)]uint64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.errors
}
