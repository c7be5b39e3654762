package report

import (
	"errors"
	"io/fs"
	"os"
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// SentAdvice returns the text of a customer's newest notice, nil if none was kept. It may have the name of a
// device, so the caller must audit it.
func (d *Desk) SentAdvice(keys *pseudonym.Keys, name string) (*api.Advice, error) {
	in, wording, err := d.currentIncident(name)
	if wording == nil {
		return nil, err
	}
	ring := keyring{Keys: keys}
	packed, err := ring.openBytes(in.Letter.Sealed)
	if err != nil {
		return nil, err
	}
	sent, err := wording.Unpack(packed)
	if err != nil {
		return nil, err
	}
	return &sent, nil
}

// StandardAdvice returns what the present texts say of the findings of a customer's last event, nil for none. Some present
// findings take their place if there is no event, or it is a retraction. It quotes no report, and so has no name.
func (d *Desk) StandardAdvice(name string, findings []score.Part) (*api.Advice, error) {
	in, _, err := d.currentIncident(name)
	if err != nil {
		return nil, err
	}
	if in != nil && in.Last.Type != notice.Retracted {
		findings = ownFindings(in)
	}
	var infections []advice.Infection
	for _, p := range findings {
		if p.HasFlow() {
			infections = append(infections, advice.InfectionOf(p))
		}
	}
	texts := d.texts.Load()
	if texts == nil || infections == nil {
		return nil, nil
	}
	return &api.Advice{Text: texts.Render(infections...), Devices: texts.Devices(infections...)}, nil
}

// ownFindings returns those of an incident's last event. Without a name, all but the first may be another holder's.
func ownFindings(in *notice.Incident) []score.Part {
	if in.Told == flow.Unnamed {
		return in.Last.Findings[:1]
	}
	return slices.Concat(in.Last.Findings, in.Last.Others)
}

// currentIncident returns that of a customer, and the wording of its letter. Each is nil if there is none.
func (d *Desk) currentIncident(name string) (*notice.Incident, advice.Wording, error) {
	file, err := os.Open(d.store.path(stateName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	defer file.Close()
	x, err := d.indexOf(file)
	if err != nil {
		return nil, nil, err
	}
	asked := d.translate([]string{name}, x.keys, x.generation)
	i := slices.IndexFunc(x.entries, func(e entry) bool { return asked[e.name] != nil })
	if i < 0 {
		return nil, nil, nil
	}
	c, err := x.entries[i].customer(file)
	if err != nil {
		return nil, nil, err
	}
	in := c.Current()
	if in == nil {
		return nil, nil, nil
	}
	return in, x.wordings[in.Letter.Wording], nil
}
