package abuse

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
)

var today = time.Date(2026, 10, 1, 0, 0, 0, 0, time.UTC)

func readWith(t testing.TB, o Options, name, text string) Report {
	t.Helper()
	r, err := Read(context.Background(), strings.NewReader(text), int64(len(text)), name, o)
	if err != nil {
		t.Fatalf("%s: %.300q: %v", name, text, err)
	}
	return r
}

func read(t testing.TB, name, text string) Report {
	t.Helper()
	return readWith(t, Options{Now: today}, name, text)
}

// show writes rows as [!]type address[:port][>port][/protocol][ time][=family][ by reporter], where ! accuses,
// and then the number of invalid rows.
func show(report Report) string {
	var all []string
	for _, r := range report.Rows {
		var b strings.Builder
		add := func(isStated bool, parts ...any) {
			if isStated {
				fmt.Fprint(&b, parts...)
			}
		}
		at := time.Unix(int64(r.Time), 0).UTC()
		add(r.Accuses, "!")
		add(true, r.Type)
		add(r.Addr.IsValid(), " ", r.Addr)
		add(r.Port != 0, ":", r.Port)
		add(r.DstPort != 0, ">", r.DstPort)
		add(r.Proto != 0, "/", r.Proto)
		add(r.Time != 0 && !r.IsDate, " ", at.Format(time.TimeOnly))
		add(r.Margin != 0, "±", r.Margin)
		add(r.IsDate, " ", at.Format(time.DateOnly))
		add(r.Family != "", "=", r.Family)
		add(r.Reporter != "", " by ", r.Reporter)
		all = append(all, b.String())
	}
	if report.Invalid != 0 {
		all = append(all, fmt.Sprint(report.Invalid, " bad"))
	}
	return strings.Join(all, ", ")
}

var anyAddress = regexp.MustCompile(`(192\.0\.2|198\.51\.100|203\.0\.113)\.[1-9]`)

// bothEndings returns a text as Unix and as Windows save it.
func bothEndings(text string) []string {
	return []string{text, "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")}
}

// wantRows checks the rows of a file that is understood.
func wantRows(t *testing.T, text, want string) {
	t.Helper()
	for _, text := range bothEndings(text) {
		r := read(t, "report", text)
		if got := show(r); got != want || r.Problem != nil || r.IsAboutBots != strings.Contains(want, "!") {
			t.Errorf("%.600q:\ngot  %s (about bots: %v; %v)\nwant %s", text, got, r.IsAboutBots, r.Problem, want)
			return
		}
		if warnings := fmt.Sprint(r.Warnings); anyAddress.MatchString(warnings) {
			t.Errorf("%.600q: a warning quotes an address: %s", text, warnings)
		}
	}
}

// wantUnread checks that a file has no rows, and says why.
func wantUnread(t *testing.T, text string, want error) {
	t.Helper()
	if r := read(t, "report", text); len(r.Rows) > 0 || r.IsAboutBots || !errors.Is(r.Problem, want) {
		t.Errorf("%.600q:\ngot  %s (%v)\nwant %v", text, show(r), r.Problem, want)
	}
}

func TestOnlyProvenEventsAccuse(t *testing.T) {
	f := func(want bool, e Event) {
		t.Helper()
		if got := e.Accuses(); got != want {
			t.Errorf("%+v: got %t, want %t", e, got, want)
		}
	}
	for _, claim := range []Claim{Unstated, Harmless, Controls, Serves} {
		f(false, Event{Claim: claim, Family: "mirai", Protocol: "tcp", hasExploit: true, hasRequest: true})
	}
	f(true, Event{Claim: Infected, Protocol: "udp"})
	f(false, Event{Claim: Infected, IsDoubted: true})
	f(false, Event{Claim: Infected, isSite: true})
	f(true, Event{Claim: Attacks})
	f(false, Event{Claim: Attacks, Protocol: "17"})
	f(false, Event{Claim: Attacks, Protocol: "dns"})
	f(true, Event{Claim: Probes, Protocol: "tcp", Family: "Mirai"})
	f(false, Event{Claim: Probes, Protocol: "tcp"})
	f(false, Event{Claim: Probes, Family: "Mirai"})
	f(true, Event{Claim: Requests, hasExploit: true})
	f(false, Event{Claim: Requests})
	f(true, Event{Claim: Floods, hasRequest: true})
	f(false, Event{Claim: Floods, Protocol: "tcp"})
	f(false, Event{Claim: Floods, Protocol: "udp", hasRequest: true})
}

