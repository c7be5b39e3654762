package report

import (
	"fmt"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
)

// LoadTexts reads the texts for subscribers that [Config.Texts] names, or says what is wrong with them.
func (c Config) LoadTexts() (*advice.Texts, error) {
	texts, err := advice.Load(c.Texts)
	if err != nil {
		return nil, fmt.Errorf("report.texts: %w", err)
	}
	return texts, nil
}

// ReloadTexts reads the texts of a configuration, which count from the next poll on. After an error, the service
// keeps those that it has.
func (s *Service) ReloadTexts(cfg Config) error {
	texts, err := cfg.LoadTexts()
	if err != nil {
		return err
	}
	s.texts.Store(texts)
	return nil
}

// reloadTexts passes over a bad file, which must not stop the appliance: the service and flowhound
// check report it. Until a file is good, previews have no text rather than an English one.
func (d *Desk) reloadTexts(cfg Config) {
	if texts, err := cfg.LoadTexts(); err == nil {
		d.texts.Store(texts)
	}
}
