package setup

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"regexp"
	"time"
)

// The console's files in the folder of secrets.
const (
	webConfig      = "web.yml"
	webCertificate = "web.crt"
	webKey         = "web.key"
)

const (
	day = 24 * time.Hour
	// certificateLife is less than 825 days, the most that Apple's clients accept.
	certificateLife = 730 * day
	renewWithin     = 60 * day
)

var consoleFlag = flag{"console", "the console's host `name`, for its certificate; localhost keeps it on this machine"}

var consoleTopic = topic{
	name:    "console",
	summary: "its host name and certificate",
	flags:   []flag{consoleFlag},
	isOpen:  func(s *session) bool { return s.isFirstRun() && s.node.cfg.HTTP.WebConfig == "" },
	ask:     (*session).askConsole,
}

func (s *session) hasOwnWebConfig() bool {
	file := s.node.cfg.HTTP.WebConfig
	return file != "" && file != s.node.secretFile(webConfig)
}

func (s *session) askConsole() {
	if s.hasOwnWebConfig() {
		s.fail(fmt.Errorf("you have set http.web_config to %s: renew its certificate yourself, or remove that key", s.node.cfg.HTTP.WebConfig))
		return
	}
	s.explain("Console. Browsers and Prometheus will reach it by HTTPS, with a self-signed certificate and a login. " +
		"Answer localhost to keep it on this machine.")
	host := s.ask(question{flag: consoleFlag, prompt: "Host name or address", fallback: s.consoleHost(), check: checkHost})
	listenHost, port, _ := net.SplitHostPort(s.node.cfg.HTTP.Listen)
	if isLoopback(host) {
		s.draft.set("http.listen", net.JoinHostPort("127.0.0.1", port))
		s.draft.remove("http", "web_config")
		isDirect := s.node.cfg.Report.Console == "https://"+net.JoinHostPort(s.consoleHost(), port)
		if isDirect { // a reverse proxy's URL stays
			s.draft.remove("report", "console")
		}
		return
	}
	if s.lacksLogin() {
		s.askLogin()
	}
	if isLoopback(listenHost) {
		s.draft.set("http.listen", ":"+port)
	}
	if s.node.cfg.Report.Console == "" || host != s.consoleHost() {
		s.draft.set("report.console", "https://"+net.JoinHostPort(host, port))
	}
	content := s.draft.readSecret(s.node.secretFile(webConfig))
	if content == "" {
		content = fmt.Sprintf("tls_server_config: {cert_file: %s, key_file: %s}\n", webCertificate, webKey)
	}
	s.draft.set("http.web_config", s.draft.putSecret(webConfig, content))
	if !s.hasCertificate(host) {
		s.fail(s.makeCertificate(host))
	}
}

func (s *session) consoleHost() string {
	if u, err := url.Parse(s.node.cfg.Report.Console); err == nil && u.Hostname() != "" {
		return u.Hostname()
	}
	name, _ := os.Hostname()
	return name
}

var hostName = regexp.MustCompile(`^[\w-]+(\.[\w-]+)*$`)

func checkHost(host string) error {
	if host == none || net.ParseIP(host).IsUnspecified() {
		return errors.New("want the name that browsers use, or localhost")
	}
	if net.ParseIP(host) == nil && !hostName.MatchString(host) {
		return errors.New("want a name such as fh.isp.example, without https:// or a port")
	}
	return nil
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// hasCertificate reports whether the present certificate can stay.
func (s *session) hasCertificate(host string) bool {
	pair, err := tls.LoadX509KeyPair(s.node.secretFile(webCertificate), s.node.secretFile(webKey))
	if err != nil || pair.Leaf.VerifyHostname(host) != nil {
		return false
	}
	left := time.Until(pair.Leaf.NotAfter)
	if pair.Leaf.Issuer.String() != pair.Leaf.Subject.String() {
		return left > 0 // one from an authority is better than ours to its last day
	}
	return left > renewWithin
}

func (s *session) makeCertificate(host string) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	template := &x509.Certificate{
		Subject:     pkix.Name{CommonName: host},
		NotBefore:   time.Now().Add(-day), // a browser's clock may be late
		NotAfter:    time.Now().Add(certificateLife),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	if address := net.ParseIP(host); address != nil {
		template.IPAddresses = []net.IP{address}
	} else {
		template.DNSNames = []string{host}
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	s.draft.putSecret(webCertificate, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})))
	s.draft.putSecret(webKey, string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
	if !s.isDryRun {
		s.say("Browsers will ask you to accept the certificate. Its SHA-256 fingerprint is %x.", sha256.Sum256(certificate))
	}
	return nil
}
