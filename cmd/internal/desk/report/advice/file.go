package advice

import (
	"bytes"
	_ "embed" // for the built-in texts
	"fmt"
	"time"
	_ "time/tzdata" // the container image has no zones
	"unicode/utf8"

	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/smallfile"
)

//go:embed texts.yaml
var builtIn []byte

// file is the format of texts.yaml, which explains the keys.
type file struct {
	Message       string     `yaml:"message"`
	Zone          string     `yaml:"zone"`
	Time          string     `yaml:"time"`
	Step          string     `yaml:"step"`
	Activities    []activity `yaml:"activities"`
	OtherActivity string     `yaml:"other_activity"`
	ReportedModel string     `yaml:"reported_model"`
	ReportedName  string     `yaml:"reported_name"`
	Devices       []device   `yaml:"devices"`
	UnknownDevice struct {
		Guess string `yaml:"guess"`
		Steps string `yaml:"steps"`
	} `yaml:"unknown_device"`
	Steps map[string][]string `yaml:"steps"`

	// These are optional, and so is each of their keys.
	Attack struct {
		Opening    string            `yaml:"opening"`
		Activities map[string]string `yaml:"activities"` // by the type of attack
		Steps      string            `yaml:"steps"`
	} `yaml:"attack"`
	Proxy   proxyTexts `yaml:"proxy"`
	Several struct {
		Opening string `yaml:"opening"`
		Heading string `yaml:"heading"`
	} `yaml:"several_devices"`
	Returned struct {
		CleanupFailed string `yaml:"cleanup_failed"`
		AfterCleanup  string `yaml:"after_cleanup"`
		NoCleanup     string `yaml:"no_cleanup"`
	} `yaml:"returned"`
}

type activity struct {
	Kinds []string `yaml:"kinds"`
	Text  string   `yaml:"text"`
}

// Load reads a file of texts, or returns the English ones if path is "". A file inherits nothing
// from those, so that languages never mix.
func Load(path string) (*Texts, error) {
	if path == "" {
		return parse("texts.yaml", builtIn)
	}
	data, err := smallfile.Read(path, smallfile.MaxSettings)
	if err != nil {
		return nil, err
	}
	return parse(path, data)
}

func parse(name string, data []byte) (*Texts, error) {
	if !utf8.Valid(data) {
		return nil, fmt.Errorf("%s: want the encoding UTF-8", name)
	}
	data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
	var f file
	if err := config.Parse(name, data, &f); err != nil {
		return nil, err
	}
	if err := f.check(); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	zone, err := time.LoadLocation(f.Zone) // "" is UTC
	if err != nil {
		return nil, fmt.Errorf("%s: zone %q: want a name such as Europe/Berlin or UTC", name, f.Zone)
	}
	return &Texts{file: f, frame: frameOf(f.Message), zone: zone, wording: data}, nil
}
