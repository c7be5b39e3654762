package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"iter"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/namespace"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// operators is how many an attempt has; the machine after them is the searcher's.
const operators = 3

// leagueBox is a machine of a league: one namespace, with an appliance unless it is the searcher.
type leagueBox struct {
	*appliance
	t       *testing.T
	name    string
	dir     string
	command []string // what begins a command there
}

func operatorName(i int) string { return "isp-" + string(rune('a'+i)) }

// ownerOf returns whose customer a host is, −1 for one outside: the subscribers are dealt in
// blocks of 16.
func ownerOf(n *traffic.Network, host uint32) int {
	if !n.Subscriber(host) {
		return -1
	}
	return int(host/16) % operators
}

// cmd returns a command of the program at a box.
func (b *leagueBox) cmd(args ...string) *exec.Cmd {
	cmd := exec.Command(b.command[0], append(append(b.command[1:len(b.command):len(b.command)], "flowhound"), args...)...)
	cmd.Env = append(os.Environ(), "FLOWHOUND_STATE_DIR="+b.dir, "FLOWHOUND_HTTP_LISTEN="+b.http())
	return cmd
}

func (b *leagueBox) http() string {
	if b.appliance == nil {
		return ""
	}
	return b.appliance.http
}

// run runs a command to its end and returns what it printed.
func (b *leagueBox) run(args ...string) string {
	b.t.Helper()
	var stderr bytes.Buffer
	cmd := b.cmd(args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		b.t.Fatalf("%s: flowhound %s: %v: %s%s", b.name, strings.Join(args, " "), err, out, stderr.String())
	}
	return string(out)
}

// edge yields the flows that pass an operator's edge.
func edge(n *traffic.Network, operator int) iter.Seq[flow.Record] {
	owners := map[flow.Addr]int{}
	for x := range uint32(n.Config.Hosts) {
		owners[flow.AddrFrom(n.Addr(x))] = ownerOf(n, x)
	}
	now := time.Now().UnixMilli()
	return func(yield func(flow.Record) bool) {
		for r := range n.Records(traffic.Span{FromMS: now - 60_000, ToMS: now}) {
			if (owners[r.Src] == operator || owners[r.Dst] == operator) && !yield(r) {
				return
			}
		}
	}
}

// leagueRound is one round between processes, and what each printed.
type leagueRound struct {
	boxes []*leagueBox
	cmds  []*exec.Cmd
	said  []*peer.Said
}

func startRound(t *testing.T, boxes []*leagueBox) *leagueRound {
	t.Helper()
	r := &leagueRound{boxes: boxes}
	for _, b := range boxes {
		cmd, said := b.cmd("league", "run", "--now", "--patience", "12s", "--wait", "25s"), new(peer.Said)
		cmd.Stdout, cmd.Stderr = said, said
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Process.Kill() })
		r.cmds, r.said = append(r.cmds, cmd), append(r.said, said)
	}
	return r
}

// await waits until a member has said something.
func (r *leagueRound) await(t *testing.T, box int, text string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !strings.Contains(r.said[box].String(), text); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s has not said %q: %s", r.boxes[box].name, text, r.said[box])
		}
	}
}

// end waits for the members, of which some may fail.
func (r *leagueRound) end(t *testing.T, mayFail ...int) {
	t.Helper()
	for i, cmd := range r.cmds {
		if err := cmd.Wait(); err != nil && !slices.Contains(mayFail, i) {
			t.Errorf("%s: %v", r.boxes[i].name, err)
		}
		t.Logf("%s: %s", r.boxes[i].name, r.said[i])
	}
}

// Three operators and a searcher, each in a network of its own, find a botnet that none of them
// sees alone, and it is a case like any other. Then one of them is killed, one is cut off, and one
// invents links: the others find what they can, and accuse nobody wrongly.
func TestLeague(t *testing.T) {
	peer.OnlyForRelease(t, "takes four rounds of seven processes")
	if !namespace.Inside(t) {
		return
	}
	c, err := traffic.Background("isp", 100_000)
	if err != nil {
		t.Fatal(err)
	}
	n, err := traffic.Generate(c.Infect(botnet.Kademlia, .01), 1)
	if err != nil {
		t.Fatal(err)
	}
	bots := map[string]bool{}
	for _, b := range n.Bots {
		bots[n.Addr(b).String()] = true
	}
	var wires namespace.Network
	defer wires.Stop()
	boxes := leagueBoxes(t, &wires, n)
	if dry := boxes[0].run("league", "--dry-run"); !strings.Contains(dry, "a round would share at most the following.") {
		t.Errorf("--dry-run: %s", dry)
	}
	if dry := boxes[0].run("league", "--dry-run", "--output", "json"); !json.Valid([]byte(dry)) {
		t.Errorf("--dry-run --output json: %s", dry)
	}

	startRound(t, boxes).end(t)
	for _, b := range boxes[:operators] {
		b.checkCase(bots, "a group that 3 operators see, ", 15)
		if said := b.run("reveal", "--verify"); !strings.Contains(said, "chain whole") {
			t.Errorf("%s: %s", b.name, said)
		}
	}

	r := startRound(t, boxes)
	r.await(t, operators, "round started")
	if err := r.cmds[2].Process.Kill(); err != nil {
		t.Fatal(err)
	}
	r.end(t, 2)
	r.without(t, "isp-c")

	r = startRound(t, boxes)
	r.await(t, operators, "round started")
	var mends []func() error
	for i := range operators + 1 {
		if i != 1 {
			mend, err := wires.Lose(1, i)
			if err != nil {
				t.Fatal(err)
			}
			mends = append(mends, mend)
		}
	}
	r.end(t, 1)
	r.without(t, "isp-b")
	for _, mend := range mends {
		if err := mend(); err != nil {
			t.Fatal(err)
		}
	}

	accused := lie(boxes[0], boxes[2], n, bots)
	startRound(t, boxes).end(t)
	boxes[0].checkWord(accused, "isp-c")
	number := boxes[0].checkCase(bots, "a group that 3 operators see, ", 15)
	boxes[0].checkVerdict(number)
}

