package thresholds

import (
	"bytes"
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/flowhound/flowhound/detector/finding/all"
)

var update = flag.Bool("update", false, "write the generated document")

const moduleRoot = "../../.."

func TestThresholdsDocument(t *testing.T) {
	page, err := Page(os.DirFS(moduleRoot))
	if err != nil {
		t.Fatal(err)
	}
	const file = moduleRoot + "/docs/thresholds.md"
	if *update {
		if err := os.WriteFile(file, page, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if now, err := os.ReadFile(file); err != nil || !bytes.Equal(now, page) {
		t.Errorf("%s is not what the source says (%v): run make generate", file, err)
	}
}

func TestEveryRuleAndIndicator(t *testing.T) {
	var names []string
	for _, rule := range all.Rules {
		names = append(names, rule.Name)
	}
	for _, kind := range all.Kinds() {
		for _, indicator := range kind.Signs {
			names = append(names, indicator.ID)
		}
	}
	for _, name := range names {
		if !strings.Contains(pageTemplate, "`"+name+"`") {
			t.Errorf("the template does not describe %s", name)
		}
	}
}

// The only digits of the template's text are ports, and those of names such as C2.
func TestNoCopiedNumbers(t *testing.T) {
	allowed := regexp.MustCompile(`\{\{.*?\}\}|\]\(.*?\)|(TCP|[Pp]orts?) \d+((, | and | or )\d+)*|[A-Za-z]\d|1:`)
	for line := range strings.Lines(pageTemplate) {
		if strings.ContainsAny(allowed.ReplaceAllString(line, ""), "0123456789") {
			t.Errorf("a number that is not taken from a constant: %s", line)
		}
	}
}

func TestRender(t *testing.T) {
	source := fstest.MapFS{
		"base/base.go":      {Data: []byte("package base\nconst List = 2501")},
		"rule/rule_test.go": {Data: []byte("package rule\nconst half = 1")},
		"rule/rule.go": {Data: []byte(`package rule
import ("math"; "time"; "github.com/flowhound/flowhound/base")
const half, share, pause, pauseMS = base.List / 2, .07, 25 * time.Hour, 120_000
const foreign, name = math.MaxInt8, "rule"
func f() { const size, three, twice = 4 << 10, 3, 1 }
func g() { const twice = 2 }`)},
	}
	for _, c := range []struct{ action, want string }{
		{"$rule.half", "1,250"},
		{"percent $rule.share", "7 %"},
		{"oneIn $rule.three", "1 in 3"},
		{"toOne $rule.three", "75 %"},
		{"bytes $rule.size", "4 KiB"},
		{"duration $rule.pause", "25 hours"},
		{"ms $rule.pauseMS", "2 minutes"},
		// These are errors.
		{"$rule.missing", ""},
		{"bytes $rule.missing", ""},
		{"$rule.twice", ""},
		{"$rule.foreign", ""},
		{"$rule.name", ""},
		{`constants "missing"`, ""},
		{`points "star" "missing"`, ""},
		{`points "star" "known-bots"`, ""},
	} {
		got, err := render(`{{$rule := constants "rule"}}{{`+c.action+"}}", source)
		if wantsError := c.want == ""; string(got) != c.want || (err != nil) != wantsError {
			t.Errorf("%s: got %q, %v, want %q", c.action, got, err, c.want)
		}
	}
}
