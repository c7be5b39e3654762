package demo

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
)

// Each step of this file asks the appliance, and either prints its part of the story or fails.

// say prints a line of the story with its time. The text may have 60 characters.
func (d *Demo) say(topic, format string, args ...any) { d.sayAt(time.Now(), topic, format, args...) }

// sayAt is say for an event whose time the console shows.
func (d *Demo) sayAt(at time.Time, topic, format string, args ...any) {
	fmt.Fprintf(d.out, "%s  %-8s %s\n", at.Local().Format("Mon 15:04"), topic, fmt.Sprintf(format, args...))
}

// add continues what say has printed.
func (d *Demo) add(format string, args ...any) {
	fmt.Fprintf(d.out, "%20s%s\n", "", fmt.Sprintf(format, args...))
}

func (d *Demo) tellNetwork([]string) error {
	fmt.Fprintf(d.out, "Three days at a made-up ISP with %d lines, on a real appliance:\n", d.stage.Truth().Lines)
	return nil
}

// tellReports takes a line that a report names.
func (d *Demo) tellReports(words []string) error {
	c, err := d.caseOf("listed", words[0])
	if err != nil {
		return err
	}
	d.say("reports", "Abuse reports name addresses; accounting finds %d lines.", c.Hosts)
	return nil
}

// tellScan takes a line that scans.
func (d *Demo) tellScan(words []string) error {
	c, err := d.caseOf("scan", words[0])
	if err != nil {
		return err
	}
	d.say("scan", "%d lines scan %s, among them %s.", c.Hosts, c.Key, words[0])
	return nil
}

// tellServer takes the address of a C2 server that waits for its verdict.
func (d *Demo) tellServer(words []string) error {
	s, err := d.serverAt(words[0])
	if err != nil {
		return err
	}
	if !s.Proposed {
		return fmt.Errorf("case %d does not propose %s", s.of.Number, s)
	}
	d.say("server", "%s is in no feed,", s)
	d.add("but %d of its %d clients are known bots: case %d.", s.KnownBots, s.Clients, s.of.Number)
	return nil
}

// tellVerdict takes the addresses of a confirmed server, and of one that was left out.
func (d *Demo) tellVerdict(words []string) error {
	s, err := d.serverAt(words[0])
	if err != nil {
		return err
	}
	benign, err := d.serverIn(s.of, words[1])
	if err != nil {
		return err
	}
	if s.ListedBy != s.of.Number || benign.ListedBy != 0 {
		return fmt.Errorf("case %d: want %s confirmed, and %s left out", s.of.Number, s, benign)
	}
	d.sayAt(s.of.Verdict.Time, "verdict", "The desk confirms %s; %s is left out.", s.of.Family, benign.host.Owner)
	return nil
}

// tellTickets takes the address of a confirmed server.
func (d *Demo) tellTickets(words []string) error {
	s, err := d.serverAt(words[0])
	if err != nil {
		return err
	}
	tickets, err := get[api.Tickets](d, "tickets?case=%d&top=0", s.of.Number)
	if err != nil {
		return err
	}
	notified := tickets.Counts[api.TicketNotified]
	if notified != s.Clients {
		return fmt.Errorf("case %d: %d of %d clients were notified", s.of.Number, notified, s.Clients)
	}
	d.say("tickets", "All %d clients have a notice, also the hidden bots.", notified)
	return nil
}

// tellGarden takes a line that is walled.
func (d *Demo) tellGarden(words []string) error {
	t, err := d.ticketInGarden(words[0], api.GardenWalled)
	if err != nil {
		return err
	}
	d.sayAt(t.Garden.Since, "garden", "%s goes on, and is walled %.0f h after its notice.", words[0], t.Garden.Since.Sub(t.FirstNotice).Hours())
	return nil
}

// tellClaim takes a walled line that has just called.
func (d *Demo) tellClaim(words []string) error {
	t, err := d.ticketInGarden(words[0], api.GardenProbation)
	if err != nil {
		return err
	}
	d.sayAt(t.Cleaned, "claim", "%s reports a cleanup, and is let out on probation.", words[0])
	return nil
}

// tellReturn takes a line whose claim was false.
func (d *Demo) tellReturn(words []string) error {
	t, err := d.ticketInGarden(words[0], api.GardenWalled)
	if err != nil {
		return err
	}
	isReturn := func(e api.TicketEvent) bool { return e.Type == string(notice.Returned) }
	if !slices.ContainsFunc(t.History, isReturn) {
		return fmt.Errorf("the ticket of %s has not returned", words[0])
	}
	d.sayAt(t.Garden.Since, "return", "The claim was false: the bot is back, and the line walled.")
	return nil
}

// tellVerified takes a line whose claim was true.
func (d *Demo) tellVerified(words []string) error {
	t, err := d.ticketOf(words[0])
	if err != nil {
		return err
	}
	if !t.Verified {
		return fmt.Errorf("the cleanup of %s is not verified: %s", words[0], t.Says)
	}
	d.say("cleanup", "%s cleaned up %.0f h ago, and its flows verify that.", words[0], time.Since(t.Cleaned).Hours())
	return nil
}

// tellMove takes the new address of a confirmed server.
func (d *Demo) tellMove(words []string) error {
	s, err := d.serverAt(words[0])
	if err != nil {
		return err
	}
	if !s.Successor {
		return fmt.Errorf("%s has inherited no verdict", s)
	}
	d.sayAt(s.ListedSince, "move", "%s has moved to %s.", s.of.Family, s)
	d.add("The verdict follows its %d bots, with no new decision.", s.Clients)
	return nil
}

// tellWork takes the address of the server that is left to the visitor.
func (d *Demo) tellWork(words []string) error {
	s, err := d.serverAt(words[0])
	if err != nil {
		return err
	}
	if s.of.State != cases.Open {
		return fmt.Errorf("case %d is %s, want it open", s.of.Number, s.of.State)
	}
	tickets, err := get[api.Tickets](d, "tickets?top=0")
	if err != nil {
		return err
	}
	d.say("for you", "Is %s a C2 server too?", s)
	d.add("%d hidden bots wait for that verdict, %d notices for review.", s.Clients-s.KnownBots, tickets.Counts[api.TicketReview])
	return nil
}

func (d *Demo) tellTruth([]string) error {
	t := d.stage.Truth()
	fmt.Fprintf(d.out, "\nCompared with the truth: %d of %d infected lines were notified so far.\n", t.BotsNotified, t.Bots)
	fmt.Fprintf(d.out, "Of %d innocent lines, %d were notified and %d walled.\n", t.Lines-t.Bots, t.InnocentsNotified, t.InnocentsWalled)
	if t.InnocentsNotified+t.InnocentsWalled > 0 {
		return errors.New("an innocent line was accused")
	}
	return nil
}
