package keyholder

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/smallfile"
)

// ledgerName is the file beside the key file that remembers routes. Package backup knows it too.
const ledgerName = "routes.json"

// maxLedger bounds that file, in bytes: some five million routes.
const maxLedger = 1 << 30

// keepWithdrawn is how long a withdrawal can be repeated: nobody tells whether the BGP speaker got it.
const keepWithdrawn = 90 * 24 * time.Hour

// route is a host that was announced to one speaker for one case.
type route struct {
	routeKey
	Announced time.Time `json:"announced"`
	Withdrawn time.Time `json:"withdrawn,omitzero"`
}

type routeKey struct {
	Case    string     `json:"case"`
	Speaker cli.Format `json:"speaker"`
	Host    string     `json:"host"`           // by [pseudonym.Keys.Lasting], in hex
	Bits    int        `json:"bits,omitempty"` // the length of a prefix of several hosts, of which Host is the first

	prefix netip.Prefix // what Host and Bits stand for
}

// ledger is the routes that were announced. Its file holds no address, and stays readable whichever
// generations of the keys are erased.
type ledger struct {
	Keys   string  `json:"keys"` // the fingerprint of the key file
	Routes []route `json:"routes"`

	path    string
	keys    *pseudonym.Keys
	lasting *pseudonym.Permuter
}

// withLedger reads the ledger beside a key file, and locks it until use returns. Commands are printed
// under that lock, so that they are in the order of the ledger's changes.
func withLedger(keyFile string, use func(*ledger) error) error {
	keys, err := OpenKeys(keyFile)
	if err != nil {
		return err
	}
	defer keys.Wipe()
	dir, err := os.Open(filepath.Dir(keyFile)) // the file itself is replaced by each change
	if err != nil {
		return err
	}
	defer dir.Close()
	if err := atomicfile.Lock(dir); err != nil {
		return fmt.Errorf("lock %s: %w", dir.Name(), err)
	}
	l := &ledger{Keys: keys.Fingerprint(), path: filepath.Join(dir.Name(), ledgerName), keys: keys.Keys}
	if l.lasting, err = keys.Lasting(); err != nil {
		return err
	}
	b, err := smallfile.Read(l.path, maxLedger)
	if err == nil {
		err = l.parse(b)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("announced routes in %s: %w", l.path, err)
	}
	return use(l)
}

func (l *ledger) parse(b []byte) error {
	if err := json.Unmarshal(b, l); err != nil {
		return err
	}
	if l.Keys != l.keys.Fingerprint() {
		return errors.New("they belong to another key file")
	}
	for i := range l.Routes {
		r := &l.Routes[i]
		name, err := hex.DecodeString(r.Host)
		if err != nil || len(name) != len(flow.Pseudonym{}) || !isRoutes(r.Speaker) {
			return fmt.Errorf("route %d is damaged", i+1)
		}
		address, err := l.lasting.Reveal(flow.Pseudonym(name))
		if err != nil {
			return fmt.Errorf("route %d: %w", i+1, err)
		}
		r.prefix = hostOf(l.keys, address)
		if r.Bits < 0 || r.Bits > r.prefix.Bits() {
			return fmt.Errorf("route %d is damaged", i+1)
		}
		if r.Bits > 0 {
			r.prefix = netip.PrefixFrom(address, r.Bits)
		}
	}
	return nil
}

// save writes the ledger to disk, without the routes that were withdrawn long ago.
func (l *ledger) save(now time.Time) error {
	l.Routes = slices.DeleteFunc(l.Routes, func(r route) bool { return !r.Withdrawn.IsZero() && now.Sub(r.Withdrawn) > keepWithdrawn })
	if err := atomicfile.Write(l.path, func(w io.Writer) error { return json.NewEncoder(w).Encode(l) }); err != nil {
		return fmt.Errorf("remember routes in %s: %w", l.path, err)
	}
	return nil
}

// announce records that a case wants routes.
func (l *ledger) announce(speaker cli.Format, number string, hosts []netip.Prefix, now time.Time) {
	places := make(map[routeKey]int, len(l.Routes))
	for i, r := range l.Routes {
		places[r.routeKey] = i
	}
	for _, h := range hosts {
		name := l.lasting.Host(flow.AddrFrom(h.Addr())).Pseudonym
		key := routeKey{Case: number, Speaker: speaker, Host: hex.EncodeToString(name[:]), prefix: h}
		if h != hostOf(l.keys, h.Addr()) {
			key.Bits = h.Bits()
		}
		if i, ok := places[key]; !ok {
			places[key], l.Routes = len(l.Routes), append(l.Routes, route{routeKey: key, Announced: now})
		} else if !l.Routes[i].Withdrawn.IsZero() {
			l.Routes[i] = route{routeKey: key, Announced: now}
		}
	}
}

// withdraw records that the chosen routes of a speaker are no longer wanted. It returns their hosts,
// also of those withdrawn before: free ones, each once, and the routes of other cases that keep one.
func (l *ledger) withdraw(speaker cli.Format, chosen func(route) bool, now time.Time) (free []netip.Prefix, kept []route) {
	hosts := map[netip.Prefix]bool{} // whether it is free
	for i, r := range l.Routes {
		if r.Speaker == speaker && chosen(r) {
			l.Routes[i].Withdrawn, hosts[r.prefix] = cmp.Or(r.Withdrawn, now), true
		}
	}
	for _, r := range l.Routes {
		if _, ok := hosts[r.prefix]; ok && r.Speaker == speaker && r.Withdrawn.IsZero() {
			hosts[r.prefix], kept = false, append(kept, r)
		}
	}
	for h, isFree := range hosts {
		if isFree {
			free = append(free, h)
		}
	}
	slices.SortFunc(free, func(a, b netip.Prefix) int { return a.Addr().Compare(b.Addr()) })
	return free, kept
}
