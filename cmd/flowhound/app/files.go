package app

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/desk/asn"
)

// credentialsDir is where systemd puts the files of LoadCredential=, in a folder for each unit.
const credentialsDir = "/run/credentials/"

// CheckFiles reads the logins, certificates and files of subscribers that a start would read, and says what is wrong.
func (c Config) CheckFiles() error {
	_, err := os.ReadDir(credentialsDir)
	return c.checkFiles(errors.Is(err, fs.ErrPermission))
}

// CheckASNDatabase reads the database of autonomous systems, if there is one, and says what is wrong. The
// appliance runs without it.
func (c Config) CheckASNDatabase() error {
	if c.ASNDatabase == "" {
		return nil
	}
	if err := asn.Check(c.ASNDatabase); err != nil {
		return fmt.Errorf("asn_database: %w", err)
	}
	return nil
}

// checkFiles passes over credentials if they are hidden, as systemd 257 hides them from the
// commands of ExecReload=. The service has read them at its start, and a reload does not change them.
func (c Config) checkFiles(credentialsHidden bool) error {
	c.settle()
	_, webErr := c.HTTP.readWebConfig(c.StateDir)
	for _, err := range []error{webErr, c.Collector.Subscribers.CheckFiles(), c.Collector.Sessions.TLS.Check()} {
		if err == nil {
			continue
		}
		isCredential := strings.Contains(err.Error(), credentialsDir) // exporter-toolkit's errors are only text
		if !isCredential || !credentialsHidden {
			return err
		}
	}
	return nil
}
