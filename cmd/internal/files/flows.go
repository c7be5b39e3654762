package files

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/radacct"
	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/collector/probe"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/family"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/graph/edgelist"
	"github.com/flowhound/flowhound/internal/filetree"
	"github.com/flowhound/flowhound/internal/flow"
)

// flowFiles are the files of an analyst while they are read.
type flowFiles struct {
	*graphFlags
	cmd   *cobra.Command
	paths []string

	selection  *flowfile.Selection
	sources    *sources
	weaknesses []weakness
	notes      []string
	doubts     []clock.Doubt

	said    []string           // what each was taken for
	labeled map[flow.Addr]bool // bots
	names   names
	held    *accounts
	damaged error
	edges   *loadedGraph // if the only file is an edge list
	noEdges bool         // it may be none
}

// read is a [replay.Exports]. A damaged file counts up to the damage, and does not keep the others
// from being read.
func (f *flowFiles) read(add func(netip.Addr, []flow.Record) error) (err error) {
	repairs := flowfile.NewRepairs(add)
	defer func() { err = errors.Join(err, repairs.Close()) }()
	f.selection = flowfile.Select(f.paths)
	for _, note := range f.selection.Notes {
		f.note(note)
	}
	for _, path := range f.selection.Paths {
		if err := f.readFile(path, repairs); err != nil {
			return err
		}
	}
	routers, err := repairs.Finish()
	f.noteRepairs(routers)
	return err
}

func (f *flowFiles) readFile(path string, repairs *flowfile.Repairs) error {
	in, err := openInput(f.cmd, path)
	if err != nil {
		return err
	}
	defer in.Close()
	file, meter, err := f.newFlowFile(in, path)
	if err != nil {
		f.damaged = errors.Join(f.damaged, err)
		return nil
	}
	progress := cli.Follow(f.cmd.ErrOrStderr(), "reading "+path, meter)
	defer progress.Done()
	if len(f.paths) == 1 && !f.noEdges && edgelist.Is(file.Begin()) {
		if err := f.checkEdgeList(); err != nil {
			return err
		}
		f.edges, err = f.loadEdges(f.cmd, file.Unpacked(), path)
		return err
	}
	file.SetDates(f.dates)
	file.SetZone(func() *time.Location { return f.zoneOf(path) })
	file.SetTransition(f.transition)
	file.SetRepeats(&f.repeats)
	file.SetSender(f.names.sender)
	f.sources.configure(file, path)
	err = file.ReadInto(repairs, f.sources.admit)
	progress.Done()
	if errors.Is(err, flowfile.ErrFormat) && f.isAccounting(path) { // without it, flows would go to former holders
		return fmt.Errorf("%s: accounting among the flow files: give --subscribers its directory, or a pattern in quotes", path)
	}
	for _, fault := range file.Faults() {
		fmt.Fprintln(f.cmd.ErrOrStderr(), fault)
	}
	for _, note := range f.sources.notes(file) {
		f.note(path + ": " + note)
	}
	if w, missing := missingCounters(file.Counters()); missing {
		w.Files = []string{path}
		f.weaknesses = addWeakness(f.weaknesses, w)
	}
	maps.Copy(f.labeled, file.Bots())
	f.said, f.damaged = append(f.said, file.String()), errors.Join(f.damaged, err)
	return repairs.Err()
}

// isAccounting reports whether an argument without flows was meant for --subscribers, which takes only the first
// match of a shell's pattern.
func (f *flowFiles) isAccounting(path string) bool {
	isReadOnce := path == "-" || filetree.IsStream(path)
	return len(f.subscribers) > 0 && !isReadOnce && radacct.IsAt(path)
}

// newFlowFile returns the flows of a file or of a directory, and a meter of how far they have been read.
func (f *flowFiles) newFlowFile(in io.Reader, path string) (*flowfile.File, cli.Meter, error) {
	if info, err := os.Stat(path); path != "-" && err == nil && info.IsDir() {
		file, err := f.selection.Tree(path)
		return file, file.Progress, err
	}
	file, err := flowfile.New(in, path)
	return file, cli.Position(in), err
}

// note says how a setting was applied, and keeps that for the report.
func (f *flowFiles) note(text string) {
	fmt.Fprintln(f.cmd.ErrOrStderr(), text)
	f.notes = append(f.notes, text)
}

