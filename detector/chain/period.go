package chain

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
)

// Period is the pause and the request that the answered calls of a pair keep returning to. A [State] has means
// over all calls, which one upload in twenty spoils. A Period ignores such stray calls: a majority vote finds
// a candidate, and only the calls that match it refine it. The zero Period has no candidate.
type Period struct {
	pause     uint16 // its logarithm, in 1/periodStep
	deviation uint16 // of the matching pauses, in the same unit
	request   uint8  // the median [Call.Size] of the matching calls
	exchange  uint8  // their median [ExchangeSize]
	matches   uint8  // up to full
	votes     uint8  // the candidate's lead, and matchedBit
}

// PeriodSize is the length of a Period in memory and in binary form, in bytes.
const PeriodSize = 8

const (
	// periodStep makes a unit 0.02 % of a pause, and lets 16 bits hold five days.
	periodStep = 5000
	// tolerance is by how much a pause may differ from the candidate's, and still match.
	tolerance = periodStep / 4
	// memory is the number of matches that the estimates average over.
	memory = 32

	// repeatVotes are those of a second match in a row, while any other call takes one away. A single match gets
	// none: two devices on one schedule make every other pause the same.
	repeatVotes = 4
	mostLead    = 63     // so that a new period replaces one that has ended
	matchedBit  = 1 << 7 // the newest call matched
)

// What a Period takes to be clear. Random calls also match now and then, but rarely twice in a row, and they
// fill the whole tolerance.
const (
	clearMatches = 10
	clearLead    = 3 * repeatVotes
	clearJitter  = .08
)

// Add takes the next call and its [ExchangeSize]. before is the pair's state without that call.
func (p *Period) Add(before State, c Call, exchange uint8) {
	seconds := int64(c.At) - int64(before.last)
	isNextBeat := before != (State{}) && seconds > together
	if !isNextBeat || !c.Answered { // retries at a server that is down have their own pace
		return
	}
	pause := int(min(math.Round(periodStep*math.Log(float64(seconds))), math.MaxUint16))
	offset := pause - int(p.pause)
	switch {
	case abs(offset) <= tolerance && areNear(c.Size, p.request):
		p.vote()
		p.refinePause(offset)
		p.refineExchange(exchange)
		p.request = towards(p.request, c.Size)
	case p.lead() > 0:
		p.votes = p.lead() - 1
	default:
		*p = Period{pause: uint16(pause), request: c.Size, exchange: exchange, matches: 1, votes: matchedBit}
	}
}

func (p Period) lead() uint8 { return p.votes &^ matchedBit }

// vote counts a match.
func (p *Period) vote() {
	if p.votes&matchedBit != 0 {
		p.votes = min(p.lead()+repeatVotes, mostLead)
	}
	p.votes |= matchedBit
	p.matches = min(p.matches+1, full)
}

// refinePause moves the estimates towards a pause at some offset. The offset is clipped, as in Huber's
// M-estimator, so that the rounds which an upload delays do not move a timer off its schedule.
func (p *Period) refinePause(offset int) {
	limit := 2*int(p.deviation) + periodStep/100
	offset = min(max(offset, -limit), limit)
	weight := min(int(p.matches)/2+1, memory) // the first matches fade, as the candidate may have been a poor one
	p.pause = approach(p.pause, int(p.pause)+offset, weight)
	p.deviation = approach(p.deviation, abs(offset), weight)
}

// approach moves an estimate by 1/weight of the way to a value, rounded up so that it arrives.
func approach(estimate uint16, value, weight int) uint16 {
	way := value - int(estimate)
	step := uint16((abs(way) + weight - 1) / weight)
	if way < 0 {
		return estimate - step
	}
	return estimate + step
}

// refineExchange takes the [ExchangeSize] of a matching call.
func (p *Period) refineExchange(size uint8) {
	switch {
	case size == 0:
	case p.exchange == 0:
		p.exchange = size
	case p.matches < clearMatches/2: // the first matches may have been downloads
		p.exchange = min(p.exchange, size)
	default:
		p.exchange = towards(p.exchange, size)
	}
}

// towards moves an estimate one step towards a size, which leads to the median of all sizes.
func towards(estimate, size uint8) uint8 { return uint8(int(estimate) + cmp.Compare(size, estimate)) }

func abs(x int) int { return max(x, -x) }

// jitter is [Beat.Jitter] for the matching pauses.
func (p Period) jitter() float64 {
	const perDeviation = 1.25 // the standard deviation of a normal distribution, in mean absolute ones
	return perDeviation * float64(p.deviation) / periodStep
}

// IsClear reports whether the pair keeps the period.
func (p Period) IsClear() bool {
	return p.matches >= clearMatches && p.lead() >= clearLead && p.jitter() <= clearJitter
}

// ExchangeBytes returns the bytes of a usual call in both directions, rounded as by [State.CallBytes].
// It is 0 if no contact had both.
func (p Period) ExchangeBytes() uint64 {
	if p.exchange == 0 {
		return 0
	}
	return bytesOf(p.exchange)
}

// WithoutStrays returns the state that a pair would have from the calls alone that match its clear period.
func (s State) WithoutStrays(p Period) State {
	n := float64(p.matches)
	pause := max(math.Exp(float64(p.pause)/periodStep), shortest)
	sum := math.Round(n * pause)
	meanLog := math.Log(sum/n-together) - p.jitter()*p.jitter()/2 // to second order
	return State{
		last: s.last, hours: s.hours, since: s.since,
		pauses: p.matches, sum: uint32(sum), logs: uint32(n * max(meanLog, 0) * logStep),
		size: p.request, lead: p.matches, same: p.matches,
	}
}

// AppendBinary appends the period in its binary form, [PeriodSize] bytes. It never fails.
func (p Period) AppendBinary(b []byte) ([]byte, error) {
	b = binary.LittleEndian.AppendUint16(b, p.pause)
	b = binary.LittleEndian.AppendUint16(b, p.deviation)
	return append(b, p.request, p.exchange, p.matches, p.votes), nil
}

// UnmarshalBinary reads what AppendBinary wrote. It refuses counts that are out of range.
func (p *Period) UnmarshalBinary(b []byte) error {
	if len(b) != PeriodSize {
		return fmt.Errorf("period of a chain: %d bytes, want %d", len(b), PeriodSize)
	}
	read := Period{
		pause: binary.LittleEndian.Uint16(b), deviation: binary.LittleEndian.Uint16(b[2:]),
		request: b[4], exchange: b[5], matches: b[6], votes: b[7],
	}
	if read.deviation > tolerance || read.matches > full || read.lead() > mostLead {
		return fmt.Errorf("period of a chain: %w", errImpossible)
	}
	*p = read
	return nil
}
