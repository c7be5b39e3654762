package words

import (
	"fmt"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/finding"
)

// Say writes how sure it is that a group is a botnet: first the sentence, then the signs.
func Say(b *strings.Builder, what string, s finding.Summary) {
	if breakdown := s.Breakdown(); breakdown != "" {
		what += " (" + breakdown + ")"
	}
	SayLevel(b, what, s)
}

// SayLevel is say without the numbers of customers and outside hosts.
func SayLevel(b *strings.Builder, what string, s finding.Summary) {
	fmt.Fprintf(b, "%s: %s\n%s\n", what, s.LevelText(), cli.Wrap("  "+s.Says, 2, 2))
	for _, sign := range s.Signs {
		fmt.Fprintln(b, cli.Wrap("  "+Signed(sign), 4, 4))
	}
}

// Signed puts + before what speaks for a botnet, and - before what speaks against it.
func Signed(s finding.Sign) string {
	if s.For {
		return "+ " + s.Text
	}
	return "- " + s.Text
}

// Folded says in one line which groups are probably harmless: "9 groups with 3,057 hosts
// are probably harmless: file sharing".
func Folded(groups int, what string, hosts int, looks []finding.Looks) string {
	names := make([]string, len(looks))
	for i, l := range looks {
		names[i] = string(l)
	}
	subject := finding.Plural(groups, what)
	if hosts > 0 { // a case that fell apart has none
		subject += " with " + finding.Plural(hosts, "host")
	}
	verb := "are"
	if groups == 1 {
		verb = "is"
	}
	return fmt.Sprintf("%s %s probably harmless: %s", subject, verb, strings.Join(names, ", "))
}
