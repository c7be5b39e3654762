package abuse

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

const (
	utcRow  = "!list 192.0.2.10 12:00:00=zeus" // of localRow
	cestRow = "!list 192.0.2.10 10:00:00=zeus"
	// zonedReport needs no zone from its mail.
	zonedReport = "ip,timestamp,malware\n192.0.2.10,2026-09-30T12:00:00Z,zeus\n"
)

func plainMail(fields, text string) string {
	return "From: desk@example.org\n" + fields + "\n\n" + text
}

func mboxOf(mails ...string) string {
	const separator = "From desk@example.org Wed Sep 30 23:00:00 2026\n"
	return separator + strings.Join(mails, "\n"+separator)
}

func inBase64(kind, content string) string {
	return "Content-Type: " + kind + "\nContent-Transfer-Encoding: base64\n\n" + base64.StdEncoding.EncodeToString([]byte(content))
}

func inUTF16(order unicode.Endianness, mark unicode.BOMPolicy, text string) string {
	wide, _ := unicode.UTF16(order, mark).NewEncoder().String(text)
	return wide
}

func TestZoneIsFoundInAnyEncoding(t *testing.T) {
	const zone = "Times are UTC+2\n"
	table := attachment("a.csv", localRow)
	for _, subject := range []string{
		"=?UTF-8?B?" + base64.StdEncoding.EncodeToString([]byte("Geräte, Zeitzone UTC+02:00")) + "?=",
		"=?iso-8859-2?Q?Zeitzone_UT?=\n =?windows-1250?Q?C=2B2?=",
		"Bots\nComments: timezone UTC+2",
	} {
		wantRows(t, "Subject: "+subject+"\n"+mailWith(table), cestRow)
	}
	for _, text := range []string{
		inBase64("text/plain; charset=utf-16", inUTF16(unicode.BigEndian, unicode.UseBOM, zone)),
		inBase64("text/plain; charset=utf-16", inUTF16(unicode.LittleEndian, unicode.IgnoreBOM, zone)),
		inBase64("text/plain; charset=UTF-16BE", inUTF16(unicode.BigEndian, unicode.IgnoreBOM, "Für Sie. "+zone)),
		inBase64("text/plain; charset=utf-8", inUTF16(unicode.LittleEndian, unicode.UseBOM, zone)),
		inBase64("text/plain; charset=utf-16", zone),
		inBase64("text/plain; charset=x-unknown", zone),
		inBase64("text/plain; charset=windows-1252", "Times\xa0are\xa0UTC\xa0+2"),
		"Content-Type: text/html\n\n<p>Times are <b>UTC</b><i>&plus;2</i></p>",
		"Content-Type: text/html\n\n<style>p {tz: EST}</style><table><tr><td>Time zone</td><td>CE&shy;ST</td></tr></table>",
		"\n<html><body>Times are UTC<b>+2</b></body></html>",
		"Content-Type: text/plain; format=flowed; delsp=yes\n\nTimes are UT \nC+2\n",
		"\n> Times are UTC\n> +2\n",
		"Content-Transfer-Encoding: quoted-printable (really)\n\n" + strings.Repeat("x", 5000) + ". Times are UTC=2B2",
		"Content-Type: message/rfc822\n\n" + plainMail("Subject: Our format", zone),
	} {
		wantRows(t, mailWith(text, table), cestRow)
		wantRows(t, mailWith(table, text), cestRow)
	}
	wantRows(t, mailWith(table)+zone, cestRow)
	wantRows(t, strings.Replace(mailWith(table), "\n\n", "\n\n"+zone, 1), cestRow)
	wantRows(t, mailWith("\nFrom: anna@example.org\nTimezone: UTC+2\n\nHello", table), cestRow)
	wantUnread(t, mailWith("Content-Disposition: attachment; filename*=iso-8859-1''Ger%E4te_CEST.csv\n\n"+localRow), errUnclearZone)
}