type failingFile struct{ io.ReaderAt }

func (f failingFile) ReadAt(b []byte, at int64) (int, error) {
	if at > 0 {
		return 0, io.ErrClosedPipe
	}
	return f.ReaderAt.ReadAt(b, at)
}

func TestReadErrorIsNoProblemOfTheReport(t *testing.T) {
	text := certReport + strings.Repeat("\n", 4<<20)
	r, err := Read(t.Context(), failingFile{strings.NewReader(text)}, int64(len(text)), "report", Options{Now: today})
	if !errors.Is(err, io.ErrClosedPipe) || len(r.Rows) > 0 {
		t.Errorf("got %s, %v, want the error", show(r), err)
	}
}

// Whatever a file holds, its rows have a host, a past time and plain names, and no message has an address.
func FuzzRead(f *testing.F) {
	for _, text := range []string{
		certReport, eventReport(",ssl_cipher", "tcp", "zeus"), xarfReport, xarf3Report, xarfTextReport, ideaEvent, n6Events,
		"# All times are UTC+2\nDate;Time (CET);IP;Port;Malware\n30.09.26;10:00 PM;192.0.2.10;\"1\n2\";zeus\n",
		`{"source.ip": "192.0.2.10", "classification.type": "scanner", "extra": "{\"a\": 1}"}` + "\n{\n",
		mailWith(attachment("a.zip", zipped(f, "a.csv", certReport))), gzipped(certReport),
		mboxOf(plainMail("Subject: =?utf-8?q?CEST?=", "Hello\n\n"+localRow+"\nBye\n"), mailWith(htmlTable)),
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got := read(t, "f", text)
		if messages := fmt.Sprint(got.Problem, got.Warnings); anyAddress.MatchString(messages) {
			t.Fatalf("%q: %s", text, messages)
		}
		for _, r := range got.Rows {
			isAddress := r.Addr.IsGlobalUnicast() && !r.Addr.Is4In6() && r.Addr.Zone() == ""
			isPast := int64(r.Time) <= today.Add(5*time.Minute).Unix() && (!r.IsDate || r.Time%86400 == 0)
			hasNames := r.Type != "" && wire.NameOf(r.Type) == r.Type && wire.NameOf(r.Family) == r.Family && wire.NameOf(r.Reporter) == r.Reporter
			if r.Accuses && (!isAddress || !got.IsAboutBots) || !isPast || !hasNames {
				t.Fatalf("%q: got %+v", text, r)
			}
		}
	})
}

func BenchmarkRead(b *testing.B) {
	const rows = 100_000
	f := func(name, header, row string) {
		var text strings.Builder
		text.WriteString(header)
		for i := range rows {
			fmt.Fprintf(&text, row, i%60, i>>16, i>>8&255, i&255, 1024+i%60000)
		}
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(text.Len()))
			for b.Loop() {
				if r := read(b, "report", text.String()); len(r.Rows) != rows {
					b.Fatalf("got %d rows, %v, want %d", len(r.Rows), r.Problem, rows)
				}
			}
		})
	}
	f("shadowserver", eventHeader+",ssl_cipher,ssl_servername\n",
		`"2026-09-30 10:%02d:00","tcp","10.%d.%d.%d",%d,64496,"ZZ","REGION","CITY","host.example.net",517311,"Communications, and Hosting",,,,`+
			`"critical","203.0.113.1",80,64497,"ZZ","REGION","CITY",,518210,"Information",,"avalanche-andromeda","andromeda","avalanche",,,,,`+"\n")
	f("cert", "timestamp,ip,src_port,malware,proto\n", "2026-09-30 10:%02d:00,10.%d.%d.%d,%d,andromeda,tcp\n")
	f("intelmq", "", `{"time.source": "2026-09-30T10:%02d:00+00:00", "source.ip": "10.%d.%d.%d", "source.port": %d, "feed.name": "Sinkhole", `+
		`"classification.type": "infected-system", "malware.name": "andromeda", "protocol.transport": "tcp", "destination.ip": "203.0.113.1"}`+"\n")
}
