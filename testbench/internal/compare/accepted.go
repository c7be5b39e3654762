package compare

import (
	"fmt"
	"os"
	"strings"
)

// ReadAccepted returns the lines of a report that a file accepts. Each paragraph of the file begins with its
// reason, as a comment. No path accepts nothing.
func ReadAccepted(path string) (map[string]bool, error) {
	if path == "" {
		return nil, nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	accepted := map[string]bool{}
	var reason string
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		switch {
		case line == "":
			reason = ""
		case strings.HasPrefix(line, "#"):
			reason += strings.TrimLeft(line, "# ")
		case reason == "":
			return nil, fmt.Errorf("%s:%d: want a comment with the reason above this line", path, i+1)
		default:
			accepted[line] = true
		}
	}
	return accepted, nil
}
