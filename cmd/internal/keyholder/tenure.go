package keyholder

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
)

// parseAt reads the value of --at. It refuses a time without a zone: a wrong guess names another subscriber.
func parseAt(text string, now time.Time) (time.Time, error) {
	if text == "" {
		return now, nil
	}
	if ago, err := time.ParseDuration(text); err == nil && ago >= 0 {
		return now.Add(-ago), nil
	}
	plain := strings.Replace(strings.TrimSpace(text), " ", "T", 1)
	plain = strings.NewReplacer(" UTC", "Z", " ", "").Replace(plain)
	for _, clock := range []string{"15:04:05", "15:04"} {
		for _, zone := range []string{"Z07:00", "Z0700", "Z07"} {
			t, err := time.Parse(time.DateOnly+"T"+clock+zone, plain)
			if err != nil {
				continue
			}
			if t.After(now.Add(time.Minute)) { // the reporter's clock may be a little ahead
				return t, fmt.Errorf("--at %q: want a time in the past", text)
			}
			return t, nil
		}
	}
	return time.Time{}, fmt.Errorf("--at %q: want a time with its zone, such as 2026-12-22T03:00:00Z or '2026-12-22 04:00 +01:00', or how long ago, such as 36h", text)
}

// withPort returns the search for a port of an address, or the search itself for port 0.
func withPort(search string, port uint16) (string, error) {
	if port == 0 {
		return search, nil
	}
	a, err := netip.ParseAddr(search)
	if err != nil {
		return "", fmt.Errorf("--port with %q: want one address without a port", search)
	}
	return netip.AddrPortFrom(a, port).String(), nil
}

func exactly(t time.Time) string { return t.UTC().Format(time.DateTime + " UTC") }

// sayTenure says "confirmed: session 81a0002f, from 2026-12-21 03:00:07 UTC until 2026-12-22 03:00:05 UTC".
func sayTenure(t *holder.Tenure) string {
	text := string(t.Attribution) + ": "
	if t.Session != "" {
		text += "session " + t.Session + ", "
	}
	if !t.From.IsZero() {
		text += "from " + exactly(t.From) + " "
	}
	switch {
	case t.Until.IsZero():
		text += "with no end so far"
	case t.LastRecord.IsZero():
		text += "until " + exactly(t.Until)
	default:
		text += "until " + exactly(t.Until) + " at the latest"
	}
	if !t.LastRecord.IsZero() {
		text += ", last record " + exactly(t.LastRecord)
	}
	return text
}
