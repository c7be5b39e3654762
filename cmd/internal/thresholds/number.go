package thresholds

import (
	"fmt"
	"math"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
)

// number is the value of a constant. Its methods write it in a unit, without rounding it to that unit.
type number float64

// String writes a count or a weight: 10,000.
func (n number) String() string {
	if n.isMultipleOf(1) {
		return finding.English.Sprintf("%d", int64(n))
	}
	return n.plain()
}

// plain writes a port or a sampling rate: 1024.
func (n number) plain() string { return fmt.Sprintf("%.10g", float64(n)) }

func (n number) isMultipleOf(unit number) bool { return math.Mod(float64(n), float64(unit)) == 0 }

// bytes writes a size in the largest unit of which it is a whole number.
func (n number) bytes() string {
	switch {
	case n.isMultipleOf(1e6):
		return (n / 1e6).String() + " MB"
	case n.isMultipleOf(1e3):
		return (n / 1e3).String() + " kB"
	case n.isMultipleOf(1 << 10):
		return (n / (1 << 10)).String() + " KiB"
	}
	return n.String() + " bytes"
}

// percent writes a share from 0 to 1.
func (n number) percent() string { return (100 * n).String() + " %" }

// oneIn writes the share that one in n is.
func (n number) oneIn() string {
	if number(100).isMultipleOf(n) {
		return (100 / n).String() + " %"
	}
	return "1 in " + n.String()
}

// toOne writes the share that n against one are.
func (n number) toOne() string {
	if number(100).isMultipleOf(n + 1) {
		return (100 * n / (n + 1)).String() + " %"
	}
	return n.String() + " in " + (n + 1).String()
}

// duration writes a [time.Duration] in the largest unit of which it is a whole number.
func (n number) duration() string {
	units := []struct {
		name   string
		length time.Duration
	}{{"day", 24 * time.Hour}, {"hour", time.Hour}, {"minute", time.Minute}, {"second", time.Second}}
	for _, unit := range units {
		if n.isMultipleOf(number(unit.length)) {
			return finding.Plural(int(n/number(unit.length)), unit.name)
		}
	}
	return time.Duration(n).String()
}

// milliseconds writes a time that the source has in milliseconds.
func (n number) milliseconds() string { return (n * number(time.Millisecond)).duration() }
