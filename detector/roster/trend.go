package roster

import "cmp"

// Point is the length of the infected list from a time on.
type Point struct {
	Time     Time
	Infected int
}

// extend returns a trend with one more point. Of the older ones it keeps one a minute for an hour,
// one in five minutes for a day, and then one an hour: some 480 in all.
func extend(trend []Point, d date, infected int) (kept []Point) {
	for _, p := range trend {
		age, step := cmp.Or(d.expiry.since(p.Time), d.latest.since(p.Time)), Time(60)
		switch {
		case age == 0 || age > keep:
			continue
		case age > day:
			step = 60 * 60
		case age > 60*60:
			step = 5 * 60
		}
		if n := len(kept); n == 0 || kept[n-1].Time/step != p.Time/step || age < step {
			kept = append(kept, p)
		}
	}
	if n := len(kept); n > 0 && kept[n-1].Time >= d.now { // the clock is behind
		return kept
	}
	return append(kept, Point{d.now, infected})
}
