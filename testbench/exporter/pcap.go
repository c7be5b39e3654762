package exporter

import (
	"bufio"
	"encoding/binary"
	"errors"
	"os"

	"github.com/flowhound/flowhound/internal/flow"
)

// pcap is a capture file of Ethernet frames with times in microseconds (libpcap's classic
// format, version 2.4). Whoever closes it hears of the first error.
type pcap struct {
	file *os.File
	w    *bufio.Writer
}

func createPcap(path string) (*pcap, error) {
	file, err := os.Create(path)
	if err != nil {
		return nil, err
	}
	p := &pcap{file, bufio.NewWriterSize(file, 1<<16)}
	p.numbers(0xa1b2c3d4, 4<<16|2, 0, 0, 65_535, 1) // UTC, and Ethernet
	return p, nil
}

func (p *pcap) numbers(all ...uint32) {
	for _, n := range all {
		_, _ = p.w.Write(binary.LittleEndian.AppendUint32(nil, n))
	}
}

// frame writes one frame, of which original bytes were on the wire.
func (p *pcap) frame(unixUS int64, frame []byte, original int) {
	p.numbers(uint32(unixUS/1_000_000), uint32(unixUS%1_000_000), uint32(len(frame)), uint32(original))
	_, _ = p.w.Write(frame)
}

func (p *pcap) close() error { return errors.Join(p.w.Flush(), p.file.Close()) }

// Traffic counts the frames of [WriteTraffic].
type Traffic struct{ Records, Packets, Bytes uint64 } // bytes of IP packets

// WriteTraffic writes the packets of flow records as a capture file that a
// real exporter can meter, and returns what the meter must find. A record
// becomes min(its packets, most) packets, headers only, with 1 µs between
// them, at the record's end: in the order of the records, and far within any
// active timeout. A meter that knows flows in one direction finds one flow a
// record if all five-tuples differ.
func WriteTraffic(path string, records []flow.Record, most int) (t Traffic, err error) {
	p, err := createPcap(path)
	if err != nil {
		return t, err
	}
	var frame []byte
	clock := int64(0)
	for _, r := range records {
		t.Records++
		length := int(min(r.Bytes/max(r.Packets, 1), 1500))
		clock = max(clock, r.EndMS*1000)
		flags, packets := r.TCPFlags, max(1, min(r.Packets, uint64(most)))
		for i := range packets {
			r.TCPFlags = flagsOf(flags, i, packets)
			frame = appendFrame(frame[:0], &r, length)
			length = max(length, len(frame)-ethernetLength)
			p.frame(clock, frame, ethernetLength+length)
			clock++
			t.Packets++
			t.Bytes += uint64(length)
		}
	}
	return t, p.close()
}

// flagsOf returns the TCP flags of the i-th of n packets, which all together
// show flags: the connection begins with the first and ends with the last.
func flagsOf(flags uint8, i, n uint64) uint8 {
	if i > 0 {
		flags &^= flow.TCPSyn
	}
	if i < n-1 {
		flags &^= flow.TCPFin | flow.TCPPsh
	}
	return flags
}
