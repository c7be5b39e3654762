package console

import (
	"slices"
	"strings"

	"github.com/flowhound/flowhound/internal/problem"
)

// checklist returns the node's problems. One that cannot be read must not look empty.
func (s source) checklist() (list problem.List) {
	if err := s.get("/api/v1/problems", &list); err != nil {
		list.Problems = []problem.Problem{{Level: problem.Fault, Title: "The checklist cannot be read", Text: err.Error()}}
	}
	return list
}

func (s source) problemsOf(topic string) []problem.Problem {
	return slices.DeleteFunc(s.checklist().Problems, func(p problem.Problem) bool { return p.Topic != topic })
}

// pageLabel returns what a button to the page of a problem says.
func pageLabel(address string) string {
	if number, isCase := strings.CutPrefix(address, "case?number="); isCase {
		return "Open case " + number
	}
	name, _, _ := strings.Cut(address, "#")
	return strings.ToUpper(name[:1]) + name[1:]
}

// step is an entry of the checklist on the first page.
type step struct {
	problem.Problem
	Index  int
	IsMain bool // it has the page's one filled button
}

func stepsOf(problems []problem.Problem, readOnly bool) (steps []step) {
	main := slices.IndexFunc(problems, func(p problem.Problem) bool { return p.Page != "" })
	for i, p := range problems {
		onlyLooks := p.Action == "" || readOnly
		if p.Page != "" && onlyLooks {
			p.Action = pageLabel(p.Page)
		}
		steps = append(steps, step{p, i, i == main})
	}
	return steps
}

// NamesServer reports whether the title names the entry's server.
func (s step) NamesServer() bool { return strings.Contains(s.Title, s.Server) }
