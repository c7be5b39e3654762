package flowfile

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// DateOrder says which number of a date such as 01/02/2024 is the day.
type DateOrder uint8

// The orders. By default a file tells its order by its first date that fits one only.
const (
	DatesUnknown DateOrder = iota
	DayFirst
	MonthFirst
)

// ErrDates is in the error of a file whose dates can be read in two ways.
var ErrDates = errors.New("the order of day and month is ambiguous: pass --dates day-first or month-first")

// dates read the times of a file.
type dates struct {
	order    DateOrder
	excel    bool   // a small number counts days, as spreadsheets do
	halfDay  bool   // hours go to 12, without AM or PM
	guessed  reason // noHalf or noDate, if the last time needed a guess
	undated  int64  // the last time that had no date
	zone     zone
	anyLocal bool // a time has stated no zone
	// repeatMS is how much later the last time may also be, because clocks were changed; usually 0.
	repeatMS int64
}

// SetDates says which order the dates of the file have.
func (f *File) SetDates(o DateOrder) { f.dates.order = o }

// slashed are dates as people write them, the year last.
var slashed = regexp.MustCompile(`\b(\d{1,2})[/-](\d{1,2})[/-](?:\d{4}|\d{2})\b`)

// learn finds the order of the dates in the beginning of a file: by the first one with a
// number beyond 12.
func (d *dates) learn(begin []byte) {
	if d.order != DatesUnknown || !slashed.Match(begin[:min(len(begin), 1<<12)]) {
		return
	}
	for _, m := range slashed.FindAllSubmatch(begin, -1) {
		switch first, second := parseNumber(m[1]), parseNumber(m[2]); {
		case first > 12 && second <= 12:
			d.order = DayFirst
			return
		case second > 12 && first <= 12:
			d.order = MonthFirst
			return
		}
	}
}

// parse returns a time in Unix milliseconds: a number, or a date and a time of day, which
// are in the file's zone unless they state one. The error says that a date can be read in two ways.
func (d *dates) parse(b []byte) (ms int64, ok bool, err error) {
	d.repeatMS = 0
	whole := digits(b)
	if whole == 10 && (len(b) == whole || b[whole] == '.' && whole+1+digits(b[whole+1:]) == len(b)) {
		return 1000*int64(parseNumber(b)) + parseFraction(b[whole:]), true, nil // since 2001
	}
	if whole == len(b) && (whole == 13 || whole == 16 || whole == 19) { // milli-, micro- or nanoseconds
		return int64(parseNumber(b[:13])), true, nil
	}
	if len(b) < len("2006-01-02 15:04:05") || b[4]-'0' <= 9 || b[13] != ':' {
		return d.parseOther(string(bytes.TrimSpace(b)))
	}
	// What stands between the numbers differs: 2011/08/10 09:46:53.058760,
	// 2018-01-12 15:37:30, 2019-03-14T23:59:49.920582Z.
	n := func(from, to int) int { return int(parseNumber(b[from:to])) }
	year, month, day := n(0, 4), n(5, 7), n(8, 10)
	hour, minute, second := n(11, 13), n(14, 16), n(17, 19)
	if month < 1 || month > 12 || day < 1 || day > 31 || hour > 23 || minute > 59 || second > 60 {
		return 0, false, nil
	}
	ms = time.Date(year, time.Month(month), day, hour, minute, second, 0, time.UTC).UnixMilli()
	rest := b[19:]
	if len(rest) > 0 && (rest[0] == '.' || rest[0] == ',') {
		ms += parseFraction(rest)
		rest = rest[1+digits(rest[1:]):]
	}
	return d.instant(ms, string(rest)), true, nil
}

// parseOther reads numbers, and dates as spreadsheets write them.
func (d *dates) parseOther(s string) (ms int64, ok bool, err error) {
	if len(s) > 3 && (s[1] == ' ' || s[2] == ' ') { // 21 Sep 2026
		s = strings.Replace(s, " ", "-", 2)
	}
	date, clock, _ := strings.Cut(strings.Replace(s, "T", " ", 1), " ")
	if strings.Count(date, ":") == 2 && !strings.ContainsAny(date, "/-") {
		ms, ok = d.timeOfDay(s)
		return ms, ok, nil
	}
	parts := strings.FieldsFunc(date, func(c rune) bool { return c == '/' || c == '-' || c == '.' })
	if len(parts) != 3 || strings.HasPrefix(s, "-") {
		ms, ok = d.number(s)
		return ms, ok, nil
	}
	year, month, day, err := d.date(parts, strings.Contains(date, "."))
	if err != nil {
		return 0, false, fmt.Errorf("date %q: %w", s, err)
	}
	clock, stated := cutZone(strings.TrimSpace(clock))
	sinceMidnight, ok := d.clock(clock)
	if !ok || month < 1 || month > 12 || day < 1 || day > 31 {
		return 0, false, nil
	}
	ms = time.Date(year, time.Month(month), day, 0, 0, 0, 0, time.UTC).UnixMilli() + sinceMidnight
	return d.instant(ms, stated), true, nil
}

