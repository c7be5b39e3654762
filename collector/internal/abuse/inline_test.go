package abuse

import (
	"errors"
	"strings"
	"testing"
)

const htmlTable = "Content-Type: text/html\n\n<table><tr><td><p>Hello</p><table>\n<tr><th>IP</th> <th>Note</th> <th>Timestamp</th><th>Malware</th></tr>\n" +
	"<tr>\n<td><p>192.0.2.10</p></td><td></td>\n<td>2026-09-30&nbsp;12:00:00</td><td><b>ze</b>us</td></tr></table><p>Bye</p></td></tr></table>"

func alternatives(parts ...string) string {
	return strings.Replace(mailWith(parts...), "mixed", "alternative", 1)
}

func TestTableInTheTextIsReadLikeAFile(t *testing.T) {
	f := func(text, want string) {
		t.Helper()
		wantRows(t, plainMail("Subject: Bots\nIn-Reply-To:", "Dear colleagues,\n\n"+text+"\nRegards, your CERT\n"), want)
	}
	f(certReport, certRow)
	f("All times are CEST:\n"+localRow, cestRow)
	f("-- Format: ip, timestamp, malware\n\n192.0.2.10, 2026-09-30 12:00:00, zeus\n\n192.0.2.10, 2026-09-30 12:00:00, zeus\n", utcRow+", "+utcRow)
	f("| ip | timestamp | malware |\n|---|---|---|\n| 192.0.2.10 | 2026-09-30 12:00:00 | zeus |\n", utcRow)
	f(localRow+"# more\n192.0.2.10,2026-09-30 12:00:00,zeus\n\nAnd:\n"+certReport, utcRow+", "+utcRow+", "+certRow)
	wantRows(t, plainMail("Content-Type: text/plain; format=flowed", strings.Replace(localRow, " 12", " \n12", 1)), utcRow)
	wantRows(t, mailWith(htmlTable), utcRow)
	wantRows(t, mailWith("Content-Type: text/html\n\n<pre>"+localRow+"</pre>"), utcRow)
	wantRows(t, mailWith("\nSee below.", "Content-Type: message/rfc822\n\n"+plainMail("Subject: Bots", localRow)), utcRow)

	wantUnread(t, plainMail("Subject: Bots", "ip,timestamp\n192.0.2.10,2026-09-30 12:00:00\n"), errNoClaim)
	wantUnread(t, plainMail("Subject: Bots", "These hosts are victims.\n\nip,family\n192.0.2.10,zeus\n"), errVictims)
	for _, kind := range []string{"text/plain", "text/csv"} {
		if r := read(t, "mail", plainMail("Content-Type: "+kind, "type,ip\nbot,192.0.2.1")); len(r.Rows) > 0 {
			t.Errorf("%s that may be cut: got %s", kind, show(r))
		}
	}
}

func TestAlternativesGiveTheirTableOnce(t *testing.T) {
	wantRows(t, alternatives("\n"+localRow, htmlTable), utcRow)
	wantRows(t, alternatives("\nSee the HTML. Times are CEST.", htmlTable), cestRow)
	wantRows(t, alternatives("\nnote,ip,timestamp,malware\n,192.0.2.10,2026-09-30\n12:00:00,zeus\n", htmlTable), utcRow)
}

func TestExcerptDoesNotSpoilTheAttachment(t *testing.T) {
	wantRows(t, mailWith("\nip,timestamp\n192.0.2.10,2026-09-30 10:00:00\n", attachment("a.csv", certReport)), certRow)
	wantUnread(t, mailWith("\nip,timestamp\n192.0.2.10,2026-09-30 12:00:00 +0200\n", attachment("a.csv", localRow)), errUnclearZone)
}

func TestProseBesideATableNeverAccuses(t *testing.T) {
	f := func(text, want string) {
		t.Helper()
		wantRows(t, plainMail("Subject: Bots", text), want)
	}
	const row = "!list 192.0.2.10=zeus"
	f("ip,malware\n192.0.2.10,zeus\n203.0.113.1, ourselves\n", row)
	f("ip, malware\n192.0.2.10, zeus\n203.0.113.1, ourselves.\n", row)
	f("ip,malware\n192.0.2.10,zeus\n\nOur own:\n203.0.113.1,zeus\n", row)
	f("ip,malware\n192.0.2.10,zeus\n\nRegards,Anna\n", row)
	f("malware,ip\nzeus,192.0.2.10\n> zeus,203.0.113.1\n", row)
	for _, text := range []string{"ip,timestamp,malware\n", "IP, malware\n\n203.0.113.1, ourselves.\n", "Address, type\nStreet 1, office\n"} {
		wantUnread(t, plainMail("Subject: Bots", text), ErrOrdinary)
	}
	wrapped := "ip,timestamp,hostname,type\n192.0.2.10,2026-09-30 12:00:00,a-long-name.customers.isp.example,botnet\npanel\n"
	wantUnread(t, plainMail("Subject: Bots", wrapped), errLooseRows)

	wantUnread(t, plainMail("Subject: Bots", "IP          Time                 Malware\n192.0.2.10  2026-09-30 12:00:00  zeus\n"), errLooseRows)
	f("ip | timestamp | malware\n---+---+---\n      192.0.2.10      |      2026-09-30 12:00:00+00      | zeus\n(1 row)\n", utcRow)

	r := read(t, "mail", plainMail("Subject: Bots", localRow+"These are clean:\n203.0.113.1,2026-09-30 12:00:00,zeus\n"))
	if show(r) != utcRow || !errors.Is(r.Problem, errLooseRows) {
		t.Errorf("rows below a sentence: got %s, %v", show(r), r.Problem)
	}
}

func TestQuotedTableAccusesNobody(t *testing.T) {
	const table = "malware,ip\nzeus,192.0.2.10\n"
	wantUnread(t, plainMail("Subject: Wrong", "> malware,ip\n> zeus,192.0.2.10\n"), ErrOrdinary)
	wantUnread(t, plainMail("Subject: Wrong", "> malware,ip\nzeus,192.0.2.10\n"), ErrOrdinary)
	wantUnread(t, mailWith("Content-Type: text/html\n\n<blockquote><pre>"+table+"</pre></blockquote>"), ErrOrdinary)
	for _, field := range []string{"Subject: Re: Bots", "Subject: [CERT #1] AW: Bots", "Subject: Fwd: Bots", "In-Reply-To: <1@example.org>"} {
		wantUnread(t, plainMail(field, table), errDisputed)
	}
	for _, above := range []string{"-----Original Message-----", "From: CERT <desk@example.org>", "On Monday, the CERT wrote:"} {
		wantUnread(t, plainMail("Subject: Wrong", "This was wrong.\n\n"+above+"\n"+table), errDisputed)
	}
	attached := mailWith("Content-Type: message/rfc822\n\n" + plainMail("Subject: Bots", localRow))
	wantUnread(t, "Subject: Re: Bots\n"+attached, errDisputed)
	wantRows(t, "Subject: Fwd: Bots\nIn-Reply-To: <1@example.org>\n"+attached, utcRow)
}