// loadFiles replays the files of an analyst into one graph; damaged says which could not be read
// to their end. Hosts are compared with known members, if there are any.
func (f *graphFlags) loadFiles(cmd *cobra.Command, paths []string, members members) (g *loadedGraph, damaged, err error) {
	feeds, err := f.readC2(cmd)
	if err != nil {
		return nil, nil, err
	}
	if err := f.readReports(cmd, feeds); err != nil {
		return nil, nil, err
	}
	known, unread := f.readFeed(cmd, feeds, seeds.Feed{Path: f.seeds}) // those of an edge list are no addresses
	missingFeeds := f.readConfiguredFeeds(cmd, feeds)
	held, missingSubscribers, err := f.readSubscribers(cmd.ErrOrStderr())
	if err != nil {
		return nil, nil, err
	}
	cfg, chains := f.replayConfig(feeds), family.NewChains()
	cfg.Subscribers = held.table
	board := f.newScoreboard(held.table)
	defer func() {
		if g == nil || g.scoreboard == nil { // else the caller closes it
			board.close()
		}
	}()
	f.loaded = nil
	if members != nil {
		cfg.Observe = func(records []flow.Record) { chains.AddAll(records, 1) }
	}
	files := flowFiles{graphFlags: f, cmd: cmd, paths: paths, labeled: make(map[flow.Addr]bool), noEdges: members != nil}
	files.sources = f.newSources()
	files.names.table = held.table
	files.held = &held
	files.damaged = errors.Join(missingFeeds, missingSubscribers)
	var progress *cli.Progress
	cfg.Started = func(meter func() (done, total int64)) {
		progress = cli.Follow(cmd.ErrOrStderr(), "analysing flows", meter)
	}
	r, err := board.run(cfg, files.read)
	progress.Done()
	switch {
	case err != nil || files.edges != nil:
		return files.edges, nil, err
	case unread != nil:
		return nil, nil, unread
	// With customers they may have sent only probes, and with subscribers have had several holders.
	case known > 0 && len(r.Seeds) == 0 && len(f.customers) == 0 && held.table == nil:
		return nil, nil, fmt.Errorf("%s: none of its %d hosts is in the files", f.seeds, known)
	}
	if err := files.sources.checkAdmitted(); err != nil {
		return nil, nil, errors.Join(files.damaged, err)
	}
	warnOfUnresolved(cmd, r.Unresolved)
	if r.Spoofed > 0 {
		files.note(fmt.Sprintf("%d flow records were dropped as spoofed: they entered on an uplink with a customer's source address", r.Spoofed))
	}
	held.explain(&r, files.note)
	if members != nil {
		members = members.withHolders(&r.Holders, files.note)
	}
	g = &loadedGraph{view: r.View, window: r.Window, seeds: r.Seeds, from: r.From, to: r.To, files: files.said, notes: files.notes}
	g.names = names{table: held.table, holders: r.Holders, doubts: files.doubts, isTimed: held.isTimed}
	g.scoreboard = board
	g.weaknesses = files.sources.addWeaknesses(files.weaknesses, r.Weaknesses)
	if w, ok := unprovenReplies(g); ok {
		w.Files = paths
		g.weaknesses = append(g.weaknesses, w)
	}
	if len(f.customers) > 0 {
		g.files = append(g.files, probesLine(r.Probes))
	}
	for a := range files.labeled {
		if x, ok := g.view.Find(replay.Host(a)); ok {
			g.bots = append(g.bots, x)
		}
	}
	slices.Sort(g.bots)
	g.bots = slices.Compact(g.bots) // addresses of one IPv6 host
	if members != nil {
		g.window.Families = members.families()
		if g.alike, err = members.compare(chains, &g.names); err != nil {
			return nil, nil, errors.Join(files.damaged, err)
		}
	}
	return g, files.damaged, nil
}

// probesLine says what the probe filter did.
func probesLine(c probe.Counts) string {
	dropped := uint64(0)
	for _, n := range c.Dropped {
		dropped += n
	}
	return finding.English.Sprintf("of %d flow records, %d were dropped as probes, and %d have no customer at either end", c.Checked, dropped, c.NoCustomer)
}

func openInput(cmd *cobra.Command, path string) (io.ReadCloser, error) {
	if path == "-" {
		if file, ok := cmd.InOrStdin().(*os.File); ok {
			return file, nil // which may be a zip archive
		}
		return io.NopCloser(cmd.InOrStdin()), nil
	}
	return os.Open(path)
}

// loadEdges reads an edge list whose bad lines are passed over.
func (f *graphFlags) loadEdges(cmd *cobra.Command, in io.Reader, name string) (*loadedGraph, error) {
	known, err := f.readSeeds()
	if err != nil {
		return nil, err
	}
	g := new(loadedGraph)
	var bad error
	o := edgelist.Options{Undirected: f.Undirected, SkipBad: true, FirstBad: func(err error) { bad = err }}
	var s edgelist.Stats
	if g.view, g.ids, s, err = edgelist.Read(in, name, o); err != nil {
		return nil, err
	}
	if bad != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "%v: skipped (%d invalid lines)\n", bad, s.Bad)
	}
	if g.addressed = s.Addresses; f.seeds != "" {
		g.seeds, err = f.find(cmd.ErrOrStderr(), known, g.ids)
	}
	return g, err
}

// name returns what a host is called in the file: its id or its address.
func (g *loadedGraph) name(x graph.Vertex) any {
	if g.addressed {
		return hostName(flow.AddrFrom(edgelist.Network(g.ids[x]).Addr()))
	}
	if g.ids != nil {
		return g.ids[x]
	}
	return g.names.id(replay.Addr(g.view.Host(x)))
}

// hostName returns the address of a host, of IPv6 the subscriber's network.
func hostName(a flow.Addr) string {
	if a.Is4() {
		return a.NetIP().String()
	}
	return netip.PrefixFrom(a.NetIP(), replay.HostBits).String()
}
