package visit

import "math"

// clock tells whether a pair calls at regular intervals. It is a cumulative sum test (Page 1954): each pause
// that is like the usual one adds points, and each other one takes some. It only has to be generous, because
// the detector judges the calls that pass.
type clock struct {
	last   uint16 // the newest call, in ticks
	usual  uint8  // a moving mean of the pauses, in steps; 0 before the first
	points uint8  // below regularBit
}

const (
	tickMS    = 4000 // 16 bits of them span three days
	hourTicks = 3_600_000 / tickMS
	// steps divide each doubling of a pause, so that one step is 4 %.
	steps = 16

	// A pair is regular from enough points on, until it has none left. Else the detector would see only
	// the even stretches of random visits, and take them for a beacon.
	enough, most = 16, 24
	regularBit   = 0x80
)

func tickOf(ms int64) uint16 { return uint16(ms / tickMS) }

func (k *clock) isRegular() bool { return k.points&regularBit != 0 }

// hasPause reports whether the pair has called at two times or more.
func (k *clock) hasPause() bool { return k.usual != 0 }

// isReturn reports whether a contact is in another half hour than the newest call. A page view is shorter.
func (k *clock) isReturn(tick uint16) bool {
	const halfHour = hourTicks / 2
	return tick/halfHour != k.last/halfHour
}

// call takes the next call.
func (k *clock) call(tick uint16) {
	pause := tick - k.last
	if isEarlier := pause > math.MaxUint16-hourTicks; isEarlier {
		return
	}
	k.last = tick
	if isSameCall := pause <= 1; isSameCall {
		return
	}
	length := min(int(steps*math.Log2(float64(pause))), math.MaxUint8)
	if k.usual == 0 {
		k.usual = uint8(length)
		return
	}
	off := length - int(k.usual)
	k.add(pointsOf(max(off, -off)))
	if k.points == 0 {
		k.usual = uint8(length)
	} else {
		k.usual = uint8(int(k.usual) + off/3)
	}
}

// pointsOf returns the points of a pause that is so many steps off the usual one.
func pointsOf(off int) int {
	switch {
	case off <= 1:
		return 8
	case off <= 5:
		return 4
	case off <= 10:
		return 2
	case off <= 18: // a call is lost, or the jitter is 50 %
		return -2
	}
	return -10
}

func (k *clock) add(points int) {
	sum := min(max(int(k.points&^regularBit)+points, 0), most)
	isRegular := sum >= enough || sum > 0 && k.isRegular()
	k.points = uint8(sum)
	if isRegular {
		k.points |= regularBit
	}
}
