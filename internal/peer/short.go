package peer

import "testing"

// Slow leaves a test out of make test, which passes -short. Unlike a skip by testing.Short,
// it keeps the test under the race detector: it is for tests with goroutines that race or fail.
func Slow(t testing.TB, why string) {
	t.Helper()
	if testing.Short() && !raceDetector {
		t.Skip(why + "; make test-all runs this")
	}
}

// Size returns full, or short under -short. Only make test-all and test-long take the full size: make test
// must be quick, and the race detector finds no more in a large input.
func Size[T any](full, short T) T {
	if testing.Short() {
		return short
	}
	return full
}
