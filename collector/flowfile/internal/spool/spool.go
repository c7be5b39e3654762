// Package spool keeps any number of values for later, in little memory. It uses a [scratch.File].
package spool

import (
	"fmt"
	"io"
	"unsafe"

	"github.com/klauspost/compress/s2"

	"github.com/flowhound/flowhound/internal/scratch"
)

// chunk is how many values are in memory.
const chunk = 1 << 15

// Spool is a queue of values, which must have no pointers. The zero value is empty. It is not safe for
// concurrent use.
type Spool[T any] struct {
	newest []T
	chunks int           // in the file
	file   *scratch.File // nil until the first chunk is full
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
	if s.file, err = scratch.Create(); err != nil {
		return err
	}
	s.out = s2.NewWriter(s.file, s2.WriterConcurrency(1))
	return nil
}

// Drain calls use with all values in order, some at a time. Only Close may follow.
func (s *Spool[T]) Drain(use func([]T) error) error {
	if s.file == nil {
		return use(s.newest)
	}
	if err := s.out.Flush(); err != nil {
		return explain(err)
	}
	in := s2.NewReader(s.file.Part(0, s.file.Size()))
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
func (s *Spool[T]) Close() error {
	err := s.file.Close()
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
