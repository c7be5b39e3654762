package files

import (
	"bufio"
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/family"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/textfile"
)

// members are the families of known members.
type members map[flow.Addr]string

// maxFamilies bounds the file of known members, in bytes.
const maxFamilies = 64 << 20

// readMembers reads a file of known members, on each line an address and its family; #
// begins a comment.
func readMembers(path string) (members, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("families: %w", err)
	}
	defer f.Close()
	in, err := textfile.Open(f)
	if err != nil {
		return nil, fmt.Errorf("families: %s: %w", path, err)
	}
	m := make(members)
	lines := bufio.NewScanner(textfile.Limit(in, maxFamilies))
	for n := 1; lines.Scan(); n++ {
		host, name := cutMember(lines.Text())
		a, err := netip.ParseAddr(host)
		if lines.Err() != nil {
			break // the line is cut
		}
		if host == "" && name == "" || len(m) == 0 && err != nil && n <= mostHeading && isHeading(host, name) {
			continue
		}
		if err != nil || name == "" {
			return nil, fmt.Errorf("families: %s:%d: want an IP address and the name of a family", path, n)
		}
		m[replay.Cut(flow.AddrFrom(a))] = name
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("families: %s: %w", path, textfile.LineError(err))
	}
	return m, nil
}

// mostHeading is how many lines of a title and of column names may stand above the members.
const mostHeading = 20

// isHeading reports whether two fields are words, and no mistyped or swapped member.
func isHeading(first, second string) bool {
	_, err := netip.ParseAddr(second)
	return err != nil && !strings.ContainsAny(first, "0123456789")
}

// cutMember returns the first two fields of a line. Blanks end the first one, but not the second:
// "Cobalt Strike" is one name.
func cutMember(line string) (host, name string) {
	const columns, around = ",;|\t", " \"\r\u00a0"
	line, _, _ = strings.Cut(line, "#")
	host = strings.TrimLeft(line, columns+around)
	if end := strings.IndexAny(host, columns+around); end >= 0 {
		host, name = host[:end], strings.TrimLeft(host[end:], columns+around)
	}
	if end := strings.IndexAny(name, columns); end >= 0 {
		name = name[:end]
	}
	return host, strings.TrimRight(name, around)
}

// withHolders returns the members, and the subscribers that had traffic on their addresses. The file has
// no times, so an address with several holders stands for none of them.
func (m members) withHolders(holders *replay.Holders, note func(string)) members {
	holdersOf := map[flow.Addr][]flow.Addr{}
	for subscriber, address := range holders.All {
		if m[address] != "" {
			holdersOf[address] = append(holdersOf[address], subscriber)
		}
	}
	all := maps.Clone(m)
	for _, address := range slices.SortedFunc(maps.Keys(holdersOf), func(a, b flow.Addr) int { return a.NetIP().Compare(b.NetIP()) }) {
		delete(all, address)
		if found := holdersOf[address]; len(found) > 1 {
			note(fmt.Sprintf("--families: %s is not applied: %d subscribers had that address", hostName(address), len(found)))
			continue
		}
		all[holdersOf[address][0]] = m[address]
	}
	return all
}

// families returns the members as an appliance has the bots of confirmed cases.
func (m members) families() (all []finding.Family) {
	bots := map[string][]finding.KnownBot{}
	for a, name := range m {
		h := replay.Host(a)
		bots[name] = append(bots[name], finding.KnownBot{Host: h, Newest: h.Pseudonym})
	}
	for _, name := range slices.Sorted(maps.Keys(bots)) {
		all = append(all, finding.Family{Name: escape.Line(name), Bots: bots[name]})
	}
	return all
}

// alike are the hosts that behave like known members of a family.
type alike struct {
	Family string `json:"family"`
	// Times is how much more common such behaviour is among the known members than
	// among all hosts; of several kinds of behaviour the most telling one's.
	Times float64  `json:"times"`
	Hosts []string `json:"hosts"` // by address, without the known members
	// Subscribers has the name of each host, "" for one that is no subscriber. It is nil without --subscribers.
	Subscribers []string `json:"subscribers,omitempty"`
}

// compare returns an entry for each family that hosts behave like, by name.
func (m members) compare(chains *family.Chains, n *names) ([]alike, error) {
	hosts := chains.Hosts(runtime.GOMAXPROCS(0))
	points, known := make([]family.Point, len(hosts)), make(map[int]string)
	for i, h := range hosts {
		points[i] = h.Point
		if name := m[h.Addr]; name != "" {
			known[i] = name
		}
	}
	if len(known) == 0 {
		return nil, fmt.Errorf("families: none of the %d known members opens a connection in the files", len(m))
	}
	all := []alike{}
	for _, x := range family.Compare(points, known, 1, runtime.GOMAXPROCS(0)) {
		i, ok := slices.BinarySearchFunc(all, x.Family, func(a alike, name string) int { return cmp.Compare(a.Family, name) })
		if !ok {
			all = slices.Insert(all, i, alike{Family: x.Family})
		}
		all[i].Times = max(all[i].Times, x.Times)
		all[i].Hosts = append(all[i].Hosts, n.id(hosts[x.Host].Addr))
		if n.table != nil {
			all[i].Subscribers = append(all[i].Subscribers, n.account(hosts[x.Host].Addr).Subscriber)
		}
	}
	return all, nil
}

// describeFamilies tells people which hosts behave like known members.
func describeFamilies(all []alike) string {
	const needs = "Matching needs two or more known members that behave alike and differ from other hosts.\n"
	if len(all) == 0 {
		return "\nNo other host behaves like the known members of a family. " + needs
	}
	text := "\nThese hosts behave like known members of a family. Similar behaviour alone does not prove an infection.\n"
	for _, x := range all {
		text += fmt.Sprintf("  %s, %d hosts, behaviour up to %.0f times as common among its members: %s\n", escape.Line(x.Family), len(x.Hosts), x.Times, firstOf(captions(x.Hosts, x.Subscribers)))
	}
	return text + needs
}
