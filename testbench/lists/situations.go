package lists

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Mistake is a situation that does not get what is right under one export.
type Mistake struct {
	Situation   string `json:"situation"`
	Export      string `json:"export"`
	Wrong       int    `json:"wrong"` // of Subscribers
	Subscribers int    `json:"subscribers"`
	Text        string `json:"text"` // what is wrong with the first of them
}

// String returns the mistake as one line.
func (m Mistake) String() string {
	return fmt.Sprintf("%s [%s]: %d of %d %s", m.Situation, m.Export, m.Wrong, m.Subscribers, m.Text)
}

// mistakes returns the situations that are wrong in the judgement of an export.
func (n *Perfect) mistakes(e degrade.Export, j judgement) (all []Mistake) {
	fault := j.accusation
	if e == (degrade.Export{}) {
		fault = j.fault
	}
	for _, c := range n.casts {
		m := Mistake{Situation: c.Name, Export: e.String(), Subscribers: len(c.subscribers)}
		for _, address := range c.subscribers {
			if text := fault(c.Kind, address); text != "" {
				m.Wrong++
				m.Text = cmp.Or(m.Text, text)
			}
		}
		if m.Wrong > 0 {
			all = append(all, m)
		}
	}
	return all
}

// accusation describes a benign subscriber on the infected list. It returns "" for any other.
func (j judgement) accusation(k subscriber.Kind, address netip.Addr) string {
	if !k.IsBot() && j.List(address) == score.Infected {
		return describe(j.Report, address)
	}
	return ""
}

// fault says how a subscriber does not get exactly what is right. It returns "" if it does.
func (j judgement) fault(k subscriber.Kind, address netip.Addr) string {
	if right, want := gets(j.Entries[address], k); !right {
		return describe(j.Report, address) + "; want " + want
	}
	if k.IsBot() {
		return ""
	}
	for _, c := range j.Cases {
		if c.Alerts() && slices.Contains(c.Hosts, address) {
			return fmt.Sprintf("in a case that alerts (%s); want no alert", c.Summary.Says)
		}
	}
	return ""
}

// gets reports whether a host has the list and the finding that are right for a kind, and names them.
func gets(h score.Entry, k subscriber.Kind) (right bool, want string) {
	isDeserved := func(p score.Part) bool { return p.Kind == k.Finding }
	hasFinding := slices.ContainsFunc(h.Parts, isDeserved)
	switch k.Right {
	case subscriber.Unlisted:
		return h.List() == "", "no list"
	case subscriber.Watched:
		return hasFinding && h.List() == score.Watch, k.Finding + " on the watch list"
	case subscriber.Suspected:
		return hasFinding, k.Finding + " on either list"
	case subscriber.Infected:
		convicted := slices.ContainsFunc(h.Parts, func(p score.Part) bool { return isDeserved(p) && p.Convicts() })
		return convicted, k.Finding + " on the infected list"
	}
	return h.List() != score.Infected, "the watch list at most"
}

// describe returns the list and the findings of a host.
func describe(r *truth.Report, host netip.Addr) string {
	if r.List(host) == "" {
		return "on no list"
	}
	return fmt.Sprintf("on the %s list (%s)", r.List(host), strings.Join(r.Findings(host), "; "))
}

// Situations says which situations get what is right under some exports.
type Situations struct {
	Names    []string    `json:"situations"`
	Exports  []string    `json:"exports"`
	Records  int         `json:"records"`
	Mistakes []Mistake   `json:"mistakes"` // by situation, then by export
	Benign   int         `json:"benign"`   // of the situations
	Kinds    []KindCount `json:"kinds"`
}

// MeasureSituations judges a population under each export. It calls done with the number of finished exports.
func MeasureSituations(ctx context.Context, p Population, exports []degrade.Export, done func(int)) (*Situations, error) {
	n, err := Generate(p)
	if err != nil {
		return nil, err
	}
	table, err := MeasureExports(ctx, []*Perfect{n}, exports, p.Seed, done)
	if err != nil {
		return nil, err
	}
	s := &Situations{Records: len(n.records), Mistakes: []Mistake{}, Kinds: countKinds(slices.Concat(table...))}
	for _, c := range n.casts {
		s.Names = append(s.Names, c.Name)
		if !c.IsBot() {
			s.Benign++
		}
	}
	for _, cell := range slices.Concat(table...) {
		s.Exports = append(s.Exports, cell.Export)
		s.Mistakes = append(s.Mistakes, cell.Wrong...)
	}
	slices.SortStableFunc(s.Mistakes, func(a, b Mistake) int {
		return slices.Index(s.Names, a.Situation) - slices.Index(s.Names, b.Situation)
	})
	return s, nil
}

// WriteTable writes a line for each mistake, counts the situations that are right under all exports, and
// those of each kind of finding.
func (s *Situations) WriteTable(w io.Writer) error {
	var text strings.Builder
	wrong := map[string]bool{}
	for _, m := range s.Mistakes {
		wrong[m.Situation] = true
		fmt.Fprintln(&text, "WRONG", m)
	}
	fmt.Fprintf(&text, "%d of %d right\n", len(s.Names)-len(wrong), len(s.Names))
	fmt.Fprintf(&text, "%d are bots, %d are benign\n\n", len(s.Names)-s.Benign, s.Benign)
	if _, err := io.WriteString(w, text.String()); err != nil {
		return err
	}
	return report.Markdown(w, kindRows(s.Kinds))
}
