package kafka

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/flowhound/flowhound/internal/smallfile"
)

// Config are the settings of flow messages that goflow2 wrote into Kafka.
type Config struct {
	// Brokers lists the bootstrap brokers, as host:port. Empty turns the Kafka input off. Default:
	// empty.
	Brokers []string `yaml:"brokers"`
	// Topic is the topic that goflow2 writes to. Default: flow-messages.
	Topic string `yaml:"topic"`
	// Group is the consumer group. Collectors in the same group share the topic's partitions.
	// Default: flowhound.
	Group string `yaml:"group"`
	// Beginning makes a consumer group without committed offsets start at the oldest message
	// instead of the newest. Default: false.
	Beginning bool `yaml:"beginning"`
	// TLS configures TLS for the connections to the brokers.
	TLS TLS `yaml:"tls"`
	// SASL configures authentication to the brokers.
	SASL SASL `yaml:"sasl"`
}

// TLS are the settings of TLS to the brokers; any of the files means TLS too.
type TLS struct {
	// Enabled turns TLS on. Setting `ca`, `certificate` or `key` also turns TLS on. Default: false.
	Enabled bool `yaml:"enabled"`
	// CA is a PEM file with the CA certificates that verify the brokers. Empty means the system's
	// trust store. Default: empty.
	CA string `yaml:"ca"`
	// Certificate is a PEM file with the collector's client certificate. Default: empty.
	Certificate string `yaml:"certificate"`
	// Key is a PEM file with the private key of that certificate. Default: empty.
	Key string `yaml:"key"`
}

// SASL are the settings of SASL.
type SASL struct {
	// Mechanism is plain, scram-sha-256 or scram-sha-512. Empty turns SASL off. Default: empty.
	Mechanism string `yaml:"mechanism"`
	// User is the SASL user name. Default: empty.
	User string `yaml:"user"`
	// PasswordFile is a file that holds the password. Default: empty.
	PasswordFile string `yaml:"password_file"`
}

// DefaultConfig returns the defaults that Config documents.
func DefaultConfig() Config { return Config{Topic: "flow-messages", Group: "flowhound"} }

// Validate returns the first setting that cannot work, its key first. Without
// brokers no setting matters.
func (c Config) Validate() error {
	switch {
	case len(c.Brokers) == 0:
		return nil
	case c.Topic == "":
		return errors.New("topic: empty, want the topic that goflow2 writes to")
	case c.Group == "":
		return errors.New("group: empty, want a name")
	case (c.TLS.Certificate == "") != (c.TLS.Key == ""):
		return errors.New("tls: certificate and key: want both or none")
	}
	switch c.SASL.Mechanism {
	case "":
		return nil
	case "plain", "scram-sha-256", "scram-sha-512":
		if c.SASL.User == "" || c.SASL.PasswordFile == "" {
			return errors.New("sasl: user and password_file: want both")
		}
		return nil
	}
	return fmt.Errorf("sasl.mechanism: %q, want plain, scram-sha-256 or scram-sha-512", c.SASL.Mechanism)
}

// CheckFiles reads the certificates and the password, and returns what is wrong with them.
func (c Config) CheckFiles() error {
	_, tlsErr := c.TLS.load()
	_, saslErr := c.SASL.load()
	return errors.Join(tlsErr, saslErr)
}

// membership returns the options of a client that reads the topic as a member of the
// group, but for its callbacks.
func (c Config) membership() []kgo.Opt {
	return []kgo.Opt{
		kgo.ConsumeTopics(c.Topic), kgo.ConsumerGroup(c.Group),
		kgo.ConsumeStartOffset(kgo.NewOffset().AtStart()), // see begin
		// Brokers that lost messages and cannot say which are read again from a
		// minute before the last one that came.
		kgo.ConsumeResetOffset(kgo.RewindOffset(time.Minute)),
		kgo.AutoCommitMarks(), kgo.AutoCommitInterval(commitEvery),
		kgo.FetchMaxBytes(fetchBytes),
	}
}

// way returns the options of any client of the brokers.
func (c Config) way() ([]kgo.Opt, error) {
	opts := []kgo.Opt{kgo.SeedBrokers(c.Brokers...), kgo.ClientID("flowhound")}
	tlsConfig, err := c.TLS.load()
	if err != nil {
		return nil, err
	}
	if tlsConfig != nil {
		opts = append(opts, kgo.DialTLSConfig(tlsConfig))
	}
	mechanism, err := c.SASL.load()
	if err != nil {
		return nil, err
	}
	if mechanism != nil {
		opts = append(opts, kgo.SASL(mechanism))
	}
	return opts, nil
}

func (t TLS) load() (*tls.Config, error) {
	if t == (TLS{}) {
		return nil, nil
	}
	if err := smallfile.CheckSize(t.Certificate, t.Key); err != nil {
		return nil, fmt.Errorf("kafka: %w", err)
	}
	c := &tls.Config{MinVersion: tls.VersionTLS12}
	if t.CA != "" {
		pem, err := smallfile.Read(t.CA, smallfile.MaxSettings)
		if err != nil {
			return nil, fmt.Errorf("kafka: ca: %w", err)
		}
		c.RootCAs = x509.NewCertPool()
		if !c.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("kafka: ca %s: no certificate in it", t.CA)
		}
	}
	if t.Certificate != "" {
		pair, err := tls.LoadX509KeyPair(t.Certificate, t.Key)
		if err != nil {
			return nil, fmt.Errorf("kafka: certificate %s: %w", t.Certificate, err)
		}
		c.Certificates = []tls.Certificate{pair}
	}
	return c, nil
}

func (s SASL) load() (sasl.Mechanism, error) {
	if s.Mechanism == "" {
		return nil, nil
	}
	password, err := smallfile.Read(s.PasswordFile, smallfile.MaxSettings)
	if err != nil {
		return nil, fmt.Errorf("kafka: password: %w", err)
	}
	secret := string(bytes.TrimRight(password, "\r\n"))
	switch s.Mechanism {
	case "plain":
		return plain.Auth{User: s.User, Pass: secret}.AsMechanism(), nil
	case "scram-sha-256":
		return scram.Auth{User: s.User, Pass: secret}.AsSha256Mechanism(), nil
	default:
		return scram.Auth{User: s.User, Pass: secret}.AsSha512Mechanism(), nil
	}
}
