package api

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/detector/score"
)

// someScanners returns n infected customers. Number i has the count i, was seen last i × 25 minutes
// ago, in a circle of a day, and first 10 × i hours before that. Every second one scans TCP 2323.
func someScanners(n int) customers {
	c, now := newCustomers(new(score.Lists), cases.New(288)), time.Unix(1_800_000_000, 0)
	var records []roster.Record
	for i := range n {
		last := now.Add(-time.Duration(i*25%1440) * time.Minute)
		text := fmt.Sprintf("tried 8,048 addresses on TCP %d that did not answer", []int{23, 2323}[i%2])
		e := score.Entry{Score: 99 - 49*i/n, Parts: []score.Part{{Kind: "scan", Text: text, Weight: 85, Time: last, Count: uint64(i), Case: uint32(1 + i%2)}}}
		binary.BigEndian.PutUint32(e.Host.Pseudonym[:], uint32(i)*2654435761)
		c.lists.Infected = append(c.lists.Infected, e)
		records = append(records, roster.Record{Pseudonym: e.Host.Pseudonym, First: roster.At(last.Add(-time.Duration(i%50) * 10 * time.Hour)), Last: roster.At(last)})
	}
	c.known.Roster = c.known.Roster.Step(roster.At(now), 24*time.Hour, records)
	return c
}

func selected(t testing.TB, query string) selection {
	s, err := readSelection(httptest.NewRequest("GET", "/?"+query, nil))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestSelection(t *testing.T) {
	c := someScanners(5)
	f := func(query string, want ...uint64) {
		t.Helper()
		var got []uint64
		for _, h := range c.page(selected(t, query)).Hosts {
			got = append(got, h.Findings[0].Count)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", query, got, want)
		}
	}
	name := c.lists.Infected[3].Pseudonym()
	f("", 0, 1, 2, 3, 4)
	f("sort=-score&offset=1&top=2", 3, 2)
	f("sort=first_seen&state=idle", 3, 4)
	f("sort=-last_seen&state=active", 2, 1, 0)
	f("new=true&case=1", 0, 2)
	f("search=23", 0, 2, 4)
	f("search=SCAN+addr+8,048+2323", 1, 3)
	f("search="+name, 3)
	f("search="+name[5:11], 3)
	f("kind=spam")
	f("state=quiet")
	f("watch=true")
	f("offset=9")
}

// A page that is written host by host has the bytes of one that is encoded whole.
func TestPageInPieces(t *testing.T) {
	for _, n := range []int{0, 1, 1000} {
		page := someScanners(n).page(selected(t, "top=1000"))
		var got, want bytes.Buffer
		if err := errors.Join(page.write(&got), json.NewEncoder(&want).Encode(page)); err != nil {
			t.Fatal(err)
		}
		if got.String() != want.String() {
			t.Errorf("%d hosts: got %.300s, want %.300s", n, &got, &want)
		}
	}
}

// No query makes a page fail, or longer than the list.
func FuzzSelection(f *testing.F) {
	f.Add("search=tcp+23&sort=-first_seen&state=idle&new=1&case=2&offset=1&top=3")
	c := someScanners(5)
	f.Fuzz(func(t *testing.T, query string) {
		r := httptest.NewRequest("GET", "/", nil)
		r.URL.RawQuery = query
		if s, err := readSelection(r); err == nil {
			if p := c.page(s); len(p.Hosts) > p.Total || p.Total > 5 {
				t.Errorf("%q: got %d hosts of %d", query, len(p.Hosts), p.Total)
			}
		}
	})
}

// BenchmarkCustomers renders one page of a list of 50,000, without the cache of answers.
func BenchmarkCustomers(b *testing.B) {
	c := someScanners(50_000)
	for _, query := range []string{"offset=49950", "sort=last_seen", "search=tcp+2323"} {
		b.Run(query, func(b *testing.B) {
			s := selected(b, query+"&top=50")
			for b.Loop() {
				_ = writeJSON(httptest.NewRecorder(), c.page(s))
			}
		})
	}
	b.Run("overview", func(b *testing.B) {
		for b.Loop() {
			_ = writeJSON(httptest.NewRecorder(), c.overview(epoch.Summary{}))
		}
	})
}