// checkVerdict checks that a case calls a person until it is judged.
func (b *leagueBox) checkVerdict(number string) {
	b.t.Helper()
	alarm := regexp.MustCompile(`case_alarm_hosts\{case="` + number + `",.*\} [1-9]`)
	calls := func() bool { return alarm.Match(b.get("/metrics")) }
	b.await("an alarm for case "+number, hangTimeout, calls)
	b.run("judge", number, "botnet")
	b.await("the end of the alarm", hangTimeout, func() bool { return !calls() })
}

// lie lets some harmless customers of one operator talk with hosts that nobody shares, and has another
// one's edge claim that its customers talk with all of these. It returns the harmless ones.
func lie(honest, liar *leagueBox, n *traffic.Network, bots map[string]bool) (accused map[string]bool) {
	grouped := honest.grouped()
	var customers [operators][]flow.Addr
	for x := range uint32(n.Config.Hosts) {
		if a, owner := n.Addr(x), ownerOf(n, x); owner >= 0 && a.Is4() && !bots[a.String()] && grouped[a.String()] == "" {
			customers[owner] = append(customers[owner], flow.AddrFrom(a))
		}
	}
	now := time.Now().UnixMilli()
	talk := func(x, y flow.Addr) []flow.Record {
		r := flow.Record{Src: x, Dst: y, SrcPort: 40_000, DstPort: 30_000, Proto: 17, Packets: 2, Bytes: 300, StartMS: now, EndMS: now}
		answer := r
		answer.Src, answer.Dst, answer.SrcPort, answer.DstPort = y, x, r.DstPort, r.SrcPort
		return []flow.Record{r, answer}
	}
	accused = map[string]bool{}
	var seen, invented []flow.Record
	for i, x := range customers[0][:5] {
		accused[x.NetIP().String()] = true
		for k := range 10 {
			y := flow.AddrFrom(netip.AddrFrom4([4]byte{203, 0, 113, byte(1 + 10*i + k)}))
			seen = append(seen, talk(x, y)...)
			for _, z := range customers[2][:8] {
				invented = append(invented, talk(z, y)...)
			}
		}
	}
	honest.send(honest.t.Context(), "10.0.1.1", slices.Values(seen))
	liar.send(liar.t.Context(), "10.0.3.1", slices.Values(invented))
	liar.awaitRanked()
	honest.awaitRanked()
	return accused
}

// grouped returns the hosts in cases of the league, each with the case's number.
func (b *leagueBox) grouped() map[string]string {
	var all api.Cases
	if err := json.Unmarshal([]byte(b.run("cases", "--output", "json")), &all); err != nil {
		b.t.Fatal(err)
	}
	in := map[string]string{}
	for _, c := range all.Cases {
		if c.Kind != "league" {
			continue
		}
		number := fmt.Sprint(c.Number)
		var hosts []struct{ Address string }
		if err := json.Unmarshal([]byte(b.run("reveal", "--case", number, "--reason", "test", "--output", "json")), &hosts); err != nil {
			b.t.Fatal(err)
		}
		for _, h := range hosts {
			in[h.Address] = number
		}
	}
	return in
}

// checkWord checks that whoever is in a group by one operator's word only is told so.
func (b *leagueBox) checkWord(accused map[string]bool, operator string) {
	b.t.Helper()
	drawn := map[string]int{}
	b.await("a harmless customer in a case", hangTimeout, func() bool {
		for a, number := range b.grouped() {
			if accused[a] {
				drawn[number]++
			}
		}
		return len(drawn) > 0
	})
	b.t.Logf("of %d harmless customers %s drew into cases: %v", len(accused), operator, drawn)
	owes := regexp.MustCompile(`(the group is not found|nor|would not be in the group) without ` + operator + `'s data`)
	for number := range drawn {
		if said := b.run("case", number); !owes.MatchString(said) {
			b.t.Errorf("case %s accuses by the word of %s, and does not say so:\n%s", number, operator, said)
		}
	}
}

