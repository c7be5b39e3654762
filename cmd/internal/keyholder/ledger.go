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
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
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
	// Holder is the subscriber who held the prefix when it was announced, in the form of Host, or "".
	Holder string `json:"holder,omitempty"`

	holder flow.Addr // what Holder stands for
}

// target is a prefix that gets a route, with its subscriber if one is known.
type target struct {
	prefix netip.Prefix
	holder flow.Addr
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
	l, err := readLedger(filepath.Join(dir.Name(), ledgerName), keys.Keys)
	if err != nil {
		return err
	}
	return use(l)
}

// readLedger returns an empty ledger if there is no file.
func readLedger(path string, keys *pseudonym.Keys) (l *ledger, err error) {
	l = &ledger{Keys: keys.Fingerprint(), path: path, keys: keys}
	if l.lasting, err = keys.Lasting(); err != nil {
		return nil, err
	}
	b, err := smallfile.Read(l.path, maxLedger)
	if err == nil {
		err = l.parse(b)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("announced routes in %s: %w", l.path, err)
	}
	return l, nil
}

// RoutesChanged returns the time of the newest announcement or withdrawal in a file of routes. It fails
// if the file is damaged, or was made with other keys.
func RoutesChanged(path string, keys *pseudonym.Keys) (newest time.Time, err error) {
	l, err := readLedger(path, keys)
	if err != nil {
		return newest, err
	}
	for _, r := range l.Routes {
		newest = slices.MaxFunc([]time.Time{newest, r.Announced, r.Withdrawn}, time.Time.Compare)
	}
	return newest, nil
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
		address, ok := l.decode(r.Host)
		if !ok || !isRoutes(r.Speaker) {
			return fmt.Errorf("route %d is damaged", i+1)
		}
		if r.Holder != "" {
			holder, ok := l.decode(r.Holder)
			if !ok {
				return fmt.Errorf("route %d is damaged", i+1)
			}
			r.holder = flow.AddrFrom(holder)
		}
		r.prefix = holder.HostOf(l.keys, address)
		if r.Bits < 0 || r.Bits > r.prefix.Bits() {
			return fmt.Errorf("route %d is damaged", i+1)
		}
		if r.Bits > 0 {
			r.prefix = netip.PrefixFrom(address, r.Bits)
		}
	}
	return nil
}

// encode returns an address or a subscriber as the file has it.
func (l *ledger) encode(a flow.Addr) string {
	name := l.lasting.Host(a).Pseudonym
	return hex.EncodeToString(name[:])
}

func (l *ledger) decode(text string) (a netip.Addr, ok bool) {
	name, err := hex.DecodeString(text)
	if err != nil || len(name) != len(flow.Pseudonym{}) {
		return a, false
	}
	a, err = l.lasting.Reveal(flow.Pseudonym(name))
	return a, err == nil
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
func (l *ledger) announce(speaker cli.Format, number string, targets []target, now time.Time) {
	places := make(map[routeKey]int, len(l.Routes))
	for i, r := range l.Routes {
		places[r.routeKey] = i
	}
	for _, t := range targets {
		h := t.prefix
		key := routeKey{Case: number, Speaker: speaker, Host: l.encode(flow.AddrFrom(h.Addr())), prefix: h}
		if h != holder.HostOf(l.keys, h.Addr()) {
			key.Bits = h.Bits()
		}
		r := route{routeKey: key, Announced: now, holder: t.holder}
		if !t.holder.IsZero() {
			r.Holder = l.encode(t.holder)
		}
		if i, ok := places[key]; !ok {
			places[key], l.Routes = len(l.Routes), append(l.Routes, r)
		} else if !l.Routes[i].Withdrawn.IsZero() || l.Routes[i].holder != t.holder {
			l.Routes[i] = r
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
