package nffile

import (
	"bytes"
	"compress/bzip2"
	"errors"
	"fmt"
	"io"

	"github.com/anchore/go-lzo"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

// compression is the method by which all blocks of a file are compressed.
type compression uint8

const (
	uncompressed compression = iota
	byLZO
	byBzip2
	byLZ4
	byZstd
)

// unpacker decompresses blocks. The zero value is ready.
type unpacker struct {
	buffer []byte
	zstd   *zstd.Decoder // has no goroutines, so it needs no Close
}

// unpack returns the content of a block, which is valid until the next call.
func (u *unpacker) unpack(method compression, block []byte) ([]byte, error) {
	if method == uncompressed {
		return block, nil
	}
	if u.buffer == nil {
		u.buffer = make([]byte, mostBlockSize)
	}
	var n int
	var err error
	switch method {
	case byLZO:
		n, err = lzo.Decompress(block, u.buffer)
	case byBzip2:
		return u.unpackBzip2(block)
	case byLZ4:
		n, err = lz4.UncompressBlock(block, u.buffer)
	case byZstd:
		return u.unpackZstd(block)
	default:
		err = fmt.Errorf("unknown method %d", method)
	}
	if err != nil {
		return nil, err
	}
	return u.buffer[:n], nil
}

func (u *unpacker) unpackBzip2(block []byte) ([]byte, error) {
	out := bytes.NewBuffer(u.buffer[:0])
	_, err := io.CopyN(out, bzip2.NewReader(bytes.NewReader(block)), mostBlockSize+1)
	switch {
	case err == nil:
		return nil, fmt.Errorf("more than %d bytes", mostBlockSize)
	case errors.Is(err, io.EOF):
		return out.Bytes(), nil
	}
	return nil, err
}

func (u *unpacker) unpackZstd(block []byte) ([]byte, error) {
	if u.zstd == nil {
		decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true))
		if err != nil {
			return nil, err
		}
		u.zstd = decoder
	}
	return u.zstd.DecodeAll(block, u.buffer[:0])
}
