// Package scratch makes temporary files for subscribers' addresses. Such a file has no name, and is encrypted
// with a key that only this process has.
package scratch

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"io"
	"os"
)

// File is a temporary file that is written in parts, one after the other. It is not safe for concurrent use.
type File struct {
	file *os.File
	name string // of a file that the system could not remove while it is open
	key  cipher.Block
	size int64

	stream cipher.Stream // of the last part
	sealed []byte        // of the last write
}

// Create returns an empty file in the directory that TMPDIR names. Its first part has begun.
func Create() (f *File, err error) {
	f = new(File)
	var key [16]byte
	_, _ = rand.Read(key[:]) // it never fails
	if f.key, err = aes.NewCipher(key[:]); err != nil {
		return nil, err
	}
	if f.file, err = os.CreateTemp("", "flowhound-"); err != nil {
		return nil, err
	}
	if os.Remove(f.file.Name()) != nil {
		f.name = f.file.Name()
	}
	f.BeginPart()
	return f, nil
}

// Size returns the number of bytes that were written.
func (f *File) Size() int64 { return f.size }

// BeginPart begins a part at the end of the file.
func (f *File) BeginPart() { f.stream = f.streamAt(f.size) }

// Write appends to the last part. After an error, only Close may follow.
func (f *File) Write(plain []byte) (int, error) {
	f.sealed = append(f.sealed[:0], plain...)
	f.stream.XORKeyStream(f.sealed, f.sealed)
	n, err := f.file.Write(f.sealed)
	f.size += int64(n)
	return n, err
}

// Part returns a reader of the part between two offsets.
func (f *File) Part(from, to int64) io.Reader {
	return cipher.StreamReader{S: f.streamAt(from), R: io.NewSectionReader(f.file, from, to-from)}
}

// streamAt returns the key stream of the part that begins at an offset.
func (f *File) streamAt(from int64) cipher.Stream {
	var iv [aes.BlockSize]byte
	binary.BigEndian.PutUint64(iv[:], uint64(from))
	return cipher.NewCTR(f.key, iv[:])
}

// Close removes the file. f may be nil.
func (f *File) Close() error {
	if f == nil {
		return nil
	}
	err := f.file.Close()
	if f.name != "" {
		err = errors.Join(err, os.Remove(f.name))
	}
	return err
}
