package all

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/joint"
)

// searched are the kinds of the searches.
var searched = func() (kinds []finding.Kind) {
	for _, s := range Searches() {
		kinds = append(kinds, s.Kinds()...)
	}
	return kinds
}()

// Kinds returns the kinds of all detections.
func Kinds() []finding.Kind {
	kinds := slices.Clone(searched)
	for i := range Rules {
		if Rules[i].Is != "" {
			kinds = append(kinds, Rules[i].Kind())
		}
	}
	return kinds
}

// KindOf returns the kind with a name. One of a later release is not known: its members have no
// role, so that none is reported.
func KindOf(name string) *finding.Kind {
	for i := range searched {
		if searched[i].Name == name {
			return &searched[i]
		}
	}
	for i := range Rules {
		if Rules[i].Name == name {
			k := Rules[i].Kind()
			return &k
		}
	}
	return &finding.Kind{
		Name: name, Title: name, Clears: "The case clears after an hour, because this release does not detect its kind.",
		Says: sayUnknown, Signs: []finding.Indicator{finding.KnownBots},
	}
}

// Exemptions returns the kinds of findings that a host can be exempt from, in ascending order.
func Exemptions() []string {
	var kinds []string
	for _, r := range Rules {
		kinds = append(kinds, cmp.Or(r.Exemption, r.Name))
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// CheckExemption returns an error unless a host can be exempt from a kind of finding.
func CheckExemption(kind string) error {
	kinds := Exemptions()
	if !slices.Contains(kinds, kind) {
		return fmt.Errorf("kind %q: want one of %s", kind, strings.Join(kinds, ", "))
	}
	return nil
}

func sayUnknown(f *finding.Facts) (does, always string) {
	always = "hosts of a kind that this release does not know"
	return finding.English.Sprintf("%d %s", f.Hosts, always), always
}

// Judge says what the facts of a group of any kind mean.
func Judge(f finding.Facts) finding.Judgement {
	k := *KindOf(f.Kind)
	if f.Operators > 0 {
		k.Says = joint.Says
	}
	return k.Judge(f)
}
