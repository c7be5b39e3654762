package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/signs"
)

// say writes how sure it is that a group is a botnet: first the sentence, then the signs.
func say(b *strings.Builder, what string, s signs.Summary) {
	if breakdown := s.Breakdown(); breakdown != "" {
		what += " (" + breakdown + ")"
	}
	sayLevel(b, what, s)
}

// sayLevel is say without the numbers of customers and outside hosts.
func sayLevel(b *strings.Builder, what string, s signs.Summary) {
	fmt.Fprintf(b, "%s: %s\n%s\n", what, s.Level, cli.Wrap("  "+s.Says, 2, 2))
	for _, sign := range s.Signs {
		fmt.Fprintln(b, cli.Wrap("  "+signed(sign), 4, 4))
	}
}

// signed puts + before what speaks for a botnet, and - before what speaks against it.
func signed(s signs.Sign) string {
	if s.For {
		return "+ " + s.Text
	}
	return "- " + s.Text
}

// folded says in one line which groups are probably harmless: "9 groups with 3,057 hosts
// are probably harmless: file sharing".
func folded(groups int, what string, hosts int, looks []signs.Looks) string {
	if groups != 1 {
		what += "s"
	}
	names := make([]string, len(looks))
	for i, l := range looks {
		names[i] = string(l)
	}
	return signs.English.Sprintf("%d %s with %d hosts %s probably harmless: %s",
		groups, what, hosts, map[bool]string{true: "is", false: "are"}[groups == 1], strings.Join(names, ", "))
}

// ranges writes ascending numbers as people do: 3-11 14.
func ranges(numbers []uint32) string {
	var texts []string
	for len(numbers) > 0 {
		n := 1
		for n < len(numbers) && numbers[n] == numbers[0]+uint32(n) {
			n++
		}
		text := strconv.Itoa(int(numbers[0]))
		if n > 1 {
			text += "-" + strconv.Itoa(int(numbers[n-1]))
		}
		texts, numbers = append(texts, text), numbers[n:]
	}
	return strings.Join(texts, " ")
}

// mostJudged bounds how many cases one command judges, as many as there can be.
const mostJudged = 1 << 12

// parseRanges reads what ranges writes.
func parseRanges(texts []string) (numbers []uint32, err error) {
	for _, text := range texts {
		first, last, isRange := strings.Cut(text, "-")
		if !isRange {
			last = first
		}
		from, err := strconv.ParseUint(first, 10, 32)
		to, err2 := strconv.ParseUint(last, 10, 32)
		if err != nil || err2 != nil || from == 0 || to < from || to-from >= mostJudged {
			return nil, fmt.Errorf("case %q: want a number, or a range as 3-11", text)
		}
		for n := from; n <= to; n++ {
			numbers = append(numbers, uint32(n))
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers), nil
}
