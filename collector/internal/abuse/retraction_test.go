package abuse

import (
	"errors"
	"strings"
	"testing"
)

func TestRetractionAccusesNobody(t *testing.T) {
	table := attachment("a.csv", zonedReport)
	for _, words := range []string{
		"These were false\npositives. If you have questions, call us.", "Please disregard the list below.", "We hereby withdraw our report.",
		"The hosts were reported to you in error.", "Entwarnung", "Please allowlist our scanners:", "This is only a test.",
		"Checked and found clean", "*** EXERCISE ***", "Estas últimas no están infectadas.",
	} {
		wantUnread(t, mailWith("\n"+words, table), errRetracted)
		wantUnread(t, plainMail("Subject: Bots", words+"\n\n"+zonedReport), errRetracted)
	}
	wantUnread(t, "Subject: RETRACTION of report 17\n"+mailWith(table), errRetracted)
	wantUnread(t, "Subject: Fwd: retracted\n"+mailWith("Content-Type: message/rfc822\n\n"+mailWith(table)), errRetracted)
	wantUnread(t, "# No longer infected\n"+zonedReport, errRetracted)
	if r := read(t, "false_positives.csv", zonedReport); len(r.Rows) > 0 || !errors.Is(r.Problem, errRetracted) {
		t.Errorf("in the name: got %s, %v", show(r), r.Problem)
	}
}

func TestNoteTakesItsRowBack(t *testing.T) {
	wantRows(t, "ip,malware,remarks\n192.0.2.10,zeus,confirmed\n192.0.2.11,zeus,\"a sandbox, not infected\"\n", "!list 192.0.2.10=zeus, list 192.0.2.11=zeus")
}

func TestStandingNoteIsNoRetraction(t *testing.T) {
	for _, words := range []string{
		"If you believe that this is a false positive, tell us.", "There will be the occasional false positive.",
		"Please ignore this mail if the host is clean by now.", "Report false positives to us.", "Falls es ein Fehlalarm ist, antworten Sie bitte.",
	} {
		wantRows(t, mailWith("\n"+words, attachment("a.csv", zonedReport)), utcRow)
	}
	own := Options{Now: today, IsVouched: true}
	if r := readWith(t, own, "bots.csv", "# false positives removed\n"+zonedReport); show(r) != utcRow {
		t.Errorf("the operator's own list: got %s, %v", show(r), r.Problem)
	}
}

func TestStruckTableAccusesNobody(t *testing.T) {
	for _, row := range []string{"<tr><td><s>192.0.2.10</s><td>zeus", `<tr style="text-decoration: line-through"><td>192.0.2.10<td>zeus`} {
		page := "Content-Type: text/html\n\n<table><tr><th>ip<th>malware" + row + "</table>"
		wantUnread(t, mailWith(page), errStruck)
		wantUnread(t, alternatives("\nip,malware\n192.0.2.10,zeus\n", page), errStruck)
	}
}

func TestReturnedReportAccusesNobody(t *testing.T) {
	report := "Content-Type: message/rfc822\n\n" + mailWith(attachment("a.csv", zonedReport))
	wantUnread(t, mailWith("\nSorry", "Content-Type: message/delivery-status\n\nStatus: 5.1.1", report), errReturned)
	wantUnread(t, strings.Replace(mailWith(report), "desk@", "MAILER-DAEMON@", 1), errReturned)
	for _, fields := range []string{
		"X-Failed-Recipients: noc@example.org", "Auto-Submitted: auto-replied\nIn-Reply-To: <1@example.org>", "Subject: Automatic reply: Bots",
	} {
		wantUnread(t, fields+"\n"+mailWith(report), errReturned)
		wantUnread(t, plainMail(fields, "Sorry"), ErrOrdinary)
	}
	wantRows(t, "Auto-Submitted: auto-replied\nIn-Reply-To:\n"+mailWith(report), utcRow)
}

func TestSampleOfSpamIsNoReport(t *testing.T) {
	const feedback = "Content-Type: message/feedback-report\n\nFeedback-Type: abuse"
	sample := "Content-Type: message/rfc822\n\n" + plainMail("Subject: Offer", "ip,malware\n203.0.113.1,zeus\n")
	wantRows(t, mailWith("\nSpam", feedback, attachment("a.csv", zonedReport), sample), utcRow)
}
