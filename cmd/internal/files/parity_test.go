package files

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// For the files that nfcapd writes of an export, detect has the same flows, lists and names as for a
// capture of that export.
func TestParityOfSharedExports(t *testing.T) {
	peer.Need(t, "nfcapd")
	exports := sharedExports(t)
	for _, name := range slices.Sorted(maps.Keys(exports)) {
		t.Run(name, func(t *testing.T) { compareStored(t, exports[name]...).check(t, exceptionsOf(name)) })
	}
	for _, e := range exceptions {
		for name := range e.exports {
			if exports[name] == nil {
				t.Errorf("%s: there is no export %s", e.reason, name)
			}
		}
	}
}

func TestParityOfCGNAT(t *testing.T) {
	compareStored(t, "../../../collector/decode/capture/testdata/cgnat.pcap").check(t, nil)
}

// compareStored returns how nfcapd's files of an export differ from its capture.
func compareStored(t *testing.T, paths ...string) differences {
	t.Helper()
	e, captured := readExport(t, paths...)
	stored := e.stored(t)
	want := flowsIn(t, captured)
	got := flowsIn(t, stored)
	d := compareFlows(got, want)
	if len(got) > 0 && len(want) > 0 {
		flags := accusingFlags(t, want)
		d.compareLists(listsOf(t, stored, flags), listsOf(t, captured, flags))
	}
	return d
}

// accusingFlags returns flags with which a few harmless flows fill the lists. Each server is in a feed,
// and each client is a customer, with a session from ten minutes before its flows to ten minutes after.
func accusingFlags(t *testing.T, records []flow.Record) []string {
	t.Helper()
	const margin = 600
	var feed, detail strings.Builder
	seconds := make(map[netip.Addr][]int) // after midnight, by client
	for _, r := range records {
		client, server := r.Src.NetIP(), r.Dst.NetIP()
		if _, ofSource := r.Service(); ofSource {
			client, server = server, client
		}
		if server.IsGlobalUnicast() {
			fmt.Fprintln(&feed, server)
		}
		seconds[client] = append(seconds[client], int(r.EndMS/1000-midnight))
	}
	var prefixes []string
	for i, client := range slices.SortedFunc(maps.Keys(seconds), netip.Addr.Compare) {
		name := fmt.Sprint("holder", i)
		address := framed(client.String())
		if client.Is6() {
			address = "Framed-IPv6-Address = " + client.String()
		}
		detail.WriteString(session(name, name, slices.Min(seconds[client])-margin, slices.Max(seconds[client])+margin, address))
		prefixes = append(prefixes, netip.PrefixFrom(client, client.BitLen()).String())
	}
	// detect refuses files without a usable line, and some exports have only local addresses.
	feed.WriteString(homeC2)
	detail.WriteString(session("idle", "idle", 0, hour, framed("198.19.1.1")))
	return []string{
		"--customers", strings.Join(prefixes, ","),
		"--c2", writeFile(t, "c2.txt", feed.String()),
		"--subscribers", writeFile(t, "detail", detail.String()),
	}
}

// listEntry is what detect says of a listed host.
type listEntry struct {
	list     string
	findings string // their kinds and weights
	account
}

// listsOf returns the hosts of both lists by their addresses.
func listsOf(t *testing.T, path string, flags []string) map[string]listEntry {
	t.Helper()
	got, _, _ := detectJSON(t, append([]string{path}, flags...)...)
	entries := make(map[string]listEntry)
	for list, hosts := range map[string][]listedHost{"infected": got.Infected, "watch": got.Watch} {
		for _, h := range hosts {
			var findings []string
			for _, f := range h.Findings {
				findings = append(findings, fmt.Sprint(f.Kind, " ", f.Weight))
			}
			entries[fmt.Sprint(h.ID)] = listEntry{list, strings.Join(findings, ", "), h.account}
		}
	}
	return entries
}

// compareLists adds the gravest difference of each host.
func (d differences) compareLists(got, want map[string]listEntry) {
	hosts := maps.Clone(got)
	maps.Copy(hosts, want)
	for host := range hosts {
		if got[host] != want[host] {
			d.add(listAspect(got[host], want[host]), "%s: got %v, want %v", host, got[host], want[host])
		}
	}
}

func listAspect(got, want listEntry) string {
	switch {
	case got.list == "infected" && want.list != "infected":
		return "accused"
	case got.list != want.list:
		return "list"
	case got.Subscriber != want.Subscriber:
		return "name"
	case got.findings != want.findings:
		return "findings"
	case got.Attribution == holder.Confirmed:
		return "confirmed"
	}
	return "unconfirmed"
}
