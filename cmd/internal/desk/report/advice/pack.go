package advice

import (
	"bytes"
	"compress/flate"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"

	"github.com/flowhound/flowhound/detector/api"
)

// Wording is the content of a file of texts. It has nearly all sentences of a notice, so as the preset
// dictionary of DEFLATE it shrinks one to a tenth.
type Wording []byte

// Wording returns the file that the texts were read from. It must not be changed.
func (t *Texts) Wording() Wording { return t.wording }

// ID tells wordings apart.
func (w Wording) ID() string {
	sum := sha256.Sum256(w)
	return hex.EncodeToString(sum[:8])
}

// Packer compresses the texts of many notices. It is not safe for concurrent use.
type Packer struct {
	Wording Wording
	writer  *flate.Writer // takes a megabyte, and so is reused
}

// Pack returns what [Wording.Unpack] takes.
func (p *Packer) Pack(a api.Advice) (_ []byte, err error) {
	var packed bytes.Buffer
	if p.writer == nil {
		if p.writer, err = flate.NewWriterDict(&packed, flate.BestCompression, p.Wording); err != nil {
			return nil, err
		}
	}
	p.writer.Reset(&packed)
	err = errors.Join(json.NewEncoder(p.writer).Encode(a), p.writer.Close())
	return packed.Bytes(), err
}

// Unpack returns a text that was packed with this wording.
func (w Wording) Unpack(packed []byte) (a api.Advice, err error) {
	err = json.NewDecoder(flate.NewReaderDict(bytes.NewReader(packed), w)).Decode(&a)
	return a, err
}
