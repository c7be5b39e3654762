package abuse

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func zipped(t testing.TB, namesAndTexts ...string) string {
	t.Helper()
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	for file := range slices.Chunk(namesAndTexts, 2) {
		w, err := archive.Create(file[0])
		if err == nil {
			_, err = w.Write([]byte(file[1]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func gzipped(text string) string {
	var b strings.Builder
	w := gzip.NewWriter(&b)
	fmt.Fprint(w, text)
	w.Close()
	return b.String()
}

// mailWith returns a mail of some parts, whose header is folded before the address of a relay.
func mailWith(parts ...string) string {
	boundary := fmt.Sprint("b", len(strings.Join(parts, "")))
	return "Received: from relay.example\n 198.51.100.25 by mx.example; Wed, 30 Sep 2026 23:00:00 +0200\nFrom: desk@example.org\n" +
		"Content-Type: multipart/mixed; boundary=" + boundary + "\n\n--" + boundary + "\n" +
		strings.Join(parts, "\n--"+boundary+"\n") + "\n--" + boundary + "--\n"
}

func attachment(name, content string) string {
	return fmt.Sprintf("Content-Type: application/octet-stream; name=%q\nContent-Transfer-Encoding: base64\n\n%s",
		name, base64.StdEncoding.EncodeToString([]byte(content)))
}

const certRow = "!list 192.0.2.10:4379>80/6 10:00:00=tinba"

func TestArchives(t *testing.T) {
	f := func(archive, want, problem string) {
		t.Helper()
		got := read(t, "mail.zip", archive)
		if said := fmt.Sprint(got.Problem); show(got) != want || !strings.HasPrefix(said, problem) || anyAddress.MatchString(said) {
			t.Errorf("got %s, %v, want %s, %s", show(got), got.Problem, want, problem)
		}
	}
	const darknet = "honeypot-darknet 192.0.2.10:4379>80/6 10:00:00=zeus by shadowserver"
	f(gzipped(certReport), certRow, "<nil>")
	f(zipped(t, "a/event4_honeypot_darknet.csv", eventReport("", "tcp", "zeus")), darknet, "<nil>")
	f(zipped(t, "a.csv.gz", gzipped(certReport), "192.0.2.1.txt", "Dear colleagues", "b.zip", zipped(t, "b.csv", certReport)),
		certRow+", "+certRow, "file 2: an unknown format")
	f(zipped(t, "[Content_Types].xml", "", "xl/sharedStrings.xml", "192.0.2.10"), "", "a spreadsheet")
	f(strings.Repeat("\x00", 257)+"ustar\x00"+certReport, "", "a tar archive")
	f(zipped(t, "a.csv", certReport)[:100], "", "a damaged")
	f(gzipped(certReport)[:100], "", "a damaged")
}

func TestLimitsHoldOverAllParts(t *testing.T) {
	comments := strings.Repeat(gzipped(strings.Repeat("#"+strings.Repeat("x", 1022)+"\n", 1024)), 40)
	nested := certReport
	for range maxLayers + 1 {
		nested = zipped(t, "a.zip", nested)
	}
	bomb := zipped(t, "good.csv", certReport, "1.gz", comments, "2.gz", comments, "3.gz", comments)
	for name, text := range map[string]string{
		"bytes": bomb, "bytes in a mail": mailWith(attachment("a.zip", bomb)), "layers": nested,
		"lines": gzipped(strings.Repeat("\n", MaxRows+1)),
	} {
		if r := read(t, "report", text); !errors.Is(r.Problem, ErrLimit) || len(r.Rows) > 0 {
			t.Errorf("%s: got %s, %v, want the limit", name, show(r), r.Problem)
		}
	}
}

func TestMailGivesItsAttachments(t *testing.T) {
	const prose = "Content-Type: text/plain\n\nYour customer attacked our server\n203.0.113.1 today.\n"
	report := mailWith(prose, attachment("a.zip", zipped(t, "a.csv", certReport)), attachment("log.txt", "203.0.113.1 failed\n"))
	wantRows(t, report, certRow)
	wantRows(t, mailWith(prose, "Content-Type: message/rfc822\n\n"+report), certRow)
	const separator = "From desk@example.org Wed Sep 30 23:00:00 2026\n"
	wantRows(t, separator+report+"\n"+separator+report, certRow+", "+certRow)
	wantRows(t, separator+mailWith("\nTimes are CEST.")+"\n"+separator+report, certRow)
	wantRows(t, mailWith(prose, "Content-Type: text/plain; name=report.txt\n\n"+xarfTextReport), xarfTextRow)
	// The line break before a boundary is not the attachment's.
	wantRows(t, mailWith("Content-Type: text/csv\nContent-Transfer-Encoding: quoted-printable\n\ntype,ip\nbot,192.0.=\n2.10"), "!bot 192.0.2.10")
}

func TestHeadersAndProseNeverAccuse(t *testing.T) {
	wantUnread(t, mailWith("Content-Type: text/plain\n\nThe bot 192.0.2.10 has the malware tinba.\n"), ErrOrdinary)
	wantUnread(t, "From: desk@example.org\nSubject: ip,malware\n 192.0.2.10,tinba\n\nHello\n", ErrOrdinary)
	wantUnread(t, mailWith(attachment("ips.txt", "192.0.2.10\n")), errLooseRows)
	wantUnread(t, mailWith(attachment("a.csv", "ip,timestamp\n192.0.2.10,2026-09-30\n")), errNoClaim)
	whole := mailWith("Content-Type: text/csv\n\ntype,ip\nbot,192.0.2.123\n")
	wantUnread(t, whole[:strings.Index(whole, ".123")+3], errDamaged)
}
