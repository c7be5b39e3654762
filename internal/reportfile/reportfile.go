// Package reportfile is the file in which a collector keeps what abuse reports say beyond the contact log. That is
// personal data, so the file is encrypted, and only the key holder's tools read it.
package reportfile

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/cipher"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"time"

	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/flow"
)

// Details are what a row says of the infected device and its connection. Each may be zero.
type Details struct {
	Device        string `json:"device,omitempty"` // vendor, model and type
	DeviceName    string `json:"device_name,omitempty"`
	UserAgent     string `json:"user_agent,omitempty"`
	RequestedHost string `json:"requested_host,omitempty"`
	// Destination is the other end of the connection. For a sinkhole or a honeypot, it is the reporter's own server.
	Destination netip.Addr `json:"destination,omitzero"`
}

// Row is a row of a report.
type Row struct {
	Feed    string     `json:"feed"`
	File    string     `json:"file,omitempty"`
	Time    time.Time  `json:"time"`
	Address netip.Addr `json:"address"`
	Port    uint16     `json:"port,omitempty"`
	Family  string     `json:"family,omitempty"`
	Why     string     `json:"why,omitempty"` // it has no holder
	Details Details    `json:"details,omitzero"`
}

// Content is what the file has.
type Content struct {
	// Reported has the rows of the contact log that have details.
	Reported []Row `json:"reported,omitempty"`
	// NoHolder has the rows about customers' addresses that name nobody, the newest first.
	NoHolder []Row `json:"no_holder,omitempty"`
	// Discredited has rows from the future, whose files are refused for good.
	Discredited []Row `json:"discredited,omitempty"`
}

// DetailsOf returns those of the reported row with a time and a source port, whose address is in host.
func (c *Content) DetailsOf(host netip.Prefix, port uint16, at time.Time) Details {
	for i := range c.Reported {
		if r := &c.Reported[i]; r.Port == port && r.Time.Equal(at) && host.Contains(r.Address) {
			return r.Details
		}
	}
	return Details{}
}

// Path returns that of the report file that belongs to a table of subscribers, "" for none.
func Path(subscribersFile string) string {
	if subscribersFile == "" {
		return ""
	}
	return subscribersFile + "-reports"
}

// The file has the magic, the key generation in 4 bytes, and gzipped JSON that this generation has sealed.
const magic = "FHREPORTS1"

var errDamaged = errors.New("damaged, or of another key file")

// Keys give the cipher of a generation.
type Keys interface {
	Cipher(flow.Generation) (cipher.AEAD, error)
}

// Read returns the report file at path, which is empty if there is no file.
func Read(path string, keys Keys) (*Content, error) {
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return new(Content), nil
	}
	if err != nil {
		return new(Content), err
	}
	c, err := open(content, keys)
	if err != nil {
		return new(Content), fmt.Errorf("%s: %w", path, err)
	}
	return c, nil
}

func open(content []byte, keys Keys) (*Content, error) {
	rest, ok := bytes.CutPrefix(content, []byte(magic))
	if !ok || len(rest) < 4 {
		return nil, errDamaged
	}
	aead, err := keys.Cipher(flow.Generation(binary.BigEndian.Uint32(rest)))
	if err != nil {
		return nil, err
	}
	packed, err := aead.Open(nil, nil, rest[4:], []byte(magic))
	if err != nil {
		return nil, errDamaged
	}
	text, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	c := new(Content)
	return c, json.NewDecoder(text).Decode(c)
}

// Writer keeps the file up to date. It is not safe for concurrent use.
type Writer struct {
	Path       string // "" for no file
	Generation flow.Generation
	Cipher     cipher.AEAD // of that generation

	written []byte // the JSON in the file
}

// Write replaces the file, unless it has this content. An empty one needs no file.
func (w *Writer) Write(c *Content) error {
	text, err := json.Marshal(c)
	if err != nil || w.Path == "" || bytes.Equal(text, w.written) {
		return err
	}
	if isEmpty := string(text) == "{}"; isEmpty {
		err = os.Remove(w.Path)
		if errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	} else {
		err = atomicfile.Write(w.Path, func(file io.Writer) error { return w.seal(file, text) })
	}
	if err == nil {
		w.written = text
	}
	return err
}

func (w *Writer) seal(file io.Writer, text []byte) error {
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, err := packer.Write(text)
	if err := cmp.Or(err, packer.Close()); err != nil {
		return err
	}
	head := binary.BigEndian.AppendUint32([]byte(magic), uint32(w.Generation))
	_, err = file.Write(w.Cipher.Seal(head, nil, packed.Bytes(), []byte(magic)))
	return err
}
