package inbox

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
)

func mailOf(text string) string { return "From: desk@example.org\nSubject: Bots\n\n" + text }

func mboxOf(mails ...string) string {
	const separator = "From desk@example.org Mon Mar  2 11:00:00 2026\n"
	return separator + strings.Join(mails, "\n"+separator)
}

func (w *watched) maildir(names ...string) {
	for _, name := range names {
		w.must(os.MkdirAll(w.at(name+"/cur"), 0o700), os.MkdirAll(w.at(name+"/new"), 0o700), os.MkdirAll(w.at(name+"/tmp"), 0o700))
	}
}

func TestOnlyKeptMailCounts(t *testing.T) {
	f := func(name, want string) {
		t.Helper()
		w := watch(t)
		w.maildir(".")
		if folder, _, isInMaildir := strings.Cut(name, "/cur/"); isInMaildir {
			w.maildir(folder)
		}
		w.write("dovecot-keywords", "0 NonJunk\n1 $Junk\n")
		w.write(name, mailOf(bots(1)))
		if w.after(settle, want); t.Failed() {
			t.Fatal(name)
		}
	}
	for _, name := range []string{
		"cur/1.M1.spam.example:2,RSa", "new/1", ".Reports/cur/1:2,S", ".INBOX.Reports.CERT/cur/1", "Reports/cur/1", "spam.eml", "Spamhaus/1",
	} {
		f(name, "1")
	}
	for _, name := range []string{
		"cur/1:2,ST", "cur/1,S=90:2,DS", "cur/1;2,T", "cur/1:2,Sb", ".Reports/cur/1:2,T", ".Trash/cur/1", ".INBOX.Trash.2026/cur/1",
		"Junk/cur/1", "Junk E-mail/1.eml", ".Entw&APw-rfe/cur/1", "[Gmail].Sent Mail/cur/1", "Trash", "Trash.sbd/Old", "Junk.mbox/mbox", ".git/1",
	} {
		f(name, "")
	}
}

func TestFolderNamedSpamMayHaveReportsOfSpam(t *testing.T) {
	w := watch(t)
	w.write("spam/a.csv", bots(1))
	w.maildir("Junk", ".Junk")
	w.write("Junk/cur/1", "no mail")
	w.write(".Junk/cur/1", "no mail")
	w.after(settle, "1")
}

func TestFilesOfAMailServerAreNoReports(t *testing.T) {
	w := watch(t)
	w.maildir("Reports")
	for _, name := range []string{"dovecot.list.index.log", "subscriptions", "cyrus.index", "CERT.msf", "Reports/maildirsize", "Reports/courierimapkeywords/a"} {
		w.write(name, "\x00")
	}
	for _, name := range []string{"CERT", "Inbox", "Trash"} {
		w.write(name, "")
	}
	w.after(settle, "")
}

func TestMailThatMovesIsTheSameReport(t *testing.T) {
	w := watch(t)
	w.maildir(".")
	w.write("new/1", mailOf(bots(1)))
	w.write("new/2", mailOf("ip,timestamp\n192.0.2.2,2026-03-02 10:00:00\n"))
	w.after(settle, "1 unread:new/2")
	before := w.folder
	w.must(os.Rename(w.at("new/1"), w.at("cur/1,U=7:2,")), os.Rename(w.at("new/2"), w.at("cur/2:2,S")))
	w.after(settle, "1 unread:cur/2:2,S")
	if !w.folder.Same(before) || len(w.warnings) != 1 {
		t.Errorf("got news, or the warnings %q", w.warnings)
	}
	w.write("new/2", mailOf(bots(3)))
	w.after(settle, "1 3 unread:cur/2:2,S")
}

func TestOrdinaryMailIsCountedAndNoReport(t *testing.T) {
	w := watch(t)
	w.write("a.eml", mailOf("I am out of the office.\n"))
	w.write("box", mboxOf(mailOf("Thanks\n"), mailOf("192.0.2.1 is my server.\n")))
	w.after(settle, "")
	rows := w.reported().Feeds[0]
	if rows.Skipped[wire.OrdinaryMail] != 3 || rows.Files+rows.BadFiles+len(w.warnings) != 0 || !w.folder.Newest(w.Now).IsZero() {
		t.Errorf("got %+v, the warnings %q, the newest report at %v", rows, w.warnings, w.folder.Newest(w.Now))
	}
}

func TestDeletingFromAnMboxTakesRowsBack(t *testing.T) {
	w := watch(t)
	w.write("box", mboxOf(mailOf(bots(1)), mailOf(bots(2))))
	w.after(settle, "1 2")
	w.write("box", mboxOf(mailOf(bots(1)), "X-Status: D\n"+mailOf(bots(2))))
	w.after(settle, "1")
	w.write("box", "")
	w.after(settle, "1") // it may be a download
	w.after(rewriteLasts*settle, "")
}

func TestMessageFromTheFutureDiscreditsOnlyItself(t *testing.T) {
	w := watch(t)
	ahead := mailOf(bots(1) + "2026-03-02 13:30:00,mirai,192.0.2.2\n")
	w.write("box", mboxOf(ahead, mailOf(bots(3))))
	w.after(settle, "3 unread:box")
	w.Now = w.Now.Add(3 * time.Hour)
	w.write("box", mboxOf(ahead, mailOf(bots(3)), mailOf(bots(4))))
	w.after(settle, "3 4 unread:box")
}
