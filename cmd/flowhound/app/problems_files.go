package app

import (
	"crypto/x509"
	"encoding/pem"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/flowhound/flowhound/cmd/internal/desk/checklist"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/internal/smallfile"
)

// files looks at each file that the configuration names, and reads none.
func (a *App) files(c *applied) []checklist.File {
	files, secrets := a.namedFiles(c.Config), c.secretFiles()
	for i := range files {
		f := &files[i]
		f.Err = checkReadable(f.Path)
		info, err := os.Stat(f.Path)
		if err != nil || isCredential(f.Path) { // systemd guards those
			continue
		}
		f.Exposed = slices.Contains(secrets, f.Path) && isExposed(info)
		if then, isKept := c.modified[f.Path]; isKept && !then.Equal(info.ModTime()) {
			f.NeedsRestart = f.Path == c.Collector.Subscribers.RADIUS.SecretFile
			f.NeedsReload = !f.NeedsRestart
		}
	}
	return files
}

// namedFiles returns the files that this node's role reads by a configuration.
func (a *App) namedFiles(c Config) (files []checklist.File) {
	for _, use := range c.fileUses() {
		if strings.HasPrefix(use.key, "collector.") && a.collector.Load() == nil {
			continue
		}
		for _, path := range use.reads {
			if path != "" {
				files = append(files, checklist.File{Key: use.key, Path: path, Setup: use.topic})
			}
		}
	}
	return files
}

// secretFiles returns the paths of passwords and keys, of which some are empty.
func (c Config) secretFiles() []string {
	web, _ := c.HTTP.readWebConfig(c.StateDir)
	web.TLSConfig.SetDirectory(filepath.Dir(c.HTTP.WebConfig))
	in := c.Collector
	paths := []string{
		web.TLSConfig.TLSKeyPath, in.Keys.File, in.Subscribers.RADIUS.SecretFile,
		in.Sessions.TLS.Key, in.Kafka.TLS.Key, in.Kafka.SASL.PasswordFile,
	}
	for _, feed := range in.Feeds {
		paths = append(paths, feed.KeyFile)
	}
	for _, out := range c.Report.Outputs {
		paths = append(paths, out.SecretFile, out.PasswordFile)
	}
	return paths
}

func isCredential(path string) bool { return strings.HasPrefix(path, credentialsDir) }

// checkReadable does not open the file: that would wait for a pipe, and closing it could end a lock.
func checkReadable(path string) error { return unix.Access(path, unix.R_OK) }

// isExposed lets the group read another user's file, because that is how this process gets at it.
func isExposed(info fs.FileInfo) bool {
	readers := fs.FileMode(0o004)
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && int(stat.Uid) == os.Geteuid() {
		readers = 0o044
	}
	return info.Mode()&readers != 0
}

func (c Config) web() checklist.Web {
	content, err := c.HTTP.readWebConfig(c.StateDir)
	if err != nil {
		return checklist.Web{Err: err}
	}
	isGuarded := c.HTTP.WebConfig == noLogin || asksWhoComes(&content) || login.IsOn(c.StateDir)
	tls := &content.TLSConfig
	tls.SetDirectory(filepath.Dir(c.HTTP.WebConfig))
	chain := []byte(tls.TLSCert)
	if tls.TLSCertPath != "" {
		chain, _ = smallfile.Read(tls.TLSCertPath, smallfile.MaxSettings) // it was just validated
	}
	return checklist.Web{IsOpen: !isGuarded, Withheld: c.HTTP.unguarded(), Expires: expiryOf(chain)}
}

// expiryOf returns that of the first certificate in some PEM blocks, zero for none.
func expiryOf(chain []byte) time.Time {
	for block, rest := pem.Decode(chain); block != nil; block, rest = pem.Decode(rest) {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			return certificate.NotAfter
		}
	}
	return time.Time{}
}

func diskOf(dir string) checklist.Disk {
	var stat unix.Statfs_t
	if unix.Statfs(dir, &stat) != nil {
		return checklist.Disk{}
	}
	return checklist.Disk{Path: dir, Free: uint64(stat.Bavail) * uint64(stat.Bsize), Size: stat.Blocks * uint64(stat.Bsize)}
}
