package advice

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/flowhound/flowhound/cmd/internal/desk/attack"
	"github.com/flowhound/flowhound/detector/score"
)

// placeholder also matches a stray brace, which is a placeholder with a typo.
var placeholder = regexp.MustCompile(`\{[^{}\s]*\}?|\}`)

// check returns all that is wrong with the texts, each with its key.
func (f *file) check() error {
	layout := fill(f.Time, "{year}", "2006", "{zone}", "UTC") // these two are optional
	errs := []error{
		checkText("message", f.Message, "{activity}", "{device}", "{steps}"),
		checkText("time", layout, "{month}", "{day}", "{hour}", "{minute}"),
		checkText("step", f.Step, "{number}", "{step}"),
		checkText("other_activity", f.OtherActivity, "{time}"),
		checkText("reported_model", f.ReportedModel, "{model}"),
		checkText("reported_name", f.ReportedName, "{name}"),
		f.checkDevice("unknown_device", device{Guess: f.UnknownDevice.Guess, Steps: f.UnknownDevice.Steps}),
		f.checkAttack(),
		checkOptional("several_devices.opening", f.Several.Opening),
		checkOptional("several_devices.heading", f.Several.Heading, "{number}"),
		checkOptional("returned.cleanup_failed", f.Returned.CleanupFailed, "{time}"),
		checkOptional("returned.after_cleanup", f.Returned.AfterCleanup, "{time}"),
		checkOptional("returned.no_cleanup", f.Returned.NoCleanup),
		checkActivities("activities", f.Activities),
		f.checkProxy(),
	}
	for i, d := range f.Devices {
		errs = append(errs, f.checkDevice(fmt.Sprintf("devices[%d]", i), d))
	}
	for _, name := range slices.Sorted(maps.Keys(f.Steps)) {
		for i, step := range f.Steps[name] {
			errs = append(errs, checkText(fmt.Sprintf("steps.%s[%d]", name, i), step))
		}
	}
	return errors.Join(errs...)
}

func (f *file) checkDevice(key string, d device) error {
	errs := []error{checkText(key+".guess", d.Guess)}
	if len(f.Steps[d.Steps]) == 0 {
		errs = append(errs, fmt.Errorf("%s.steps %q: want the name of a list under steps", key, d.Steps))
	}
	for _, phrase := range slices.Concat(d.Reported, d.Families) {
		if normalize(phrase) == "" {
			errs = append(errs, fmt.Errorf("%s: %q: want a word", key, phrase))
		}
	}
	for i, b := range d.Behaviours {
		errs = append(errs, checkKinds(fmt.Sprintf("%s.behaviours[%d]", key, i), b.Kinds))
	}
	return errors.Join(errs...)
}

func (f *file) checkAttack() error {
	errs := []error{checkOptional("attack.opening", f.Attack.Opening)}
	if name := f.Attack.Steps; name != "" && len(f.Steps[name]) == 0 {
		errs = append(errs, fmt.Errorf("attack.steps %q: want the name of a list under steps", name))
	}
	for _, name := range slices.Sorted(maps.Keys(f.Attack.Activities)) {
		if !slices.Contains(attack.Types, attack.Type(name)) {
			errs = append(errs, fmt.Errorf("attack.activities: %q: want one of %v", name, attack.Types))
			continue
		}
		errs = append(errs, checkText("attack.activities."+name, f.Attack.Activities[name], "{time}"))
	}
	return errors.Join(errs...)
}

func (f *file) checkProxy() error {
	errs := []error{
		checkOptional("proxy.opening", f.Proxy.Opening),
		checkActivities("proxy.activities", f.Proxy.Activities),
		checkOptional("proxy.explanation", f.Proxy.Explanation),
	}
	for _, replaced := range slices.Sorted(maps.Keys(f.Proxy.Steps)) {
		for _, name := range []string{replaced, f.Proxy.Steps[replaced]} {
			if len(f.Steps[name]) == 0 {
				errs = append(errs, fmt.Errorf("proxy.steps %q: want the name of a list under steps", name))
			}
		}
	}
	return errors.Join(errs...)
}

func checkActivities(list string, activities []activity) error {
	var errs []error
	for i, a := range activities {
		key := fmt.Sprintf("%s[%d]", list, i)
		errs = append(errs, checkKinds(key, a.Kinds), checkText(key+".text", a.Text, "{time}"))
	}
	return errors.Join(errs...)
}

func checkKinds(key string, kinds []string) error {
	if len(kinds) == 0 {
		return fmt.Errorf("%s.kinds: missing", key)
	}
	known := score.Kinds()
	for _, kind := range kinds {
		if !slices.Contains(known, kind) {
			return fmt.Errorf("%s.kinds: %q: want one of %s", key, kind, strings.Join(known, ", "))
		}
	}
	return nil
}

// checkOptional is [checkText] for a text that a file may leave out.
func checkOptional(key, text string, wanted ...string) error {
	if text == "" {
		return nil
	}
	return checkText(key, text, wanted...)
}

// checkText wants a text that has each of some placeholders once, and no other.
func checkText(key, text string, wanted ...string) error {
	if text == "" {
		return fmt.Errorf("%s: missing text", key)
	}
	isControl := func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }
	if strings.ContainsFunc(text, isControl) {
		return fmt.Errorf("%s: has a control character", key)
	}
	for _, found := range placeholder.FindAllString(text, -1) {
		if !slices.Contains(wanted, found) {
			return fmt.Errorf("%s: unknown placeholder %q", key, found)
		}
	}
	for _, name := range wanted {
		if n := strings.Count(text, name); n != 1 {
			return fmt.Errorf("%s: has %s %d times, want it once", key, name, n)
		}
	}
	return nil
}
