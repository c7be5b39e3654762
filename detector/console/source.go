package console

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/route"
)

// source is the API as whoever sent a request sees it.
type source struct {
	api http.Handler
	by  *http.Request
}

// get decodes an answer into v. The error is what the API says instead.
func (s source) get(path string, v any) error { return route.Get(s.by.Context(), s.api, path, v) }

// blind says which routers are not heard, or seen badly: no case may come of them.
type blind struct {
	Bad   bool // something is not seen at all
	Lines []string
}

// router is a router or a collector.
type router struct {
	Name, Problem, Advice string
	LeftOut               bool `json:"left_out"`
	WrongClock            bool `json:"wrong_clock"` // of which the status has a notice
}

// stranger reports whether a router's packets are refused: nobody named it, or it is a
// scanner.
func (r router) stranger() bool { return strings.HasPrefix(r.Problem, "refused packets") }

// blind asks for routers and collectors. A detector without a collector has no list of
// routers, but knows the collectors.
func (s source) blind() (b blind) {
	var routers []router
	var status struct {
		Roles struct {
			Detector struct{ Collectors []router }
		}
	}
	here := s.get("/api/v1/exporters", &routers) == nil
	_ = s.get("/api/v1/status", &status) // which the page shows itself
	var broken, weak, away []router
	for _, r := range routers {
		switch {
		case r.stranger() || r.Problem == "" && r.Advice != "":
			weak = append(weak, r)
		case r.Problem != "":
			broken = append(broken, r)
		}
	}
	for _, c := range status.Roles.Detector.Collectors {
		if c.LeftOut && !c.WrongClock {
			away = append(away, c)
		}
	}
	if here && len(routers) == 0 {
		b.Lines = append(b.Lines, "No flows received yet. FlowHound cannot find bots until a router exports flows.")
	}
	if len(broken) > 0 {
		b.Lines = append(b.Lines, finding.English.Sprintf("No usable flows from %d of %s: %s", len(broken), finding.Plural(len(routers), "router"), behind(broken)))
	}
	if len(away) > 0 {
		b.Lines = append(b.Lines, "No current data from "+finding.Plural(len(away), "collector")+": "+behind(away))
	}
	b.Bad = len(b.Lines) > 0
	if len(weak) > 0 {
		line := "Check " + finding.Plural(len(weak), "router") + ": " + names(weak) + "."
		if len(weak) == 1 {
			line += " " + weak[0].Advice
		}
		b.Lines = append(b.Lines, line)
	}
	return b
}

// behind names routers, and says what that means.
func behind(some []router) string {
	them := map[bool]string{true: "it", false: "them"}[len(some) == 1]
	return names(some) + ". Bots behind " + them + " are not detected."
}

// counts are numbers of packets, which change all the time.
var counts = regexp.MustCompile(`: \d+`)

// names lists the first few.
func names(some []router) string {
	const most = 3
	var list []string
	for _, r := range some[:min(most, len(some))] {
		name := r.Name
		if r.Problem != "" {
			name += " (" + counts.ReplaceAllString(r.Problem, "") + ")"
		}
		list = append(list, name)
	}
	if len(some) > most {
		list = append(list, "…")
	}
	return strings.Join(list, ", ")
}
