// Package blind gives hosts names that several operators make together, so that none of them
// can find out the name of an address alone. It is the oblivious pseudorandom function of RFC
// 9497 (mode OPRF, suite ristretto255-SHA512), but that each operator in turn raises the blinded
// points to its own key:
//
//	name(x) = Hash(x, k₁·k₂·…·kₙ·HashToGroup(x))
//
// Who asks for a name learns no key, and who raises a point learns nothing of the address. The
// keys are drawn for one round of a league, and live in memory only.
package blind

import (
	"crypto/rand"
	"errors"
	"fmt"
	"runtime"
	"sync"

	"github.com/gtank/ristretto255"

	"github.com/flowhound/flowhound/internal/parallel"
)

const (
	// PointSize is the length of a point in bytes.
	PointSize = 32
	// BatchSize is the largest number of points that [Key.Names] has raised at a time.
	BatchSize = 32_000
)

// ErrPoint occurs when somebody sends what is no point: its encoding is not canonical, it is the
// identity, or it was cut short.
var ErrPoint = errors.New("not a point of ristretto255")

// Key is the secret of one operator for one round. It is safe for concurrent use.
type Key struct{ scalar *ristretto255.Scalar }

// NewKey draws a key.
func NewKey() *Key { return &Key{newScalar()} }

// newScalar draws a scalar, which is 0 with a probability of 2^−252.
func newScalar() *ristretto255.Scalar {
	var b [64]byte
	_, _ = rand.Read(b[:]) // never fails
	return must(ristretto255.NewScalar().SetUniformBytes(b[:]))
}

// must returns a value that the length of the bytes it was made of allows.
func must[T any](value T, err error) T {
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return value
}

// Raise raises the points of a partner to the key, in place, on all cores. If one of them is none
// it returns [ErrPoint], and the points are of no use.
func (k *Key) Raise(points []byte) error {
	return raise(points, func(int) *ristretto255.Scalar { return k.scalar })
}

// Valid reports whether [Key.Raise] would take the points.
func Valid(points []byte) bool {
	return len(points)%PointSize == 0 && each(len(points)/PointSize, func(i int) error {
		_, err := decode(points[i*PointSize:][:PointSize])
		return err
	}) == nil
}

// raise multiplies each point by a scalar, in place.
func raise(points []byte, by func(i int) *ristretto255.Scalar) error {
	if len(points)%PointSize != 0 {
		return fmt.Errorf("%d bytes of points: %w", len(points), ErrPoint)
	}
	return each(len(points)/PointSize, func(i int) error {
		b := points[i*PointSize:][:PointSize]
		p, err := decode(b)
		if err != nil {
			return fmt.Errorf("point %d of %d: %w", i+1, len(points)/PointSize, err)
		}
		copy(b, p.ScalarMult(by(i), p).Bytes())
		return nil
	})
}

var identity = ristretto255.NewIdentityElement()

func decode(b []byte) (*ristretto255.Element, error) {
	p, err := ristretto255.NewIdentityElement().SetCanonicalBytes(b)
	if err != nil || p.Equal(identity) == 1 { // with the identity all names would be one
		return nil, ErrPoint
	}
	return p, nil
}

// each calls f(0) … f(n-1) on all cores, and returns one of the errors.
func each(n int, f func(i int) error) (failed error) {
	var once sync.Once
	parallel.Ranges(n, 256, runtime.GOMAXPROCS(0), func(lo, hi int) {
		for i := lo; i < hi; i++ {
			if err := f(i); err != nil {
				once.Do(func() { failed = err })
				return
			}
		}
	})
	return failed
}