// without checks that all others ended the round without an operator, and said so.
func (r *leagueRound) without(t *testing.T, name string) {
	t.Helper()
	for i, b := range r.boxes[:operators] {
		if said := r.said[i].String(); b.name != name && (!strings.Contains(said, "a round with isp-") || strings.Contains(said[strings.LastIndex(said, "a round with"):], name+",")) {
			t.Errorf("%s did not end the round without %s: %s", b.name, name, said)
		}
	}
	if said := r.said[operators].String(); !strings.Contains(said, name) || !strings.Contains(said, "round restarts") {
		t.Errorf("the searcher does not say why it went on without %s: %s", name, said)
	}
}

// checkCase checks the case that an operator has of a league: what it says, and that at least so
// many of its hosts are customers with a bot.
func (b *leagueBox) checkCase(bots map[string]bool, says string, customers int) (number string) {
	b.t.Helper()
	var found api.ListedCase
	b.await("a case with "+says, hangTimeout, func() bool {
		var all api.Cases
		if err := json.Unmarshal([]byte(b.run("cases", "--output", "json")), &all); err != nil {
			b.t.Fatal(err)
		}
		for _, c := range all.Cases {
			if c.Kind == "league" && strings.HasPrefix(c.Says, says) && c.Hosts > found.Hosts {
				found = c
			}
		}
		return found.Hosts > 0
	})
	number = fmt.Sprint(found.Number)
	b.t.Log(b.run("case", number, "--top", "3"))
	var hosts []struct{ Address string }
	if err := json.Unmarshal([]byte(b.run("reveal", "--case", number, "--reason", "test", "--output", "json")), &hosts); err != nil {
		b.t.Fatal(err)
	}
	right, own := 0, 0
	for _, h := range hosts {
		if bots[h.Address] {
			right++
			if strings.HasPrefix(h.Address, "100.") {
				own++
			}
		}
	}
	if own < customers || 10*right < 9*len(hosts) {
		b.t.Errorf("%s: %d of %d hosts of case %s are bots, %d of them customers", b.name, right, len(hosts), number, own)
	}
	return number
}

// leagueBoxes starts the machines of a league, each with its own keys, and a third of the
// network's customers.
func leagueBoxes(t *testing.T, wires *namespace.Network, n *traffic.Network) (boxes []*leagueBox) {
	cards := t.TempDir()
	for i := range operators + 1 {
		command, err := wires.Join()
		if err != nil {
			t.Fatal(err)
		}
		b := &leagueBox{t: t, name: operatorName(i), dir: t.TempDir(), command: command}
		if i == operators {
			b.name = "cert"
		}
		boxes = append(boxes, b)
		card := []string{"league", "card", "--name", b.name, "--address", fmt.Sprintf("10.0.%d.2:8475", i+1)}
		if i == operators {
			card = append(card, "--searcher")
		} else {
			b.start(i)
			b.send(t.Context(), fmt.Sprintf("10.0.%d.1", i+1), edge(n, i))
			card = append(card, "--networks", b.networks(n, i))
		}
		if err := os.WriteFile(filepath.Join(cards, b.name), []byte(b.run(card...)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, b := range boxes[:operators] {
		b.awaitRanked()
	}
	for _, b := range boxes {
		for _, other := range boxes {
			if b != other {
				b.run("league", "add", "--compared", filepath.Join(cards, other.name))
			}
		}
	}
	return boxes
}

// networks writes the file with an operator's networks.
func (b *leagueBox) networks(n *traffic.Network, operator int) string {
	var text []byte
	for x := range uint32(n.Config.Hosts) {
		if ownerOf(n, x) == operator {
			a := n.Addr(x)
			bits := 32
			if a.Is6() {
				bits = 64
			}
			text = fmt.Appendln(text, netip.PrefixFrom(a, bits).Masked())
		}
	}
	path := filepath.Join(b.dir, "networks.txt")
	if err := os.WriteFile(path, text, 0o600); err != nil {
		b.t.Fatal(err)
	}
	return path
}

// start starts the operator's appliance.
func (b *leagueBox) start(i int) {
	host := fmt.Sprintf("10.0.%d.2", i+1)
	b.appliance = &appliance{t: b.t, http: host + ":8470", udp: netip.MustParseAddrPort(host + ":2055")}
	quiet := strings.NewReplacer("http: {listen: %q}", "http: {listen: %q, web_config: none}", "slice: 1s", "slice: 4s").Replace(settings)
	config := fmt.Sprintf(quiet, b.dir, b.appliance.http, b.udp.String())
	path := filepath.Join(b.dir, "flowhound.yaml")
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		b.t.Fatal(err)
	}
	b.appliance.start(b.cmd("run", "--config", path))
	b.await("readiness", hangTimeout, func() bool { return b.cmd("cases").Run() == nil || strings.Contains(b.log.String(), "ready") })
}
