package abuse

import (
	"regexp"
	"time"
)

// An event of IDEA lasts from EventTime to CeaseTime. A detector that aggregates may know only the window in which
// it has observed the event, and its DetectTime is then when it looked.

// time returns when each of some suspects acted. isPeriod says that they also did at other times.
func (o ideaObject) time(suspects int) (at string, margin uint16, isPeriod bool) {
	began, ceased := first(o["eventtime"]), first(o["ceasetime"])
	start, end, hasWindow := o.window()
	if began != "" {
		start = instantOf(began)
	}
	if ceased != "" {
		end = instantOf(ceased)
	}
	hasBothEnds := began != "" && ceased != ""
	isAlone := suspects == 1 // of several, only one need have been there when the event began or ceased
	switch {
	case !hasWindow && !hasBothEnds:
		return first(began, ceased, o["detecttime"]), 0, false
	case isAlone && began != "":
		return began, 0, isLater(ceased, began)
	case isAlone && ceased != "":
		return ceased, 0, true
	}
	at, margin = timeWithin(start, end)
	return at, margin, false
}

// window returns the aggregation window of an event. A bound that is not known is the zero time.
func (o ideaObject) window() (start, end time.Time, hasWindow bool) {
	end = instantOf(first(o["winendtime"], o["detecttime"]))
	if stated := first(o["winstarttime"]); stated != "" {
		return instantOf(stated), end, true
	}
	if length := o.windowLength(); length > 0 {
		return end.Add(-length), end, true
	}
	return time.Time{}, end, first(o["winendtime"]) != ""
}

// ideaDuration has days, hours, minutes and seconds.
var ideaDuration = regexp.MustCompile(`^(?:(\d{1,4})[Dd])?(\d\d):(\d\d):(\d\d)`)

// windowLength returns the longest window of the event's detectors, 0 if they state none.
func (o ideaObject) windowLength() time.Duration {
	seconds := 0
	for _, node := range o.objects("node") {
		if m := ideaDuration.FindStringSubmatch(first(node["aggrwin"])); m != nil {
			seconds = max(seconds, number(m[1])*86400+number(m[2])*3600+number(m[3])*60+number(m[4]))
		}
	}
	return time.Duration(seconds) * time.Second
}
