package smtp

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/internal/smallfile"
)

const implicitTLSPort = 465 // RFC 8314 §3.3

// Server says how to reach an SMTP server. Errors name its fields by their configuration keys.
type Server struct {
	Address      string // host:port
	User         string // "" for no login
	PasswordFile string
	CAFile       string        // PEM; "" for the system's authorities
	Timeout      time.Duration // of each step; 0 means 30s
}

// Validate reports a malformed address, and half a login. It reads no file.
func (s Server) Validate() error {
	host, port := s.hostPort()
	switch {
	case strings.ContainsAny(s.Address, "@/"): // a URL is not quoted, since it may have a password
		return errors.New("smtp: want only HOST:PORT, such as mail.isp.example:587")
	case host == "" || port == 0:
		return fmt.Errorf("smtp %q: want HOST:PORT, such as mail.isp.example:587", s.Address)
	case s.User != "" && s.PasswordFile == "":
		return errors.New("user needs a password_file")
	case s.User == "" && s.PasswordFile != "":
		return errors.New("password_file needs a user")
	}
	return nil
}

// hostPort returns zero values for a malformed address.
func (s Server) hostPort() (string, uint16) {
	host, digits, _ := net.SplitHostPort(s.Address)
	port, err := strconv.ParseUint(digits, 10, 16)
	if err != nil {
		return "", 0
	}
	return host, uint16(port)
}

// security is how a connection uses TLS. By default, STARTTLS is mandatory and verified.
type security struct {
	host         string // the name that the certificate must have
	isImplicit   bool   // TLS begins before the greeting
	isOptional   bool   // the server may lack STARTTLS
	isUnverified bool   // any certificate will do
}

func (s Server) security() security {
	host, port := s.hostPort()
	addr, _ := netip.ParseAddr(host)
	isLoopback := addr.IsLoopback() || host == "localhost"
	isOptional := isLoopback && s.CAFile == ""
	return security{
		host:       host,
		isImplicit: port == implicitTLSPort,
		isOptional: isOptional,
		// A local relay, such as Debian's Postfix, comes with a self-signed certificate.
		isUnverified: isOptional && s.User == "",
	}
}

// credentials are read for each connection, so that a changed file needs no restart.
type credentials struct {
	password string
	roots    *x509.CertPool // nil for the system's
}

func (s Server) readCredentials() (c credentials, err error) {
	if s.PasswordFile != "" {
		if c.password, err = readPassword(s.PasswordFile); err != nil {
			return credentials{}, fmt.Errorf("password_file: %w", err)
		}
	}
	if s.CAFile != "" {
		if c.roots, err = readRoots(s.CAFile); err != nil {
			return credentials{}, fmt.Errorf("ca_file: %w", err)
		}
	}
	return c, nil
}

// readPassword drops what editors add: a byte order mark and the line ending. Spaces stay.
func readPassword(path string) (string, error) {
	text, err := smallfile.Read(path, smallfile.MaxSettings)
	if err != nil {
		return "", err
	}
	password := strings.TrimPrefix(string(text), "\uFEFF")
	password = strings.TrimRight(password, "\r\n")
	if password == "" || strings.ContainsAny(password, "\r\n\x00") {
		return "", fmt.Errorf("%s: want the password on one line, in UTF-8", path)
	}
	return password, nil
}

func readRoots(path string) (*x509.CertPool, error) {
	text, err := smallfile.Read(path, smallfile.MaxSettings)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s: want certificates in PEM format", path)
	}
	return roots, nil
}
