package kea

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// followed is a lease file that a test writes, and its follower.
type followed struct {
	*Follower
	t    *testing.T
	path string
	now  time.Time
}

func follow(t *testing.T) *followed {
	path := filepath.Join(t.TempDir(), "leases.csv")
	f := &followed{Follower: NewFollower(Config{Files: []string{path}}), t: t, path: path, now: at(0)}
	t.Cleanup(f.Close)
	return f
}

// leases returns a row for each host.
func leases(hosts ...int) (rows string) {
	for _, host := range hosts {
		rows += row4(host, host, 0, 600, assigned)
	}
	return rows
}

func (f *followed) append(text string) {
	f.t.Helper()
	file, err := os.OpenFile(f.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		f.t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.WriteString(text); err != nil {
		f.t.Fatal(err)
	}
}

func (f *followed) rename(suffix string) {
	f.t.Helper()
	if err := os.Rename(f.path, f.path+suffix); err != nil {
		f.t.Fatal(err)
	}
}

// poll polls a second later, and wants an error and the updates of some hosts.
func (f *followed) poll(wantErr error, want ...int) (updates []subscribers.Update) {
	f.t.Helper()
	f.now = f.now.Add(time.Second)
	var got []int
	err := f.Poll(f.now, func(u subscribers.Update) {
		updates = append(updates, u)
		got = append(got, int(u.Prefixes[0].Addr().As4()[3]))
	})
	if !errors.Is(err, wantErr) || !slices.Equal(got, want) {
		f.t.Fatalf("got hosts %v and error %v, want %v and %v", got, err, want, wantErr)
	}
	return updates
}

func TestFollowerBeginsWithTheCleanedFiles(t *testing.T) {
	f := follow(t)
	write(t, f.path+".2", new4+leases(1))
	write(t, f.path+".1", new4+leases(2))
	f.append(new4 + leases(3))
	f.poll(nil, 1, 2, 3)
	f.poll(nil)

	f.Close()
	write(t, f.path+".completed", new4+leases(4))
	f.poll(nil, 4, 3)

	f.Close()
	write(t, f.path+".completed", "something else\n")
	f.poll(nil, 3)
}

func TestFollowerWaitsForWholeLines(t *testing.T) {
	f := follow(t)
	for _, c := range []byte(new4 + strings.TrimSuffix(leases(1), "\n")) {
		f.append(string(c))
		f.poll(nil)
	}
	f.append("\n")
	f.poll(nil, 1)
}

func TestFollowerSurvivesTheCleanup(t *testing.T) {
	f := follow(t)
	f.append(new4 + leases(1))
	f.poll(nil, 1)

	f.append(leases(2))
	f.rename(".1")
	f.append(new4 + leases(3))
	f.poll(nil, 2, 3)

	// Two cleanups while the collector stands still: host 5 is in neither the old file nor the new.
	f.append(leases(4))
	f.rename(".2")
	write(t, f.path+".1", new4+leases(5))
	f.append(new4 + leases(6))
	f.now = f.now.Add(2 * time.Hour)
	f.poll(nil, 4, 3, 4, 5, 6)
}

func TestFollowerHeals(t *testing.T) {
	f := follow(t)
	f.poll(fs.ErrNotExist)
	f.append("something else\n")
	f.poll(errNoHeader)
	write(t, f.path, new4+leases(1, 2))
	f.poll(nil, 1, 2)

	write(t, f.path, new4+leases(3)) // shorter
	f.poll(nil, 3)

	f.append(leases(4))
	f.rename(".gone")
	f.poll(fs.ErrNotExist, 4)
	f.append(new4 + leases(5))
	f.poll(nil, 5)
}

func TestFollowerReadsTheOtherFiles(t *testing.T) {
	f := follow(t)
	f.Follower = NewFollower(Config{Files: []string{f.path + ".missing", f.path}})
	t.Cleanup(f.Close)
	f.append(new4 + leases(1))
	f.poll(fs.ErrNotExist, 1)
}

func TestFollowerSkipsBadRows(t *testing.T) {
	f := follow(t)
	f.append(new4 + "192.0.2.9\n" + leases(1) + "192.0.2.9,alice\n" + leases(2))
	f.poll(nil, 1, 2)
	rows, last := f.Skipped()
	if want := f.path + ": line 4: 2 columns, want 12"; rows != 2 || last.Error() != want {
		t.Errorf("got %d rows and %v, want 2 and %s", rows, last, want)
	}
}

func TestFollowerTimesReleases(t *testing.T) {
	f := follow(t)
	f.now = at(59_500)
	f.append(new4 + leases(1, 2) + row4(2, 2, 0, 0, released))
	if old := f.poll(nil, 1, 2, 2)[2]; !old.Time.Equal(at(0)) {
		t.Errorf("a release before the first poll: got %v, want %v", old.Time, at(0))
	}

	// The next poll is late, and the address has had its next holder for a while.
	f.append(row4(1, 1, 0, 0, released) + row4(1, 3, 60, 600, assigned))
	f.now = at(200_000)
	live := f.poll(nil, 1, 1)
	if !live[0].Time.Equal(at(60_000)) || !live[0].Reported.Equal(at(0)) || !live[1].Time.Equal(at(60_000)) {
		t.Errorf("got %+v, want a release at the first poll, and then the lease", live)
	}
}

// A file is silent when its pause is long for its rows, also after a cleanup has repeated them.
func TestSilentFile(t *testing.T) {
	f := func(rows, secondsApart int, pause time.Duration, want bool) {
		t.Helper()
		file, text := follow(t), new4
		for n := range rows {
			text += row4(n+1, n+1, int64(n*secondsApart), 600, assigned)
		}
		now := at(int64(1000 * rows * secondsApart)).Add(pause)
		for range 5 {
			write(t, file.path+".new", text)
			if err := errors.Join(os.Rename(file.path+".new", file.path), file.Poll(now, func(subscribers.Update) {})); err != nil {
				t.Fatal(err)
			}
		}
		if got := file.Silent(now); (len(got) > 0) != want {
			t.Errorf("%d rows %d s apart, then none for %v: got %q, want silence: %t", rows, secondsApart, pause, got, want)
		}
	}
	f(200, 10, 50*time.Minute, false)
	f(200, 10, 70*time.Minute, true)
	f(200, 600, 3*time.Hour, false)
	f(200, 600, 5*time.Hour, true)
	f(10, 10, 48*time.Hour, false)
}
