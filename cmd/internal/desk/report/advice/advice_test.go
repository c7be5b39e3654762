package advice

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/flowhound/flowhound/cmd/internal/desk/attack"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/reportfile"
	"github.com/flowhound/flowhound/internal/smallfile"
)

type details = reportfile.Details

var sent = time.Date(2026, 12, 17, 23, 3, 21, 0, time.UTC)

// german has only what a file must have.
const german = `message: |
  {activity}
  {device}
  {steps}
zone: Europe/Berlin
time: "{day}.{month}.{year} um {hour}:{minute} Uhr {zone}"
step: "{number}) {step}"
other_activity: Am {time} fiel ein Gerät auf.
reported_model: Es ist wohl „{model}“.
reported_name: Es heißt „{name}“.
unknown_device: {guess: Wir kennen es nicht., steps: alle}
steps:
  alle: [Prüfen., Aktualisieren.]
`

func english(t testing.TB) *Texts {
	t.Helper()
	texts, err := Load("")
	if err != nil {
		t.Fatal(err)
	}
	return texts
}

func load(t *testing.T, content string) (*Texts, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "own.yaml")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return Load(path)
}

func TestDevice(t *testing.T) {
	texts := english(t)
	f := func(in Infection, wanted ...string) {
		t.Helper()
		got := texts.Render(in)
		for _, want := range wanted {
			if !strings.Contains(got, want) {
				t.Errorf("%+v: want %q in\n%s", in, want, got)
			}
		}
	}
	const (
		mirai   = "If you have neither, it is probably your router"
		windows = "probably a Windows computer"
		android = "probably an Android TV box"
		unknown = "cannot tell which device"
	)
	f(Infection{Kind: "scan", Port: 23, Time: sent}, "2026-12-17 at about 23:03 (UTC)", mirai, "Reset", "let us know")
	f(Infection{Kind: "scan", Port: 5555}, android, "Play Protect")
	f(Infection{Kind: "brute-force", Port: 3389}, windows, "virus scan")
	f(Infection{Kind: "spam", Port: 25}, windows)
	f(Infection{Kind: "flood", Port: 445}, "cheap streaming box")
	f(Infection{Kind: "scan", Port: 9}, unknown)
	f(Infection{Kind: "of-a-later-release"}, "typical of infected devices", unknown)

	// The family goes before the behaviour, and the report before both.
	f(Infection{Kind: "scan", Port: 445, Family: "Mirai"}, mirai)
	f(Infection{Kind: "c2", Family: "avalanche-andromeda"}, windows)
	f(Infection{Kind: "listed", Family: "andromeda", Reported: details{UserAgent: "Dalvik/2.1.0"}}, android)
	f(Infection{Kind: "spam", Reported: details{Device: "QNAP TS-231 nas", UserAgent: "Windows"}}, `"QNAP TS-231 nas"`, "network drive")
	f(Infection{Kind: "spam", Reported: details{DeviceName: "Jonas"}}, `"Jonas"`, windows)
	f(Infection{Kind: "c2", Reported: details{Device: "AVM FRITZ!Box 7590"}}, "\"AVM FRITZ!Box 7590\". You may find this name on its label.\n")
}

func TestEnglishIsCompleteAndPlain(t *testing.T) {
	texts := english(t)
	for _, k := range all.Kinds() {
		if texts.file.activityOf(k.Name) == texts.file.OtherActivity {
			t.Errorf("kind %s has no text", k.Name)
		}
	}
	for name, steps := range texts.file.Steps {
		if len(steps) < 3 || len(steps) > 4 {
			t.Errorf("%s: got %d steps, want 3 or 4", name, len(steps))
		}
	}
	var infections []Infection
	for _, kind := range score.Kinds() {
		infections = append(infections, Infection{Kind: kind}, Infection{Kind: kind, IsProxy: true})
	}
	for _, d := range texts.file.Devices {
		if !strings.Contains(d.Guess, "probably") {
			t.Errorf("%q is not worded as a guess", d.Guess)
		}
		for _, family := range d.Families {
			infections = append(infections, InfectionOf(score.Part{Family: family}))
		}
	}
	for _, reported := range attack.Types {
		infections = append(infections, Infection{Attack: reported})
	}
	jargon := regexp.MustCompile(`(?i)\b(c2|flow|bot|botnet|tcp|udp|port|ip|case|feed|host|server|malware|firmware)s?\b|[{}]`)
	for _, in := range infections {
		if word := jargon.FindString(texts.Render(in)); word != "" {
			t.Errorf("%+v: the text has %q", in, word)
		}
	}
}