// someDay is the day of the first time without a date: 2000-01-01.
const someDay, dayMS = 946_684_800_000, 86_400_000

// timeOfDay returns a time without a date, as ra prints them, on the day that brings it
// nearest to the one before. So a file may go on past midnight.
func (d *dates) timeOfDay(s string) (ms int64, ok bool) {
	if ms, ok = d.clock(s); !ok {
		return 0, false
	}
	if ms += someDay; d.undated != 0 {
		ms += dayMS * int64(math.Round(float64(d.undated-ms)/dayMS))
	}
	d.undated, d.guessed = ms, noDate
	return ms, true
}

// date returns the numbers of a date. With dots between them the day is first.
func (d *dates) date(parts []string, dots bool) (year, month, day int, err error) {
	n := [3]int{}
	for i, p := range parts {
		n[i], _ = strconv.Atoi(p) // 0 is no date
		if at := strings.Index("janfebmaraprmayjunjulaugsepoctnovdec", strings.ToLower(p[:min(len(p), 3)])); len(p) >= 3 && n[i] == 0 && at >= 0 && i == 1 {
			return century(parts[2]), at/3 + 1, n[0], nil // 15-Dec-25
		}
	}
	switch {
	case len(parts[0]) == 4:
		return n[0], n[1], n[2], nil
	case dots || n[0] > 12 || n[0] == n[1] || n[1] <= 12 && d.order == DayFirst:
		return century(parts[2]), n[1], n[0], nil
	case n[1] > 12 || d.order == MonthFirst:
		return century(parts[2]), n[0], n[1], nil
	}
	return 0, 0, 0, ErrDates
}

// century returns a year, which people shorten.
func century(s string) int {
	year, _ := strconv.Atoi(s)
	if len(s) == 2 {
		year += 2000
	}
	return year
}

// clock returns a time of day in milliseconds: 12:00, 12:00:33.5, 3:30 PM.
func (d *dates) clock(s string) (ms int64, ok bool) {
	if s == "" {
		return 0, true
	}
	s, half, _ := strings.Cut(s, " ")
	half = strings.ToUpper(strings.ReplaceAll(half, ".", ""))
	parts := strings.Split(s, ":")
	if len(parts) < 2 || len(parts) > 3 {
		return 0, false
	}
	hour, err := strconv.Atoi(parts[0])
	minute, err2 := strconv.Atoi(parts[1])
	if err != nil || err2 != nil || hour < 0 || hour > 23 || minute < 0 || minute > 59 {
		return 0, false
	}
	switch {
	case half == "PM" && hour < 12:
		hour += 12
	case d.halfDay && half == "" && hour < 8: // CIC-IDS2017 was recorded from 8 to 17 o'clock
		hour, d.guessed = hour+12, noHalf
	case half == "AM" && hour == 12:
		hour = 0
	}
	ms = int64(60*hour+minute) * 60_000
	if len(parts) == 3 {
		ms += parseDuration([]byte(parts[2]))
	}
	return ms, true
}

// number returns the time that a number is: Unix seconds, or parts of them if there are so
// many; in what a spreadsheet saved, days since 1899.
func (d *dates) number(s string) (ms int64, ok bool) {
	x, err := strconv.ParseFloat(strings.Replace(s, ",", ".", 1), 64)
	switch {
	case err != nil || !(x >= 0 && x < 1e20):
		return 0, false
	case d.excel && x > 30_000 && x < 80_000: // 1982 to 2119
		return d.instant(int64((x-25569)*dayMS), ""), true
	case x >= 1e17:
		return int64(x / 1e6), true
	case x >= 1e14:
		return int64(x / 1e3), true
	case x >= 1e11:
		return int64(x), true
	}
	return parseDuration([]byte(s)), true
}
