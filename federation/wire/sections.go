package wire

import (
	"encoding/binary"
	"errors"

	"github.com/flowhound/flowhound/internal/flow"
)

// Behind its contacts a batch has sections, which releases until fcf0ef1 pass over:
//
//	section = kind:u8 length:u32 payload
//
// They are in the order of their kinds, and one that would have only zeros is left out. A reader stops
// at a kind that it does not know, so a later release can add one without a new version.
const (
	// marksSection has a byte for each contact: its rate in 7 bits, and above them whether it is opened.
	marksSection = 1
	// countsSection has, for each contact with a burst or skipped targets, its place as u16, then SYNs,
	// sockets, and silent, answered and retried targets as u32.
	countsSection = 2
	// flowsSection has the newest flows of each contact, see flows.go.
	flowsSection = 3
	// traitsSection has, for each contact with traits, its place as u16, the amplifier's port as u16, and
	// a byte with privateTrait and loggedInTrait. Its upper six bits count the sprayed addresses, in steps.
	traitsSection = 4
	// foldedSection has the counts of visits that are not in the log, see folded.go.
	foldedSection = 5

	sectionHead = 1 + 4
	markBytes   = 1
	openedMark  = 1 << 7
	countsBytes = 2 + 5*4
	traitsBytes = 2 + 2 + 1

	privateTrait, loggedInTrait = 1, 2
	sprayedShift                = 2
)

var errSection = errors.New("a section does not fit the contacts")

// markOf has no branch: its numbers are wider than a byte, which no conditional move takes.
func markOf(c *flow.Contact) byte {
	mark := min(uint32(c.Rate), uint32(flow.UnknownRate))
	if c.Opened {
		mark |= openedMark
	}
	return byte(mark)
}

// appendCounts appends those of the contact at a place of its batch.
func appendCounts(b []byte, place int, c *flow.Contact) []byte {
	b = binary.LittleEndian.AppendUint16(b, uint16(place))
	for _, n := range [...]uint32{c.Burst.Syns, c.Burst.Sockets, c.Skipped.Silent, c.Skipped.Answered, c.Skipped.Retried} {
		b = binary.LittleEndian.AppendUint32(b, n)
	}
	return b
}

// appendTraits appends the traits of the contact at a place of its batch.
func appendTraits(b []byte, place int, t flow.Traits) []byte {
	bits := byte(t.Sprayed/flow.SprayStep) << sprayedShift
	if t.Private {
		bits |= privateTrait
	}
	if t.LoggedIn {
		bits |= loggedInTrait
	}
	b = binary.LittleEndian.AppendUint16(b, uint16(place))
	b = binary.LittleEndian.AppendUint16(b, t.Amplifier)
	return append(b, bits)
}

func appendSection(b []byte, kind byte, payload []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(append(b, kind), uint32(len(payload))), payload...)
}

// readSections fills in what the sections say of a batch's contacts.
func readSections(out []flow.Contact, b []byte) error {
	readers := [...]func([]flow.Contact, []byte) error{
		marksSection - 1: readMarks, countsSection - 1: readCounts, flowsSection - 1: readFlows, traitsSection - 1: readTraits,
		foldedSection - 1: readFolded,
	}
	for i, read := range readers {
		if len(b) == 0 || int(b[0]) != i+1 {
			continue
		}
		if len(b) < sectionHead || uint64(binary.LittleEndian.Uint32(b[1:])) > uint64(len(b)-sectionHead) {
			return errShort
		}
		end := sectionHead + int(binary.LittleEndian.Uint32(b[1:]))
		if err := read(out, b[sectionHead:end]); err != nil {
			return err
		}
		b = b[end:]
	}
	return nil
}

func readMarks(out []flow.Contact, b []byte) error {
	if len(b) != len(out) {
		return errSection
	}
	for i, mark := range b {
		out[i].Rate, out[i].Opened = flow.Rate(mark&^openedMark), mark&openedMark != 0
	}
	return nil
}

func readCounts(out []flow.Contact, b []byte) error {
	for ; len(b) > 0; b = b[countsBytes:] {
		if len(b) < countsBytes || int(binary.LittleEndian.Uint16(b)) >= len(out) {
			return errSection
		}
		number := func(i int) uint32 { return binary.LittleEndian.Uint32(b[2+4*i:]) }
		c := &out[binary.LittleEndian.Uint16(b)]
		c.Burst, c.Skipped = flow.Burst{Syns: number(0), Sockets: number(1)}, flow.Skipped{Silent: number(2), Answered: number(3), Retried: number(4)}
	}
	return nil
}

func readTraits(out []flow.Contact, b []byte) error {
	for ; len(b) > 0; b = b[traitsBytes:] {
		if len(b) < traitsBytes || int(binary.LittleEndian.Uint16(b)) >= len(out) {
			return errSection
		}
		out[binary.LittleEndian.Uint16(b)].Traits = flow.Traits{
			Amplifier: binary.LittleEndian.Uint16(b[2:]),
			Private:   b[4]&privateTrait != 0,
			LoggedIn:  b[4]&loggedInTrait != 0,
			Sprayed:   uint16(b[4]>>sprayedShift) * flow.SprayStep,
		}
	}
	return nil
}
