package advice

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
)

// device is a class of devices, with the signs that point to it.
type device struct {
	Guess      string      `yaml:"guess"`
	Steps      string      `yaml:"steps"`    // a key of file.Steps
	Reported   []string    `yaml:"reported"` // words in a report's device, device name or user agent
	Families   []string    `yaml:"families"` // words in the name of the malware
	Behaviours []behaviour `yaml:"behaviours"`
}

type behaviour struct {
	Kinds []string `yaml:"kinds"`
	Ports []uint16 `yaml:"ports"` // empty means any
}

// deviceOf returns the device that the best sign points to, or the unknown device and false.
func (f *file) deviceOf(in Infection) (device, bool) {
	signs := []func(device) bool{
		func(d device) bool { return mentions(in.Reported.Device, d.Reported) },
		func(d device) bool { return mentions(in.Reported.DeviceName, d.Reported) },
		func(d device) bool { return mentions(in.Reported.UserAgent, d.Reported) },
		func(d device) bool { return mentions(in.Family, d.Families) },
		func(d device) bool { return slices.ContainsFunc(d.Behaviours, in.shows) },
	}
	for _, fits := range signs {
		if i := slices.IndexFunc(f.Devices, fits); i >= 0 {
			return f.Devices[i], true
		}
	}
	return device{Guess: f.UnknownDevice.Guess, Steps: f.UnknownDevice.Steps}, false
}

// attacker returns the device of a reported attack.
func (f *file) attacker() device {
	return device{Guess: f.UnknownDevice.Guess, Steps: cmp.Or(f.Attack.Steps, f.UnknownDevice.Steps)}
}

func (in Infection) shows(b behaviour) bool {
	fitsPort := len(b.Ports) == 0 || slices.Contains(b.Ports, in.Port)
	return fitsPort && slices.Contains(b.Kinds, in.Kind)
}

// mentions reports whether a text has one of some phrases as whole words: "Jonas" is no "nas".
func mentions(text string, phrases []string) bool {
	if text == "" {
		return false
	}
	padded := " " + normalize(text) + " "
	return slices.ContainsFunc(phrases, func(phrase string) bool {
		return strings.Contains(padded, " "+normalize(phrase)+" ")
	})
}

// normalize returns the words of a text in lower case, one space apart.
func normalize(text string) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	words := strings.FieldsFunc(strings.ToLower(text), isSeparator)
	return strings.Join(words, " ")
}
