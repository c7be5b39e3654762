package notice

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/steady"
)

const wrongHour = 1000

func (d *desk) wantRemembered(want int) {
	d.t.Helper()
	if len(d.Customers) != want || len(d.Moved) != want {
		d.t.Errorf("hour %d: got %d customers and %d moved addresses, want %d of each", d.hour, len(d.Customers), len(d.Moved), want)
	}
}

func TestForgetsByADateThatHolds(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(1, "a:infected@0")
	d.Moved = map[string]time.Time{"b": at(0)}
	clear(d.view.Hosts)
	d.step(7, "a:quiet@0")

	d.UseDate(steady.Date{Now: at(wrongHour), Expiry: at(7)})
	d.step(wrongHour, "")
	d.wantRemembered(1)
	d.UseDate(steady.Date{Now: at(wrongHour + 1), Expiry: at(wrongHour + 1)})
	d.step(wrongHour+1, "")
	d.wantRemembered(0)
}

func TestEventsOfAWrongDateAreForgotten(t *testing.T) {
	d := newDesk(t)
	d.list("a", part(1, 0))
	d.step(wrongHour, "a:infected@0")
	d.Moved = map[string]time.Time{"b": at(wrongHour)}
	clear(d.view.Hosts)
	d.step(wrongHour+6, "a:quiet@0")
	d.Opened = []time.Time{at(wrongHour)}

	d.blind = true
	d.UseDate(steady.Date{Now: at(7), Expiry: at(7), WrongSince: at(0)})
	d.step(7, "")
	d.wantRemembered(1)
	d.step(107, "")
	d.wantRemembered(0)
	if len(d.Opened) > 0 {
		t.Errorf("%v still counts against the limit", d.Opened)
	}
}
