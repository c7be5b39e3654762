package main

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// judge sets a verdict, and checks what the command says.
func (x *notifyingISP) judge(number uint32, want string, verdict ...string) {
	x.t.Helper()
	args := append([]string{"judge", "--config", x.config, fmt.Sprint(number)}, verdict...)
	if status, said := invoke(x.t, args...); status != 0 || !strings.Contains(said, want) {
		x.t.Fatalf("%q: got %q, want %q", args, said, want)
	}
}

// All spam is one case. A mail server that joins it after the verdict was never reviewed.
func TestLaterMembersWaitForReview(t *testing.T) {
	x := startNotifyingISP(t, outsider(45, 1))
	mail := func(host netip.Addr) {
		x.play(func(s *situations) {
			for i := range 600 {
				s.sometime(host, outsider(24, i), 25, [...]exchange{delivery, request, unanswered}[i%3])
			}
		})
	}
	bot, newsletter, unseen := subscriber.Address(0), subscriber.Address(1), subscriber.Address(2)
	mail(bot)
	number := x.awaitTickets(api.TicketReview, 1)[0].Findings[0].Case
	var before api.CaseDetails
	path := fmt.Sprint("/api/v1/cases/", number)
	x.getJSON(path, &before)
	x.judge(number, "the verdict covers 1 member\n", "botnet")
	x.want(bot, "infected")

	mail(newsletter)
	x.awaitTickets(api.TicketReview, 1)
	x.want(newsletter)
	var after api.CaseDetails
	if !x.post(path+"/verdict", map[string]any{"is": "botnet", "seen_at": before.Seen}) {
		t.Fatal("the verdict was refused")
	}
	x.getJSON(path, &after)
	if after.ReviewedMembers != 1 || after.UnreviewedMembers != 1 {
		t.Errorf("a verdict from an old page covers %d members and not %d, want 1 and 1", after.ReviewedMembers, after.UnreviewedMembers)
	}

	x.judge(number, "the verdict covers 2 members and all future ones", "botnet", "--future-members")
	x.want(newsletter, "infected")
	mail(unseen)
	x.want(unseen, "infected")
}

// Twenty listed servers are more than the dozen cases of findings. Each has its own, and its own verdict.
func TestServersShareNoVerdict(t *testing.T) {
	var servers []netip.Addr
	for i := range 40 {
		servers = append(servers, outsider(45, i+1))
	}
	x := startISPWith(t, feedFile(t, servers...), "[scan, c2]", "[scan]")
	connect := func(first, end int) {
		x.play(func(s *situations) {
			for i := first; i < end; i++ {
				s.sometime(subscriber.Address(i), servers[i], 8080, request)
			}
		})
	}
	connect(0, 20)
	judged := map[uint32]bool{}
	for i, ticket := range x.awaitTickets(api.TicketReview, 20) {
		number := ticket.Findings[0].Case
		judged[number] = true
		if i%2 == 0 {
			x.judge(number, "the verdict covers 1 member\n", "botnet")
		} else {
			x.judge(number, "harmless", "harmless", "--reason", "mistake")
		}
	}
	x.awaitTickets(api.TicketNotified, 10)

	connect(20, 40)
	for _, ticket := range x.awaitTickets(api.TicketReview, 20) {
		if f := ticket.Findings[0]; judged[f.Case] || f.Confirmed {
			t.Errorf("got %+v for a later server, want a case without a verdict", f)
		}
	}
	if len(judged) != 20 {
		t.Errorf("20 servers made %d cases", len(judged))
	}
}
