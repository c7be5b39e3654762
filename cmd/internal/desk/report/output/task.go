package output

import (
	"cmp"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/finding"
)

// task is what an event asks of the desk.
type task struct {
	headline string // what has happened
	steps    []string
}

const (
	stepSend   = "Send the subscriber the text below."
	stepReopen = "Reopen this ticket if it is closed."
	stepClose  = "Close this ticket."
	stepRecord = "When the subscriber says that the cause is removed, press \"Record cleanup\" in the console (link below)."
	stepWait   = "Keep this ticket open. A later mail says when to close it."
)

// isNamed reports whether accounting proves the subscriber.
func (e *Event) isNamed() bool { return e.Attribution == string(holder.Confirmed) }

func (e *Event) task() task {
	switch e.Type {
	case notice.Quiet:
		return e.closing()
	case notice.Retracted:
		return e.retraction()
	}
	t := task{headline: e.news()}
	if e.Type.Opens() && e.isFollowUp() {
		t.steps = append(t.steps, stepReopen)
	}
	if !e.isNamed() {
		t.steps = append(t.steps, e.identification())
	}
	t.steps = append(t.steps, e.notification())
	if e.Warning > 0 && e.isNamed() {
		t.steps = append(t.steps, e.gardenStep())
	}
	t.steps = append(t.steps, stepRecord, stepWait)
	return t
}

// gardenStep does not say where the line stands, which changes without a mail.
func (e *Event) gardenStep() string {
	warning := e.Warning.String()
	if e.Warning%time.Hour == 0 {
		warning = finding.Plural(int(e.Warning/time.Hour), "hour")
	}
	return "Warn the subscriber: if this goes on " + warning + " after the first notice, the line is restricted automatically " +
		"(walled garden). The console says whether it is, and whether a cleanup frees it."
}

// news returns the headline of a notice.
func (e *Event) news() string {
	switch {
	case e.Reason == notice.Named:
		return "The subscriber of this ticket is now known."
	case e.Reason == notice.NewKind:
		return "There is a further finding about this customer."
	case e.Reason == notice.Undone:
		return "The record of the cleanup was taken back, so the problem is not solved."
	case e.Cleanup.HasFailed:
		return "The cleanup did not work: the traffic has gone on since " + moment(e.Cleanup.Time) + "."
	case !e.Cleanup.Time.IsZero():
		return "The problem is back. The cleanup did not work, or there is a new cause since " + moment(e.Cleanup.Time) + "."
	case e.Type == notice.Returned && e.Continues != "":
		return "The problem is back, after a time without a sign of it."
	case e.Type == notice.StillInfected:
		return "The problem is not solved: there is new evidence."
	case advice.InfectionOf(e.Findings[0]).IsProxy:
		return "A customer's line appears to relay traffic for strangers, by an infected device or by an app that its user has installed."
	case e.Findings[0].Report != nil:
		return "An outside organisation has reported a customer's traffic."
	}
	return "A customer's traffic shows signs of an infected device."
}

// identification returns how to find a subscriber whom accounting does not prove.
func (e *Event) identification() string {
	search := "search your RADIUS or DHCP log for the address at the time below."
	if e.public().IsValid() {
		search = "search your NAT log for the public address and the source port at the time below."
	}
	search += " At any other time it may have been somebody else's."
	if e.Subscriber != "" {
		return "Check the name, which accounting has not confirmed: " + search
	}
	return "Find the subscriber: " + search
}

func (e *Event) notification() string {
	switch {
	case e.IsRecap || e.Reason == notice.Named || e.Reason == notice.Undone:
		return "Send the subscriber the text below, unless they have it already."
	case e.Type == notice.StillInfected && e.Reason == "" && e.isFollowUp():
		return "Remind the subscriber, with the text below."
	}
	return stepSend
}

func (e *Event) closing() task {
	steps := []string{stepClose + " The subscriber needs no message. If the problem comes back, you get another mail."}
	if e.Reason == notice.Cleaned {
		steps = append(steps, "If the subscriber asks whether the cleanup has worked, the console says so (link below).")
		return task{"A cleanup is recorded: the customer says that the cause is removed.", steps}
	}
	return task{"The problem has not been seen for a long time, and seems to be over.", steps}
}

func (e *Event) retraction() task {
	if e.Reason == notice.Merged {
		find := "Go on in the ticket whose subject has " + tagOf(cmp.Or(e.MergedThread, e.MergedInto)) + "."
		return task{"This ticket is a duplicate: its address belongs to a subscriber who has an open ticket.", []string{stepClose, find}}
	}
	what := "The notice is retracted: "
	if e.Continues != "" && e.isFollowUp() {
		what = "The notice that the problem is back is retracted: "
	}
	return task{what + retractions[e.Reason] + ".", []string{
		"Do not send this notice to the subscriber. If you have sent it, tell them that it is withdrawn.",
		"Lift any restriction that you have set because of it.",
		stepClose + " Do not keep this notice on the customer's record.",
	}}
}
