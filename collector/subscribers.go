package collector

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/subscribers/kea"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/internal/again"
)

// Subscribers says where the collector learns who holds an address.
type Subscribers struct {
	// RADIUS configures the server that receives a copy of your RADIUS accounting.
	RADIUS radius.Config `yaml:"radius"`
	// Kea configures reading the lease files of a DHCP server: Kea or ISC dhcpd.
	Kea kea.Config `yaml:"kea"`
	// Lines is the table of holders: a CSV file with static lines, the port blocks of a CGNAT, or exported
	// sessions. A reload (SIGHUP) reads it again. A bad row is skipped, and a file without any line
	// leaves the earlier ones in force. Default: empty.
	Lines string `yaml:"lines"`
	// File is the path of the encrypted file that keeps subscribers and CGNAT port blocks across
	// restarts. The key holder's commands read names from it. Empty means "subscribers" in the state
	// directory. Default: empty.
	File string `yaml:"file"`
	// Keep is how long the holder of an address or port block is kept after it has given that back, from
	// 1h to 8760h. Below 26h, notices about older flows lack the name. Default: 168h.
	Keep time.Duration `yaml:"keep"`
}

// Configured reports whether there is a source of subscribers.
func (s Subscribers) Configured() bool {
	return s.RADIUS.Listen != "" || len(s.Kea.Files) > 0 || s.Lines != ""
}

// keep takes 0 for the default.
func (s Subscribers) keep() time.Duration { return cmp.Or(s.Keep, subscribers.DefaultKeep) }

// Validate returns the first setting that cannot work, its key first.
func (s Subscribers) Validate() error {
	const leastKeep, mostKeep = time.Hour, 365 * 24 * time.Hour
	if keep := s.keep(); keep < leastKeep || keep > mostKeep {
		return fmt.Errorf("keep: %v, want %v to %v", keep, leastKeep, mostKeep)
	}
	if err := s.RADIUS.Validate(); err != nil {
		return fmt.Errorf("radius.%w", err)
	}
	if err := s.Kea.Validate(); err != nil {
		return fmt.Errorf("kea.%w", err)
	}
	return nil
}

// CheckFiles returns what is wrong with the files without which the collector does not start.
// The secret comes last, so that a caller who may not read it still learns about the rest.
func (s Subscribers) CheckFiles() error {
	if _, err := s.readLines(time.Now()); err != nil {
		return err
	}
	if s.RADIUS.Listen != "" {
		if _, err := s.RADIUS.Secret(); err != nil {
			return fmt.Errorf("subscribers.radius.%w", err)
		}
	}
	return nil
}

const (
	// holdersEvery is how often Kea's files are read, and what needs no acknowledgement is saved.
	holdersEvery = time.Second
	// portsSuffix ends the name of the file in which releases until 0.4.0 kept port blocks. The rest is
	// that of the template file.
	portsSuffix = ".ports"
)

// holders keeps the table of subscribers up to date and on disk.
type holders struct {
	*subscribers.Store
	logger  *slog.Logger
	now     func() time.Time
	radius  *radius.Server // nil without
	kea     *kea.Follower  // run's
	warning *again.Seldom  // run's

	started       time.Time
	fullWarning   *again.Seldom // watch's
	hasLeaseFiles bool

	mu     sync.Mutex // guards counts
	counts holderCounts
}

type holderCounts struct {
	saveErrors, keaErrors, keaSkipped, lineFaults uint64

	saveErr, keaErr  error  // of the last try
	records, refused growth // acknowledged RADIUS records, and leases without room

	linesFlaw   string    // why the file of static lines is not in force as it is
	linesProven time.Time // see [staticLines.lastProof]

	conflicts        int // leases
	conflictsCounted time.Time

	silentNASes, silentFiles []string
	silenceChecked           time.Time
}

