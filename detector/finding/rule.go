package finding

import (
	"cmp"
	"strings"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule judges one customer by its own links. Hosts with the same [Hit] are one group, and one case.
type Rule struct {
	Name string // of its findings, its kind and its sign, in lower case: "scan"
	// Is says what such a group is: "hosts that probe many addresses, with no reply". Does says what a
	// host does, to be read before the key: "scanning". A rule that only gives hints has neither.
	Is, Does string
	// Aim replaces the key in the title of a group, where the key does not tell the rule's groups apart.
	// It holds no count. It may be nil.
	Aim func(*Facts) string
	// Title and Advice are those of its [Kind]. Title is Name by default.
	Title, Advice string
	// Level is [Maybe] by default, or [Likely] for harm to others that needs no second sign. Both
	// raise an alert, so a hit with a key must not match benign hosts.
	Level Level
	// Target is the role of the host that a hit points at, [Server] or [Victim]; "" if hits point
	// at none.
	Target Role
	Report Report // without a Category, the XARF report is a [BotnetReport]
	// Hearsay says that its findings rest on a third party's word, not on the host's own traffic.
	Hearsay bool
	// Exemption is the kind of exemption that covers the rule. It is Name by default.
	Exemption string

	// Check judges a customer that this node owns, or any such host if no customer is known. It is
	// called concurrently.
	Check func(w *Window, x graph.Vertex) Hit
	// Prepare replaces Check in a rule that must first learn from the hosts of all nodes. It returns
	// the Check for one window, or nil if no host can match. It may take rounds, as a [Search] does.
	Prepare func(w *Window) (func(w *Window, x graph.Vertex) Hit, error)
	// Needs spare an epoch most customers. With one rule that has none, it freezes and judges all.
	Needs *Needs
}

// Hit is what a [Rule] found of a host, and becomes a [Finding]. The zero value means nothing.
type Hit struct {
	// Key says what the host's traffic is aimed at, in at most 64 bytes: "TCP 23", "one victim".
	// It identifies the case and is a metric label, so it holds no count, address or pseudonym. A hit
	// without one is in no case.
	Key string
	// Target is the peer that it is aimed at, if the rule has a Target. Each has its own case. That
	// of a hint says which verdicts explain it.
	Target graph.Vertex

	Text  string // at most 256 bytes; by default "is", Does and Key
	Count uint64
	Last  flow.Slice // in which the host did it last, 0 if that is not known
	// Flow is the newest known flow that is a part of what the host did, see [Link.Flow]. Its time takes
	// the place of Last.
	Flow   flow.OwnFlow
	Weight int // by default [Convicts] for a rule that is [Likely], else half of that

	Listing *Listing // if it rests on a feed
}

// keyWords has today's words for keys that stored cases and other nodes know, and that cannot change.
var keyWords = strings.NewReplacer(
	"a listed C2 server", "a known C2 server",
	"a listed server that looks legitimate", "a feed's server that looks legitimate",
)

// SayKey returns the key of a [Hit], or a text that contains it, as people read it.
func SayKey(text string) string { return keyWords.Replace(text) }

// finding returns the finding of a hit, without its target and time.
func (r *Rule) finding(h Hit) Finding {
	weight := Convicts / 2
	if r.Level == Likely {
		weight = Convicts
	}
	return Finding{
		Kind: r.Name, Text: cmp.Or(h.Text, "is "+r.Does+" "+h.Key), Count: h.Count, Slice: h.Last, Weight: cmp.Or(h.Weight, weight), Key: h.Key,
		Flow: h.Flow, Listing: h.Listing,
	}
}

// Kind returns the kind of the rule's groups.
func (r *Rule) Kind() Kind {
	points := 1
	if r.Level == Likely {
		points = 2
	}
	k := Kind{
		Name: r.Name, Is: r.Is, Clears: "The case clears after an hour in which no host has this finding.", Others: Bot,
		Title: cmp.Or(r.Title, r.Name), Advice: r.Advice, Does: r.Does,
		Says: r.says, Signs: []Indicator{{ID: r.Name, Topic: AboutAbuse, Points: points, Always: r.Is}},
		Evidence: func(g *group.Group) []string {
			if r.Hearsay {
				return []string{"each host is " + r.Does + " " + g.Key}
			}
			return []string{"each bot's own traffic shows that it is " + r.Does + " " + SayKey(g.Key)}
		},
		Report: r.report(),
	}
	if r.Target != "" {
		k.Centre = Centre{Role: r.Target, Name: string(r.Target), Is: "the " + string(r.Target)}
	}
	return k
}

// report returns the rule's Report, with the defaults for XARF if the rule names no category.
func (r *Rule) report() Report {
	if r.Report.Category != "" {
		return r.Report
	}
	report := BotnetReport("", r.Report.Says)
	report.Class = r.Report.Class
	if r.Target == Server {
		report.Protocol = Transport
	}
	return report
}

func (r *Rule) says(f *Facts) (does, always string) {
	if f.Key == Others {
		return English.Sprintf("%d more %s", f.Hosts, r.Is), "more " + r.Is
	}
	aim := f.Key
	if r.Aim != nil {
		aim = r.Aim(f)
	}
	what, bots := " "+r.Does+" "+aim, f.Hosts
	if r.Target != "" {
		bots--
	}
	return Plural(bots, "host") + what, "hosts" + what
}