func TestZoneIsNotGuessedBesideGarbledText(t *testing.T) {
	f := func(mail func(table string) string) {
		t.Helper()
		refused := mail(attachment("a.csv", localRow))
		wantUnread(t, refused, errGarbled)
		if r := readWith(t, Options{Now: today, Zone: ZoneNamed("+01:00")}, "mail", refused); len(r.Rows) > 0 {
			t.Errorf("%q: got %s in the zone of the feed", refused, show(r))
		}
		wantRows(t, mail(attachment("a.csv", zonedReport)), utcRow)
	}
	for _, subject := range []string{"=?x-unknown?B?AAAA?=", "=?utf-8?B?A?="} {
		f(func(table string) string { return "Subject: " + subject + "\n" + mailWith(table) })
	}
	for _, text := range []string{
		inBase64("text/plain; charset=x-unknown", "\xe3\x89\x94\x85"), "Content-Type: text/plain; charset=utf-7\n\nUTC+ACs-2",
		"Content-Type: text/plain; charset=iso-2022-kr\n\nHello", inBase64("text/plain", "\x00\x00\x00U\x00\x00\x00T"),
		"Content-Transfer-Encoding: base64\n\nSGVsb", "Content-Transfer-Encoding: x-rot13\n\nPRFG",
	} {
		f(func(table string) string { return mailWith(text, table) })
	}
	for _, damaged := range []string{"Times are CEST", attachment("README", "Times are CEST") + "A"} {
		if r := read(t, "mail", mailWith(attachment("a.csv", localRow), damaged)); len(r.Rows) > 0 || r.Problem == nil {
			t.Errorf("%q: got %s, %v", damaged, show(r), r.Problem)
		}
	}
}

func TestContentDecidesWhatAPartIs(t *testing.T) {
	encoded := base64.StdEncoding.EncodeToString([]byte(certReport))
	for _, part := range []string{
		"Content-Type: multipart/report\nContent-Disposition: attachment; filename=a.csv\n\n" + certReport,
		inBase64("image/png; name=a.png", certReport), inBase64("image/png", gzipped(certReport)),
		inBase64("text/plain; charset=iso-8859-1", zipped(t, "a.csv", certReport)), inBase64("text/html; name=a.csv", certReport),
		inBase64("text/csv (a table); name=a b.csv; name=c", certReport),
		"Content-Type: text/csv\nContent-Transfer-Encoding: BASE64\n\n" + encoded[:9] + "!*\xff \n" + encoded[9:],
		"\n" + mailWith(attachment("a.csv", certReport)),
	} {
		wantRows(t, mailWith("\nHello", part), certRow)
	}
	wantRows(t, mailWith("\nHello", "\n"+xarfTextReport), xarfTextRow)
	wantRows(t, plainMail("Subject: Bot", `{"ip": "192.0.2.10", "malware": "zeus"}`), "!list 192.0.2.10=zeus")

	mail := mailWith(attachment("a.csv", certReport))
	for _, kind := range []string{"multipart/mixed (two; or=more);", "(mixed) multipart/mixed", "text/plain;", "multipart/mixed;\n"} {
		wantRows(t, strings.Replace(mail, "multipart/mixed;", kind, 1), certRow)
	}
	wantRows(t, strings.Replace(mailWith("\n"+mail, "\n"+mail), "mixed", "digest", 1), certRow+", "+certRow)
}

