package subscribers

import (
	"bufio"
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
)

// A journal is a file of records that only grows, until it is replaced as a whole:
//
//	magic:8 generation:u8 block…
//	block = length:u32 records, sealed with the cipher of the generation
//
// The first block is empty, and shows whether the key is the right one. A crash can leave a part of the last.
const (
	magic      = "FHSUBS2\n"
	magic12    = "FHSUBS1\n" // of format 12, which is only read
	headerSize = len(magic) + 1
	// blockSize is from how many bytes on a block is full.
	blockSize = 1 << 20
	maxBlock  = 1 << 30
)

// ErrDamaged occurs when a journal is not what a collector with these keys wrote.
var ErrDamaged = errors.New("damaged, or written with another key file")

// ArchivePath returns the file that keeps the names of a former key generation.
func ArchivePath(path string, g flow.Generation) string { return path + "." + strconv.Itoa(int(g)) }

func writeHeader(w io.Writer, g flow.Generation, aead cipher.AEAD) error {
	if _, err := w.Write(append([]byte(magic), byte(g))); err != nil {
		return err
	}
	return writeBlock(w, aead, nil)
}

func writeBlock(w io.Writer, aead cipher.AEAD, records []byte) error {
	size := len(records) + aead.Overhead()
	b := binary.BigEndian.AppendUint32(make([]byte, 0, 4+size), uint32(size))
	_, err := w.Write(aead.Seal(b, nil, records, nil))
	return err
}

// journal is an open file that is being read.
type journal struct {
	file       *os.File
	generation flow.Generation
	aead       cipher.AEAD
	offset     int64 // of the next block
	isFormat12 bool
}

// openJournal returns [pseudonym.ErrNoGeneration] if the file's key is erased.
func openJournal(path string, keys *pseudonym.Keys) (*journal, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	j := &journal{file: f}
	if err := j.readHeader(keys); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w", path, err), f.Close())
	}
	return j, nil
}

func (j *journal) readHeader(keys *pseudonym.Keys) (err error) {
	var header [headerSize]byte
	if _, err := io.ReadFull(j.file, header[:]); err != nil {
		return ErrDamaged
	}
	j.isFormat12 = string(header[:len(magic)]) == magic12
	if !j.isFormat12 && string(header[:len(magic)]) != magic {
		return ErrDamaged
	}
	j.generation = flow.Generation(header[len(magic)])
	if j.aead, err = keys.Cipher(j.generation); err != nil {
		return err
	}
	first := make([]byte, 4+j.aead.Overhead())
	if _, err := io.ReadFull(j.file, first); err != nil {
		return ErrDamaged
	}
	if _, err := j.aead.Open(nil, nil, first[4:], nil); err != nil {
		return ErrDamaged
	}
	j.offset = int64(headerSize + len(first))
	return nil
}

// readInto loads the whole blocks that it has not read yet. After a damaged block it goes on, and returns
// [ErrDamaged] at the end.
func (j *journal) readInto(t *Table) (damage error) {
	info, err := j.file.Stat()
	if err != nil {
		return err
	}
	r := bufio.NewReader(io.NewSectionReader(j.file, j.offset, info.Size()-j.offset))
	var length [4]byte
	var block []byte
	for j.offset+4 <= info.Size() {
		if _, err := io.ReadFull(r, length[:]); err != nil {
			return err
		}
		size := int64(binary.BigEndian.Uint32(length[:]))
		if size > maxBlock {
			return ErrDamaged
		}
		if j.offset+4+size > info.Size() {
			break
		}
		block = append(block[:0], make([]byte, size)...)
		if _, err := io.ReadFull(r, block); err != nil {
			return err
		}
		j.offset += 4 + size
		if j.loadBlock(t, block) != nil {
			damage = ErrDamaged
		}
	}
	return damage
}

func (j *journal) loadBlock(t *Table, sealed []byte) error {
	records, err := j.aead.Open(sealed[:0], nil, sealed, nil)
	if err != nil {
		return err
	}
	if j.isFormat12 {
		if records, err = fromFormat12(records); err != nil {
			return err
		}
	}
	if records, err = t.only.filter(records); err != nil {
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.load(records)
}
