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
