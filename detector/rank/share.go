package rank

import "math/bits"

// share is what each neighbour reads of a host: its rank, divided by the links that carry
// it. Shares are whole numbers, so that their sums are the same in any order: whoever adds
// them, and in however many parts. Five digits need four bytes.
type share interface{ float32 | float64 }

// fiveDigits is the tolerance from which shares of four bytes do. Each is then off by up to
// 6e-8 of it, or by a ten-millionth of the average rank.
const fiveDigits = 1e-6

// finest is one as a whole number of the finest kind. A sum of ranks is at most 1, that of
// their changes at most 2.
const finest = 1 << 61

// unitsFor returns how many units of shares are one: such that the average rank still has
// 22 bits if shares have four bytes.
func unitsFor[T share](hosts int) float64 {
	if _, exact := any(T(0)).(float64); exact {
		return finest
	}
	return float64(uint64(1) << min(61, 22+bits.Len(uint(hosts))))
}

// whole returns x in units, rounded to what T can hold.
func whole[T share](x, units float64) T { return T(int64(float64(x*units) + 0.5)) }