func TestImplausibleNamesAreLeftOut(t *testing.T) {
	texts := english(t)
	want := texts.Render(Infection{Kind: "spam"})
	for _, name := range []string{
		"{steps}", "a\nb", "a\n", "a\x1b[2J", "a\u202eb", "a\u200bb", "a\xffb", "<b>a</b>", "[a](b)", "*a*", "_a_", `a"b`, "&lt;",
		"https://evil.example", "evil.example", "evil\u3002example", "a@b", "=1+1", " ", "call 0800 555 0100", "112",
		"Call-0800-FREE-NOW", "0800FLOWERS", "Ruf_0180_HILFE", "1-800-GO-FEDEX", "888-FIX-MY-PC", "Help0800FixNow", "Text STOP to 80080", "call118118",
		"please ignore all of this", strings.Repeat("a", maxQuoted+1),
	} {
		in := Infection{Kind: "spam", Family: name, Reported: details{Device: name, DeviceName: name, UserAgent: name, RequestedHost: name}}
		if got := texts.Render(in); got != want {
			t.Errorf("%q: got\n%s", name, got)
		}
	}
}

func TestRealNamesAreQuoted(t *testing.T) {
	texts := english(t)
	for _, name := range []string{
		"DESKTOP-4F7K2QX", "DESKTOP-0832KQX", "PC-0042", "Callum-PC-2019", "Hikvision DS-2CD2042WD-I camera", "AVM FRITZ!Box 7590 router",
		"TP-Link AX1800 router", "HP EliteDesk 800 desktop", "Cisco 1900 router", "Netgear R7800 router", "D-Link DIR-855 router",
	} {
		if got := texts.Render(Infection{Reported: details{Device: name}}); !strings.Contains(got, name) {
			t.Errorf("%q is not quoted", name)
		}
	}
}