// openHolders reads the table and its sources, so that the first flow finds its subscriber.
func (c *Collector) openHolders(keys *pseudonym.Keys) error {
	cfg, path := c.cfg.Subscribers, c.cfg.Subscribers.File
	if c.cfg.Templates.File == noTemplates && !cfg.Configured() {
		path = ""
	}
	static, err := cfg.readLines(c.deps.Now())
	if err != nil {
		return err
	}
	store, err := subscribers.OpenKeeping(path, keys, c.permuter.Generation(), c.deps.Now, cfg.keep())
	if err != nil {
		return err
	}
	h := &holders{Store: store, logger: c.deps.Logger, now: c.deps.Now, kea: kea.NewFollower(cfg.Kea), warning: again.Every(warnEvery)}
	h.started, h.fullWarning = h.now(), again.Every(warnEvery)
	h.hasLeaseFiles = len(cfg.Kea.Files) > 0
	c.holders = h
	if store.Damage != nil {
		h.logger.Warn("cannot read all saved subscribers, waiting for their next accounting records", "path", path, "err", store.Damage)
	}
	if path != "" {
		h.adoptPorts(c.cfg.Templates.File+portsSuffix, keys)
	}
	h.useLines(static)
	if len(cfg.Kea.Files) == 0 {
		h.EndLeases(h.now())
	}
	h.readKea()
	if cfg.RADIUS.Listen == "" {
		h.EndSessions(h.now())
		return nil
	}
	if h.radius, err = radius.ListenOn(c.deps.Accounting, cfg.RADIUS, h.logger); err != nil {
		return fmt.Errorf("subscribers.radius.%w", err)
	}
	return nil
}

// adoptPorts moves the port blocks of an earlier release into the table.
func (h *holders) adoptPorts(path string, keys *pseudonym.Keys) {
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if err == nil {
		err = h.Restore(b, keys, h.now().UnixMilli())
	}
	if err == nil {
		err = h.save()
	}
	if err == nil {
		err = os.Remove(path)
	}
	if err != nil {
		h.logger.Warn("cannot take over the saved CGNAT port blocks: customers who share an address may count as one host until the NAT reports new blocks", "path", path, "err", err)
	}
}

// serveRADIUS receives accounting until ctx ends.
func (h *holders) serveRADIUS(ctx context.Context) error {
	return h.radius.Serve(ctx, h.now, func(updates []subscribers.Update) error {
		err := h.Save(updates...)
		if full := new(subscribers.FullError); !errors.As(err, &full) {
			h.noteSave(err)
		}
		return err
	})
}

// run reads Kea's files and saves the table, until ctx ends.
func (h *holders) run(ctx context.Context) {
	tick := time.NewTicker(holdersEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		h.readKea()
		h.countConflicts()
		h.findSilent()
		if err := h.save(); err != nil && h.warning.Due() {
			h.logger.Warn("cannot save the subscribers", "err", err)
		}
		h.watch()
	}
}

func (h *holders) save() error {
	err := h.Sync()
	h.noteSave(err)
	return err
}

func (h *holders) noteSave(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.counts.saveErr = err
	if err != nil {
		h.counts.saveErrors++
	}
}

func (h *holders) readKea() {
	now := h.now()
	err := h.kea.Poll(now, func(u subscribers.Update) { h.Apply(u) })
	if err == nil && h.hasLeaseFiles {
		h.LeasesRead(now)
	}
	skipped, lastBad := h.kea.Skipped()
	h.mu.Lock()
	defer h.mu.Unlock()
	if err != nil {
		h.counts.keaErrors++
	}
	isNews := err != nil || skipped > h.counts.keaSkipped
	if isNews && h.warning.Due() {
		h.logger.Warn("cannot read all DHCP leases", "err", cmp.Or(err, lastBad))
	}
	h.counts.keaErr, h.counts.keaSkipped = err, skipped
}

func (h *holders) read() holderCounts {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.counts
}

// close may be called on nil, and after run has ended.
func (h *holders) close() error {
	if h == nil {
		return nil
	}
	h.kea.Close()
	if h.radius == nil {
		return h.Close()
	}
	return errors.Join(h.radius.Close(), h.Close())
}
