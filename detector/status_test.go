package detector

import "testing"

// The log is asked for its newest message only every few seconds. In between, the lag shrinks with each
// message that the detector takes.
func TestLagShrinksBetweenMeasurements(t *testing.T) {
	l := scenario(6)
	d := boot(t, l, t.TempDir(), testConfig())
	settled(t, d)
	stop(t, d)
	newest := d.state.Log.At

	d.state.Log.At = 1
	d.measureLag(t.Context())
	for _, at := range []uint64{1, newest - 1, newest, newest + 1} {
		d.state.Log.At = at
		d.refresh()
		if got, want := d.Status().Lag, newest-min(at, newest); got != want {
			t.Errorf("at message %d of %d: got a lag of %d, want %d", at, newest, got, want)
		}
	}
}
