package story

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func readManual(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/stories.md")
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// tellText returns the failure of a story, "" if it passes.
func tellText(t *testing.T, text string) string {
	t.Helper()
	s, err := parse(text)
	if err == nil {
		err = tell(t, s, Config{})
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

// The example of the manual passes, and fails at its step if the event is missing or another one.
func TestFailureShowsTheStep(t *testing.T) {
	example := strings.Split(readManual(t), "\n```\n")[2] + "\n"
	if failure := tellText(t, example); failure != "" {
		t.Fatal(failure)
	}
	const event = "Mon Jan 1 00:11 infected scan: alice\n"
	for _, wrong := range []string{"", strings.Replace(event, "alice", "bob", 1)} {
		got := tellText(t, strings.Replace(example, event, wrong, 1))
		if !strings.HasPrefix(got, "11: Mon Jan 1 00:17\n$ wait 15m\n") || !strings.Contains(got, "\n+"+event) {
			t.Errorf("with the result %q: got\n%s\nwant line, time, step and the event", wrong, got)
		}
	}
}

func TestMistakes(t *testing.T) {
	f := func(story, want string) {
		t.Helper()
		if got := tellText(t, story); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", story, got, want)
		}
	}
	f("# nothing\n", "1: no step")
	f("$ wait 1m\n\nwait 1m\n", `3: "wait 1m" follows no step`)
	f("$ sleep 1m\n", `step "sleep": want one of browse,`)
	f("$ wait 90s\n", "want whole minutes")
	f("$ wait 1m | tail\n", "want grep PATTERN")
	f("$ scan alice\n", `"alice" is no address, and has had no session`)
	f("$ scan 100.64.0.1 prot=23\n", "want scan WHO")
	f("$ scan 100.64.0.1 rate=fast\n", `rate: "fast": want a rate`)
	f("$ session a,b address=100.64.0.1\n", "session of b: its pool has nothing left")
	f("$ garden blocks=all\n", "garden wants warning=")
	f("$ garden warning=1h blocks=dns\n", "want c2, all or nothing")
	f("$ output desk up\n", "want down and up in turn")
	f("$ infected\n", "the appliance is not running")
	f("$ session alice address=100.64.0.1\n$ write state/note\n< call alice.\n", `state/note has "alice"`)
	f("$ session alice address=100.64.0.1\n$ write state/note\n< from 100.64.0.1:80\n", `state/note has "100.64.0.1"`)
}

// One bot has its ticket for 8 of 30 minutes, until a wrong verdict, and another has none. A benign
// scanner gets a notice.
func TestTruth(t *testing.T) {
	const story = `$ write flowhound.yaml
< collector: {customers: [100.64.0.0/10]}
$ start
$ scan 100.64.0.1 malware=mirai rate=100/m
$ scan 100.64.0.2 rate=100/m
$ connect 100.64.0.3 45.0.0.1:443 malware=quiet
$ wait 12m
Mon Jan 1 00:05 infected scan: 100.64.0.1..2
$ post /api/v1/cases/1/verdict | grep ^status
< {"is": "harmless", "reason": "mistake"}
$ wait 18m
Mon Jan 1 00:13 retracted (verdict) scan: 100.64.0.1..2
$ truth
bots notified: 1 of 2
bot-days with an open ticket: 0 of 0 (13 %)
innocents notified: 1
tickets closed while infected: 1 of 2
the operator's decisions: 0
`
	if failure := tellText(t, story); failure != "" {
		t.Error(failure)
	}
}

func TestUpdateKeepsTheRest(t *testing.T) {
	const text = "# a comment\n\n$ write a\n< one\n<\n<   three\n$ show a\n\\# one\n\\$ two\n<alice>\n\n# the end\n"
	s, err := parse(strings.ReplaceAll(text, "\n", "\r\n"))
	if err != nil || s.String() != text || !slices.Equal(s.steps[1].want, []string{"# one", "$ two", "<alice>"}) {
		t.Errorf("got %+v and %v, want the script of %q", s, err, text)
	}
}

func TestFoldReversesExpand(t *testing.T) {
	const list = "100.64.0.9..11,alice,bot1..3,bot3,bot5"
	names, err := expand(list)
	slices.Reverse(names)
	if got := fold(names); err != nil || len(names) != 9 || got != list {
		t.Errorf("got %q of %q and %v, want %q", got, names, err, list)
	}
}

func TestManualHasAllSteps(t *testing.T) {
	page := readManual(t)
	for verb := range verbs {
		if !strings.Contains(page, "`"+verb+" ") && !strings.Contains(page, "`"+verb+"`") {
			t.Errorf("docs/stories.md lacks the step %s", verb)
		}
	}
}
