// Package nffile reads the files that nfcapd, sfcapd and nfdump 1.7 write on little-endian machines.
// The layout is that of nfdump's nffileV2.h, nfxV3.h and exporter.h:
//
//	file:   header, blocks
//	block:  header, records, which are compressed together
//	record: type, size, and a flow or facts about the exporters
//	flow:   header, extensions, each with a type and a size
package nffile

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
)

// ErrUnreadable is in the error of a file that is damaged, or has something that this package does not know.
var ErrUnreadable = errors.New("unreadable nfcapd file")

func unreadable(format string, args ...any) error {
	return fmt.Errorf("%w: %w", ErrUnreadable, fmt.Errorf(format, args...))
}

var le = binary.LittleEndian

// How files begin.
var (
	magic        = []byte{0x0c, 0xa5}
	swappedMagic = []byte{0xa5, 0x0c}
	layout2      = []byte{0x0c, 0xa5, 2, 0}
)

const (
	fileHeaderSize   = 40
	blockHeaderSize  = 12
	recordHeaderSize = 4 // also of an extension
	// mostBlockSize is nfdump's own limit, before and after compression.
	mostBlockSize = 5 << 20
)

// Types and flags of blocks.
const (
	recordBlock      = 3
	arrayBlock       = 4 // has tables such as nfdump's geolocation, and no flows
	flagUncompressed = 1
)

// Types of records.
const (
	exporterRecord      = 7
	exporterStatsRecord = 8
	oldSamplerRecord    = 9
	flowRecord          = 11
	applicationRecord   = 12
	interfaceNameRecord = 13
	vrfNameRecord       = 14
	samplerRecord       = 15
	slackRecord         = 256
	identRecord         = 0x8001
	statsRecord         = 0x8002
)

// Is reports whether a file that begins so is one of nfdump's, of any version.
func Is(begin []byte) bool {
	return bytes.HasPrefix(begin, magic) || bytes.HasPrefix(begin, swappedMagic)
}

// Reader reads files one after the other, with the same buffers. The zero value is ready. It is not safe
// for concurrent use.
type Reader struct {
	stored   []byte // a block as the file has it
	unpacker unpacker
	flow     Flow

	// Of the current file:
	compression compression
	blocksLeft  int64 // by its header, which has 0 while nfcapd writes the file
	samplers    samplers
}

// Read calls emit with each flow of a file, or of several that are concatenated. A flow is valid during
// the call only. The error is that of emit, or has [ErrUnreadable].
func (r *Reader) Read(in *bufio.Reader, emit func(*Flow) error) error {
	err := r.readHeader(in)
	for err == nil {
		next, peekErr := in.Peek(len(layout2))
		isAtEnd := len(next) == 0 && errors.Is(peekErr, io.EOF)
		isNextFile := bytes.Equal(next, layout2) // no block has room for that many flows
		switch {
		case (isAtEnd || isNextFile) && r.blocksLeft > 0:
			return unreadable("%d blocks are missing at the end", r.blocksLeft)
		case isAtEnd:
			return nil
		case isNextFile:
			err = r.readHeader(in)
		default:
			err = r.readBlock(in, emit)
		}
	}
	return err
}

// next returns the next bytes of a file. They are valid until the next call.
func (r *Reader) next(in io.Reader, n int) ([]byte, error) {
	r.stored = slices.Grow(r.stored[:0], n)[:n]
	_, err := io.ReadFull(in, r.stored)
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return nil, unreadable("%w", err)
	}
	return r.stored, nil
}

func (r *Reader) readHeader(in io.Reader) error {
	header, err := r.next(in, fileHeaderSize)
	if err != nil {
		return err
	}
	layout := le.Uint16(header[2:])
	isEncrypted := header[17] != 0
	switch {
	case !Is(header):
		return unreadable("it has no header")
	case !bytes.HasPrefix(header, magic):
		return unreadable("written on a big-endian machine")
	case layout != 2:
		return unreadable("layout %d, want 2, as nfdump 1.7 writes", layout)
	case isEncrypted:
		return unreadable("it is encrypted")
	}
	r.compression = compression(header[16])
	appendixBlocks := le.Uint16(header[18:])
	dataBlocks := le.Uint32(header[36:])
	r.blocksLeft = int64(dataBlocks) + int64(appendixBlocks)
	r.samplers = samplers{}
	return nil
}

func (r *Reader) readBlock(in io.Reader, emit func(*Flow) error) error {
	header, err := r.next(in, blockHeaderSize)
	if err != nil {
		return err
	}
	count := le.Uint32(header)
	size := le.Uint32(header[4:])
	kind := le.Uint16(header[8:])
	isCompressed := le.Uint16(header[10:])&flagUncompressed == 0
	if kind != recordBlock && kind != arrayBlock {
		return unreadable("block of the unknown type %d", kind)
	}
	if size > mostBlockSize {
		return unreadable("block of %d bytes, want at most %d", size, mostBlockSize)
	}
	block, err := r.next(in, int(size))
	if err != nil {
		return err
	}
	r.blocksLeft--
	if kind == arrayBlock || size == 0 {
		return nil
	}
	if isCompressed {
		if block, err = r.unpacker.unpack(r.compression, block); err != nil {
			return unreadable("decompress block: %w", err)
		}
	}
	return r.readRecords(block, count, emit)
}

func (r *Reader) readRecords(block []byte, count uint32, emit func(*Flow) error) error {
	for range count {
		kind, body, rest, ok := cut(block)
		if !ok {
			return unreadable("a record does not fit into its block")
		}
		if err := r.readRecord(kind, body, emit); err != nil {
			return err
		}
		block = rest
	}
	if len(block) > 0 {
		return unreadable("%d bytes follow the last record of a block", len(block))
	}
	return nil
}

func (r *Reader) readRecord(kind uint16, body []byte, emit func(*Flow) error) error {
	switch kind {
	case flowRecord:
		if err := r.flow.decode(body, r.samplers); err != nil {
			return err
		}
		return emit(&r.flow)
	case samplerRecord:
		return r.samplers.decode(body)
	case oldSamplerRecord:
		return r.samplers.decodeOld(body)
	case exporterRecord, exporterStatsRecord, applicationRecord, interfaceNameRecord, vrfNameRecord, slackRecord, identRecord, statsRecord:
		return nil
	}
	return unreadable("record of the unknown type %d", kind)
}

// cut returns the record or extension that b begins with, and what follows it.
func cut(b []byte) (kind uint16, body, rest []byte, ok bool) {
	if len(b) < recordHeaderSize {
		return 0, nil, nil, false
	}
	size := int(le.Uint16(b[2:]))
	if size < recordHeaderSize || size > len(b) {
		return 0, nil, nil, false
	}
	return le.Uint16(b), b[recordHeaderSize:size], b[size:], true
}
