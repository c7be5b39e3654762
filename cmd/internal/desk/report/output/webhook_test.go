package output

import (
	"net/http"
	"testing"
	"time"
)

// RFC 9110 §10.2.3.
func TestRetryAfter(t *testing.T) {
	now := time.Date(2026, 12, 17, 10, 0, 0, 0, time.UTC)
	f := func(value, date string, want time.Duration) {
		t.Helper()
		got := retryAfter(http.Header{"Retry-After": {value}, "Date": {date}}, now)
		if got != want {
			t.Errorf("Retry-After %q, Date %q: got %v, want %v", value, date, got, want)
		}
	}
	f("120", "", 2*time.Minute)
	f("86400", "", time.Hour)
	f("99999999999999999999999", "", time.Hour)
	f("Thu, 17 Dec 2026 10:05:00 GMT", "", 5*time.Minute)
	f("Thu, 17 Dec 2026 10:05:00 GMT", "Thu, 17 Dec 2026 10:04:30 GMT", 30*time.Second)
	f("Thu, 17 Dec 2026 09:00:00 GMT", "", 0)
	f("Fri, 31 Dec 9999 23:59:59 GMT", "", time.Hour)
	for _, value := range []string{"", "-5", "1.5", "soon"} {
		f(value, "", 0)
	}
}
