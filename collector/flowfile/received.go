package flowfile

import (
	"bytes"
	"regexp"

	"github.com/flowhound/flowhound/internal/flow"
)

// span returns the fields that date a line, of which either may be nil. isReceipt says that from is the
// time of receipt, for lack of any other.
func (v *values) span() (from, to []byte, isReceipt bool) {
	from, to = v[begin], v[end]
	if isUnset(to) && !isUnset(v[eventTime]) {
		to = v[eventTime]
	}
	switch hasBegin, hasEnd := !isUnset(from), !isUnset(to); {
	case hasBegin && hasEnd:
		return from, to, false
	case hasBegin:
		return from, nil, false
	case hasEnd:
		return nil, to, false
	case !isUnset(v[received]):
		return v[received], nil, true
	case v[logged] != nil:
		return v[logged], nil, false
	case from != nil:
		return from, nil, false
	}
	return nil, to, false
}

// zeroTime is Unix time 0 in any time zone.
var zeroTime = regexp.MustCompile(`^(1970-01-01|1969-12-31).\d\d:(00|30|45):00[0.Z]*([+-][\d:]+)?$`)

// isUnset reports whether a time is missing, or what programs write for one that they lack.
func isUnset(b []byte) bool {
	switch {
	case len(b) == 0:
		return true
	case b[0] == '0', b[0] == '-':
		return len(bytes.Trim(b, "0-:. ")) == 0
	}
	return bytes.HasPrefix(b, []byte("19")) && zeroTime.Match(b)
}

// readReceipt notes when a collector received the flow of a line, which may also have been repeatMS later.
func (f *File) readReceipt(v *values, about *facts, repeatMS int64) {
	about.isByRouter = f.program != aws
	if isUnset(v[received]) || f.hasLocalReceiptOnly(v) {
		return
	}
	ms, ok, _ := f.dates.parse(v[received]) // the flow is of use without it
	if ok && ms >= earliest {
		about.receivedMS = ms
		about.isVague = repeatMS > 0 || f.dates.repeatMS > 0
	}
}

// oddTimes returns what is odd about the times of a record, unless [Repairs] will judge it.
func oddTimes(r *flow.Record, about *facts) (why reason, isOdd bool) {
	if about.receivedMS != 0 {
		return 0, false
	}
	if r.StartMS < earliest {
		return unsetClock, true
	}
	return backwards, r.EndMS < r.StartMS
}

// hasLocalReceiptOnly reports whether the time of receipt would be the first that needs the file's zone.
// The flows' own times are then surer than a comparison with it.
func (f *File) hasLocalReceiptOnly(v *values) bool {
	if f.dates.anyLocal {
		return false
	}
	d := dates{order: f.dates.order, excel: f.dates.excel}
	_, _, _ = d.parse(v[received])
	return d.anyLocal
}

// dateByReceipt lets a record without usable times end at its receipt, as the decoder lets it end at its export.
func dateByReceipt(r *flow.Record, receivedMS int64) {
	r.StartMS += receivedMS - r.EndMS
	r.EndMS = receivedMS
	r.Untimed = true
}
