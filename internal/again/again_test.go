package again

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

func TestUntil(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		var at []time.Duration
		err := Until(t.Context(), time.Second, 4*time.Second, func() bool {
			at = append(at, time.Since(begin))
			return len(at) == 5
		})
		want := []time.Duration{0, time.Second, 3 * time.Second, 7 * time.Second, 11 * time.Second}
		if err != nil || !slices.Equal(at, want) {
			t.Errorf("got attempts at %v, error %v; want %v", at, err, want)
		}

		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		begin = time.Now()
		err = Until(ctx, time.Hour, time.Hour, func() bool { return false })
		if !errors.Is(err, context.DeadlineExceeded) || time.Since(begin) != 10*time.Second {
			t.Errorf("got %v after %v, want the context's end after 10s", err, time.Since(begin))
		}
	})
}

func TestSeldom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := func(s *Seldom, want ...int) {
			t.Helper()
			var due []int
			for second := range 25 {
				if s.Due() {
					due = append(due, second)
				}
				time.Sleep(time.Second)
			}
			if !slices.Equal(due, want) {
				t.Errorf("got due at seconds %v, want %v", due, want)
			}
		}
		f(Every(10*time.Second), 0, 10, 20)
		f(After(3*time.Second, 10*time.Second), 3, 13, 23)
	})
}

func TestNews(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		news := News{}
		f := func(message string, want bool) {
			t.Helper()
			if got := news.Due(message); got != want {
				t.Errorf("%q: got due %v, want %v", message, got, want)
			}
		}
		f("a", true)
		f("b", true)
		f("a", false)
		time.Sleep(newAgain - time.Second)
		f("a", false)
		time.Sleep(time.Second)
		f("a", true)
		for i := range 2 * maxNews {
			f(strconv.Itoa(i), true)
		}
		if len(news) > maxNews {
			t.Errorf("%d messages are remembered, want at most %d", len(news), maxNews)
		}
	})
}
