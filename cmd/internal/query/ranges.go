package query

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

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

// ParseRanges reads what ranges writes.
func ParseRanges(texts []string) (numbers []uint32, err error) {
	for _, text := range texts {
		first, last, isRange := strings.Cut(text, "-")
		if !isRange {
			last = first
		}
		from, err := strconv.ParseUint(first, 10, 32)
		to, err2 := strconv.ParseUint(last, 10, 32)
		if err != nil || err2 != nil || from == 0 || to < from || to-from >= mostJudged {
			return nil, fmt.Errorf("case %q: want a number, or a range such as 3-11", text)
		}
		for n := from; n <= to; n++ {
			numbers = append(numbers, uint32(n))
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers), nil
}