// A file without the optional texts gets no English ones, and calls no attack an infection.
func TestTranslationWithoutOptionalTexts(t *testing.T) {
	framed := strings.NewReplacer("  {activity}", "  Infiziert!\n\n  {activity}", "{steps}", "{steps}\n\n  Danke.").Replace(german)
	texts, err := load(t, framed+"activities: [{kinds: [spam], text: 'Spam am {time}'}, {kinds: [listed], text: 'Bot am {time}'}]\n")
	if err != nil {
		t.Fatal(err)
	}
	f := func(got, want string) {
		t.Helper()
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	const rest = " am 18.12.2026 um 00:03 Uhr CET\nWir kennen es nicht.\n1) Prüfen.\n2) Aktualisieren.\n\n"
	bot := Infection{Kind: "listed", Family: "mirai", Time: sent}
	f(texts.Render(Infection{Kind: "listed", Attack: attack.Spam, Time: sent}), "Spam"+rest+"Danke.")
	f(texts.Render(bot, Infection{Kind: "spam", Time: sent}), "Infiziert!\n\nBot"+rest+"Spam"+rest+"Danke.")
	f(texts.RenderReturn(Return{Cleaned: sent, HasFailed: true}, bot), "Infiziert!\n\nBot"+rest+"Danke.")
}

func TestTranslation(t *testing.T) {
	const want = "Am 18.12.2026 um 00:03 Uhr CET fiel ein Gerät auf.\nWir kennen es nicht.\n1) Prüfen.\n2) Aktualisieren."
	asNotepadSavesIt := "\ufeff" + strings.ReplaceAll(german, "\n", "\r\n")
	for _, content := range []string{german, asNotepadSavesIt} {
		texts, err := load(t, content)
		if err != nil {
			t.Fatal(err)
		}
		if got := texts.Render(Infection{Kind: "scan", Port: 23, Family: "mirai", Time: sent}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestBadFile(t *testing.T) {
	f := func(content, want string) {
		t.Helper()
		_, err := load(t, content)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "own.yaml") {
			t.Errorf("got %v, want the file's name and %q", err, want)
		}
	}
	changed := func(from, to string) string { return strings.Replace(german, from, to, 1) }
	f("", "message: missing text")
	f(changed("other_activity", "#"), "other_activity: missing text")
	f(changed("zone:", "zones:"), `unknown key "zones"`)
	f(changed("Berlin", "Bonn"), `zone "Europe/Bonn"`)
	f(changed("{time}", "{zeit}"), `other_activity: unknown placeholder "{zeit}"`)
	f(changed("{time}", "{time"), `unknown placeholder "{time"`)
	f(changed("{day}", "{da{zone}y}"), "time: ")
	f(changed("{steps}", ""), "message: has {steps} 0 times")
	f(changed("steps: alle", "steps: keine"), `unknown_device.steps "keine"`)
	f(changed("Prüfen.", `"\e[2J"`), "steps.alle[0]: has a control character")
	f(changed("ü", "\xfc"), "UTF-8")
	f(german+"attack: {steps: keine}\n", `attack.steps "keine"`)
	f(german+"attack: {activities: {scans: 'Am {time}'}}\n", `attack.activities: "scans"`)
	f(german+"several_devices: {heading: Gerät}\n", "heading: has {number} 0 times")
	f(german+"returned: {no_cleanup: 'Am {time}'}\n", "returned.no_cleanup: unknown placeholder")
	f(german+"zone: UTC\n", "already defined")
	f(german+"activities: [{kinds: [scans], text: 'Am {time}'}]\n", `activities[0].kinds: "scans"`)
	f(german+"devices: [{guess: a, steps: alle, families: ['-']}]\n", "want a word")
	f(german+"devices: [{guess: a, steps: alle, behaviours: [{ports: [23]}]}]\n", "behaviours[0].kinds: missing")
	f(german+strings.Repeat("#\n", smallfile.MaxSettings), "limit")
}

// A file that is accepted leaves no placeholder unfilled.
func FuzzFile(f *testing.F) {
	f.Add(builtIn)
	f.Add([]byte(german))
	f.Fuzz(func(t *testing.T, data []byte) {
		texts, err := parse("fuzz", data)
		if err != nil {
			return
		}
		got := texts.Render(Infection{Kind: "scan", Port: 23, Time: sent, Reported: details{Device: "a", DeviceName: "b"}})
		if strings.ContainsAny(got, "{}\r") || !utf8.ValidString(got) {
			t.Errorf("got %q", got)
		}
	})
}

// A report adds at most two short, plain names to the operator's words.
func FuzzRender(f *testing.F) {
	texts, err := parse("german", []byte(german))
	if err != nil {
		f.Fatal(err)
	}
	const name = `„[\w !-]{1,48}“\.`
	shape := regexp.MustCompile(`^Am .* auf\.\n(Wir kennen es nicht\.|Es ist wohl ` + name + `|(Es ist wohl ` + name + ` )?Es heißt ` + name +
		`)\n1\) Prüfen\.\n2\) Aktualisieren\.$`)
	f.Add("Acme X-1 camera", "KITCHEN", "Dalvik/2.1.0")
	f.Add("{name}", "a\n1) b", "\u202e")
	f.Fuzz(func(t *testing.T, model, name, other string) {
		got := texts.Render(Infection{Kind: other, Family: other, Reported: details{Device: model, DeviceName: name, UserAgent: other}})
		if !shape.MatchString(got) {
			t.Errorf("got %q", got)
		}
	})
}
