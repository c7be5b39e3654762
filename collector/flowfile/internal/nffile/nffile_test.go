package nffile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"

	"github.com/flowhound/flowhound/internal/peer"
)

// These tests build what the installed nfcapd may be unable to write. Package flowfile tests real files.

// record returns a record or an extension.
func record(kind uint16, body ...byte) []byte {
	b := le.AppendUint16(nil, kind)
	b = le.AppendUint16(b, uint16(recordHeaderSize+len(body)))
	return append(b, body...)
}

// sampledFlow returns a flow of exporter 1 with as many bytes as packets.
func sampledFlow(packets uint64, extensions ...[]byte) []byte {
	generic := make([]byte, 48)
	le.PutUint64(generic[24:], packets)
	le.PutUint64(generic[32:], packets)
	extensions = append(extensions, record(genericExtension, generic...))
	header := []byte{0: byte(len(extensions)), 4: 1, 6: flagSampled, 7: 10}
	return record(flowRecord, slices.Concat(header, slices.Concat(extensions...))...)
}

func sampler(exporter byte, rate uint32) []byte {
	return record(samplerRecord, le.AppendUint32([]byte{0: exporter, 12: 1, 15: 0}, rate-1)...)
}

// file returns a file of one block. For LZO and bzip2, which have no compressors here, it is invalid.
func file(method compression, records ...[]byte) []byte {
	block := slices.Concat(records...)
	switch method {
	case byZstd:
		encoder, _ := zstd.NewWriter(nil) // only options can fail
		block = encoder.EncodeAll(block, nil)
	case byLZ4:
		packed := make([]byte, lz4.CompressBlockBound(len(block)))
		n, _ := lz4.CompressBlock(block, packed, nil) // it has room
		block = packed[:n]
	}
	b := []byte{0: 0x0c, 1: 0xa5, 2: 2, 16: byte(method), 36: 1, 39: 0}
	b = le.AppendUint32(b, uint32(len(records)))
	b = le.AppendUint32(b, uint32(len(block)))
	b = le.AppendUint32(b, recordBlock)
	return append(b, block...)
}

func (r *Reader) all(content []byte) (flows []Flow, err error) {
	err = r.Read(bufio.NewReader(bytes.NewReader(content)), func(f *Flow) error {
		flows = append(flows, *f)
		return nil
	})
	return flows, err
}

func TestRates(t *testing.T) {
	f := func(name, want string, records ...[]byte) {
		flows, err := new(Reader).all(file(byZstd, records...))
		var got []uint32
		for _, f := range flows {
			got = append(got, f.Rate)
		}
		if err != nil || fmt.Sprint(got) != want {
			t.Errorf("%s: got %v and %v, want %s", name, got, err, want)
		}
	}
	f("before the sampler", "[0 100]", sampledFlow(100), sampler(1, 100), sampledFlow(100))
	f("another exporter's", "[0]", sampler(2, 100), sampledFlow(100))
	f("several", "[1000 100 0]", sampler(1, 1000), sampler(1, 100), sampledFlow(2000), sampledFlow(300), sampledFlow(7))
	f("absurd", "[0]", sampler(1, 1<<31), sampledFlow(1<<31))
	f("of nfdump 1.7.0", "[64]", record(oldSamplerRecord, []byte{4: 64, 10: 1, 11: 0}...), sampledFlow(64))
}

func TestAddressesOfBothFamilies(t *testing.T) {
	ipv4 := record(ipv4Extension, 1, 2, 0, 192, 2, 2, 0, 192)
	ipv6 := record(ipv6Extension, []byte{6: 1, 7: 0x20, 8: 1, 31: 0}...)
	none4 := record(ipv4Extension, make([]byte, 8)...)
	none6 := record(ipv6Extension, make([]byte, 32)...)
	flows, err := new(Reader).all(file(byLZ4, sampledFlow(1, ipv4, none6), sampledFlow(1, none4, record(999, 1), ipv6)))
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(flows[0].Src.NetIP(), flows[1].Src.NetIP()); got != "192.0.2.1 2001::1" {
		t.Errorf("got %s, want the addresses that are not zero", got)
	}
}

func TestUnreadable(t *testing.T) {
	whole := file(uncompressed, sampledFlow(1))
	with := func(at int, values ...byte) []byte {
		b := slices.Clone(whole)
		copy(b[at:], values)
		return b
	}
	f := func(content []byte, want string) {
		if _, err := new(Reader).all(content); !errors.Is(err, ErrUnreadable) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	f(with(0, 0xa5, 0x0c), "big-endian")
	f(with(2, 1), "layout 1")
	f(with(2, 3), "layout 3")
	f(with(16, 9), "unknown method 9")
	f(with(17, 1), "encrypted")
	f(with(36, 3), "2 blocks are missing")
	f(with(40, 0), "follow the last record")
	f(with(40, 2), "does not fit into its block")
	f(with(47, 1), "want at most")
	f(with(48, 2), "block of the unknown type 2")
	f(file(uncompressed, record(16)), "record of the unknown type 16")
	f(file(uncompressed, sampledFlow(1, record(ipv6Extension, 1))), "extension 3: 1 bytes, want 32")
	for n := range len(whole) {
		f(whole[:n], "")
	}
}

// seedFiles returns a file for each compression, with all extensions.
func seedFiles() (files [][]byte) {
	var extensions [][]byte
	for kind, size := range leastSizes {
		extensions = append(extensions, record(uint16(kind), make([]byte, size)...))
	}
	for method := range byZstd + 1 {
		files = append(files, file(method, sampler(1, 10), sampler(1, 100), sampledFlow(100, extensions...)))
	}
	return files
}

func wantFlowsOrUnreadable(t *testing.T, r *Reader, content []byte) {
	if _, err := r.all(content); err != nil && !errors.Is(err, ErrUnreadable) {
		t.Fatalf("%x: got %v, want %v", content, err, ErrUnreadable)
	}
}

func TestRandomDamage(t *testing.T) {
	rng := rand.New(rand.NewPCG(peer.Seed(t), 0))
	var r Reader
	for _, whole := range seedFiles() {
		for range 5000 {
			damaged := slices.Clone(whole)
			for range 1 + rng.IntN(4) {
				damaged[rng.IntN(len(damaged))] = byte(rng.IntN(256) >> rng.IntN(8))
			}
			wantFlowsOrUnreadable(t, &r, damaged)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, whole := range seedFiles() {
		f.Add(whole)
	}
	var r Reader
	f.Fuzz(func(t *testing.T, content []byte) { wantFlowsOrUnreadable(t, &r, content) })
}
