package radius

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"strconv"

	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/smallfile"
)

// DefaultName is the attribute that names a line unless the operator chooses another.
const DefaultName = "User-Name"

// Config are the settings of the RADIUS accounting server.
type Config struct {
	// Listen is the UDP address for RADIUS accounting, as host:port, such as :1813. Empty turns
	// RADIUS accounting off. Default: empty.
	Listen string `yaml:"listen"`
	// From lists the addresses or prefixes of the BNGs and RADIUS proxies that may send accounting.
	// Packets from other sources are dropped and counted. Required with `listen`. Default: empty.
	From []config.Prefix `yaml:"from"`
	// SecretFile is a file that holds the shared secret, on one line. Required with `listen`.
	// A new secret needs a restart. Default: empty.
	SecretFile string `yaml:"secret_file"`
	// Name is the attribute that names a subscriber line: User-Name, Calling-Station-Id,
	// NAS-Port-Id, Class, Chargeable-User-Identity, Agent-Circuit-Id or Agent-Remote-Id. Give any
	// other attribute by its number, and a vendor's as 26.VENDOR.TYPE. Its value must be unique in
	// your network. Binary values are shown in hexadecimal, as 0x0a1b. Default: User-Name.
	Name string `yaml:"name"`
}

// DefaultConfig returns the defaults that Config documents.
func DefaultConfig() Config { return Config{Name: DefaultName} }

// Validate returns the first setting that cannot work, its key first.
func (c Config) Validate() error {
	if _, err := parseName(c.Name); err != nil {
		return fmt.Errorf("name: %w", err)
	}
	if c.Listen == "" {
		return nil
	}
	_, port, addressErr := net.SplitHostPort(c.Listen)
	_, portErr := strconv.ParseUint(port, 10, 16)
	switch {
	case addressErr != nil || portErr != nil:
		return fmt.Errorf("listen: %q, want host:port or :port", c.Listen)
	case len(c.From) == 0:
		return errors.New("from: empty, want the addresses that may send accounting")
	case c.SecretFile == "":
		return errors.New("secret_file: empty, want a file with the shared secret")
	}
	return nil
}

// Secret reads the shared secret from SecretFile, without the line end and byte order mark that
// editors add.
func (c Config) Secret() ([]byte, error) {
	secret, err := smallfile.Read(c.SecretFile, smallfile.MaxSettings)
	if err != nil {
		return nil, fmt.Errorf("secret_file: %w", err)
	}
	secret = bytes.TrimPrefix(secret, []byte("\ufeff"))
	secret = bytes.TrimRight(secret, "\r\n")
	if len(secret) == 0 || bytes.ContainsAny(secret, "\r\n") {
		return nil, fmt.Errorf("secret_file: %s: want the shared secret on one line", c.SecretFile)
	}
	return secret, nil
}
