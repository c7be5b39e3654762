package roster

import (
	"fmt"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// news tells of a customer with evidence at two hours. 0 means none.
func news(customer byte, family string, found, reported Time) News {
	at := func(hour Time) Span { return Span{hour * 3600, hour * 3600} }
	return News{Mark: Mark{Pseudonym: flow.Pseudonym{customer}, Family: family, Found: at(found), Reported: at(reported)}}
}

func wantTallies(t *testing.T, b Board, hour Time, want ...string) {
	t.Helper()
	var got []string
	for _, x := range b.Tallies(hour * 3600) {
		got = append(got, fmt.Sprint(x.Days, " ", x.Family, " ", x.ReportedOnly, x.FoundOnly, x.Both, " ", x.SayHoursEarlier()))
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("hour %d: got %q, want %q", hour, got, want)
	}
}

func TestScoreboard(t *testing.T) {
	b := Board{}.Step(10*3600, []News{news(1, "", 10, 0), news(2, "guess", 10, 0), news(3, "", 10, 0), news(4, "", 10, 0)})
	b = b.Step(40*3600, []News{news(1, "mirai", 40, 12), news(2, "mirai", 0, 30), news(3, "qsnatch", 0, 9), news(5, "mirai", 0, 20)})
	week := []string{"7 all 1 1 3 2.0", "7 mirai 1 0 2 11.0", "7 qsnatch 0 0 1 -1.0", "7 unknown 0 1 0 -"}
	month := []string{"30 all 1 1 3 2.0", "30 mirai 1 0 2 11.0", "30 qsnatch 0 0 1 -1.0", "30 unknown 0 1 0 -"}
	wantTallies(t, b, 40, append(week, month...)...)
	wantTallies(t, b, 7*24+35, append([]string{"7 all 0 1 0 -", "7 mirai 0 1 0 -"}, month...)...)
	if b = b.Step((30*24+41)*3600, nil); b != nil {
		t.Errorf("after 30 days got %+v", b)
	}
}

func TestScoreboardHasFewFamilies(t *testing.T) {
	all := []News{news(0, AllFamilies, 0, 1)}
	for i := range byte(100) {
		all = append(all, news(i+1, fmt.Sprint("family", i), 0, 1))
	}
	rows := Board{}.Step(3600, all).Tallies(3600)
	if len(rows) != 2*(maxFamilies+1) || rows[0].ReportedOnly != 101 || rows[1].Family != OtherFamilies || rows[1].ReportedOnly != 82 {
		t.Errorf("got %+v", rows)
	}
}

// After a key rotation, or once an address has its subscriber, two marks are one customer.
func TestScoreboardFollowsNames(t *testing.T) {
	r := Roster{Board: Board{}.Step(20*3600, []News{news(1, "", 10, 0), news(2, "mirai", 0, 15)})}
	renamed := r.Rename(func(c Record) Record {
		c.Pseudonym = flow.Pseudonym{2}
		return c
	})
	wantTallies(t, renamed.Board, 20, "7 all 0 0 1 5.0", "7 mirai 0 0 1 5.0", "30 all 0 0 1 5.0", "30 mirai 0 0 1 5.0")
	if len(r.Board) != 2 || r.Board[0].Pseudonym[0] != 1 {
		t.Errorf("the former roster has changed: %+v", r.Board)
	}
}

func TestPrefixesClearOutsideHostsOnce(t *testing.T) {
	found := Board{{Found: Span{1, 2}}}
	early := Roster{}.Knowing(false)
	early.Board = found
	later := early.Knowing(false).Knowing(true)
	if len(later.Board) > 0 {
		t.Errorf("got %v, want no host from before the prefixes", later.Board)
	}
	later.Board = found
	if got := later.Knowing(false).Knowing(true).Board; len(got) != 1 {
		t.Errorf("after an outage: got %v, want the customer", got)
	}
}