func TestReportThatCannotBeOpenedIsNoOrdinaryMail(t *testing.T) {
	f := func(part string, want error) {
		t.Helper()
		wantUnread(t, mailWith("\nHello", part), want)
	}
	f(attachment("a.7z", "7z\xbc\xaf\x27\x1c\x00"), errClosed)
	f(attachment("a.json", `{"offender": "192.0.2.10"}`), errLooseRows)
	f("Content-Type: application/pgp-encrypted\n\nVersion: 1", errEncrypted)
	f("\n-----BEGIN PGP MESSAGE-----\n", errEncrypted)
	f("\nSee https://dl.shadowserver.org/abc\n", errLink)
	f("\n64496 | 192.0.2.10 | 2026-09-30 12:00:00 | zeus\n", errLooseRows)
	wantUnread(t, strings.Replace(mailWith(attachment("a.csv", certReport)), "boundary=b", "boundary=c", 1), errMail)

	for _, part := range []string{
		attachment("a.pdf", "%PDF-1.7"), attachment("a.rtf", `{\rtf1 Hello}`), attachment("192.0.2.10.txt", "Hello"),
		"Content-Type: image/png\nContent-Transfer-Encoding: base64\n\nAAAAA",
		"Content-Type: message/delivery-status\n\nRemote-MTA: dns; 203.0.113.1\n",
	} {
		f(part, ErrOrdinary)
	}
}

func TestOneMessageCostsNoOther(t *testing.T) {
	good := mailWith(attachment("a.csv", certReport))
	for bad, want := range map[string]error{
		"no header\n": errMail,
		plainMail("Subject: Bots", localRow+"192.0.2.11,2026-10-01 00:06:00,zeus\n"): ErrFuture,
		plainMail("Subject: Times are IST", localRow):                                errZones,
		plainMail("X-Spam-Flag: YES", localRow):                                      errSpam,
	} {
		if r := read(t, "mbox", mboxOf(bad, good, bad, good)); show(r) != certRow+", "+certRow || !errors.Is(r.Problem, want) {
			t.Errorf("%q: got %s, %v, want two rows and %v", bad, show(r), r.Problem, want)
		}
	}
	wantRows(t, "From \n"+good+"\nFrom \n"+good, certRow+", "+certRow)
	wantRows(t, mboxOf(plainMail("Subject: Bots", localRow+"\nFrom our Bot tracker. Times are CEST.\n")), cestRow)
}

func TestDiscardedMailDoesNotCount(t *testing.T) {
	f := func(field string, rows, discarded int) {
		t.Helper()
		r := read(t, "mbox", mboxOf(plainMail(field, localRow), plainMail("X-Spam-Flag: YES", "Hello")))
		if len(r.Rows) != rows || r.Discarded != discarded || r.Ordinary != 1 {
			t.Errorf("%s: got %s, %d discarded, %d ordinary", field, show(r), r.Discarded, r.Ordinary)
		}
	}
	for _, field := range []string{
		"X-Status: AD", "X-Mozilla-Status: 0009", "X-Mozilla-Status2: 00200000", "X-Keywords: $Label1 $Junk", "X-Gmail-Labels: Opened,Trash",
	} {
		f(field, 0, 1)
	}
	for _, field := range []string{"X-Status: AF", "X-Status: Delivered", "X-Mozilla-Status: 0001", "X-Keywords: NonJunk", "X-Spam-Flag: NO"} {
		f(field, 1, 0)
	}
}

func TestLimitsHoldForMail(t *testing.T) {
	fields := strings.Repeat("A: b\n", 1<<16)
	wantUnread(t, plainMail(fields, "Hello"), errMail)
	wantUnread(t, mailWith(fields+"\nHello"), errMail)

	nested := "\nHello"
	for i := range 20 {
		nested = fmt.Sprintf("Content-Type: multipart/mixed; boundary=%02d\n\n--%02[1]d\n%s\n--%02[1]d--", i, nested)
	}
	for name, text := range map[string]string{
		"levels":   nested,
		"parts":    mailWith(strings.Split(strings.Repeat("\nx,", maxParts), ",")...),
		"lines":    gzipped(plainMail("Subject: x", strings.Repeat("a,b\n", 2<<20))),
		"messages": gzipped(strings.Repeat("From \n", 1<<20)),
	} {
		if r := read(t, "report", text); !errors.Is(r.Problem, ErrLimit) {
			t.Errorf("%s: got %v, want the limit", name, r.Problem)
		}
	}
}
