// Package spool keeps any number of values for later, in little memory. They have subscribers' addresses,
// so its temporary file has no name, and is encrypted with a key that only this process has.
package spool

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"unsafe"

	"github.com/klauspost/compress/s2"
)

// chunk is how many values are in memory.
const chunk = 1 << 15

// Spool is a queue of values, which must have no pointers. The zero value is empty. It is not safe for
// concurrent use.
type Spool[T any] struct {
	newest []T
	chunks int      // in the file
	file   *os.File // nil until the first chunk is full
	name   string   // of a file that the system could not remove while it is open
	key    cipher.Block
	out    *s2.Writer
}

// Add appends a value.
func (s *Spool[T]) Add(value T) error {
	s.newest = append(s.newest, value)
	if len(s.newest) < chunk {
		return nil
	}
	if s.file == nil {
		if err := s.create(); err != nil {
			return explain(err)
		}
	}
	_, err := s.out.Write(bytesOf(s.newest))
	s.newest = s.newest[:0]
	s.chunks++
	return explain(err)
}

func (s *Spool[T]) create() (err error) {
	var key [16]byte
	_, _ = rand.Read(key[:]) // it never fails
	if s.key, err = aes.NewCipher(key[:]); err != nil {
		return err
	}
	if s.file, err = os.CreateTemp("", "flowhound-held-"); err != nil {
		return err
	}
	if os.Remove(s.file.Name()) != nil {
		s.name = s.file.Name()
	}
	s.out = s2.NewWriter(cipher.StreamWriter{S: s.stream(), W: s.file}, s2.WriterConcurrency(1))
	return nil
}

// stream returns the key stream. A key has only this one, so it needs no nonce.
func (s *Spool[T]) stream() cipher.Stream { return cipher.NewCTR(s.key, make([]byte, aes.BlockSize)) }

// Drain calls use with all values in order, some at a time. Only Close may follow.
func (s *Spool[T]) Drain(use func([]T) error) error {
	if s.file == nil {
		return use(s.newest)
	}
	if err := s.out.Flush(); err != nil {
		return explain(err)
	}
	if _, err := s.file.Seek(0, io.SeekStart); err != nil {
		return explain(err)
	}
	in := s2.NewReader(cipher.StreamReader{S: s.stream(), R: s.file})
	values := make([]T, chunk)
	for range s.chunks {
		if _, err := io.ReadFull(in, bytesOf(values)); err != nil {
			return explain(err)
		}
		if err := use(values); err != nil {
			return err
		}
	}
	return use(s.newest)
}

// Close empties the spool and removes its file.
func (s *Spool[T]) Close() (err error) {
	if s.file != nil {
		err = s.file.Close()
	}
	if s.name != "" {
		err = errors.Join(err, os.Remove(s.name))
	}
	*s = Spool[T]{}
	return explain(err)
}

func bytesOf[T any](values []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(&values[0])), uintptr(len(values))*unsafe.Sizeof(values[0]))
}

func explain(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("keep flow records in a temporary file (TMPDIR sets its directory): %w", err)
}
