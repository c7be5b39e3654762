package blind

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/big"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/gtank/ristretto255"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/parallel"
)

// NameSize is the length of a name in bytes. Among 100 million hosts two have the same one with
// a probability of 4·10⁻⁹.
const NameSize = 10

// Name is what the operators of a league call an outside host in one round.
type Name = [NameSize]byte

// tests is the number of agreed test hosts. Who raises one point of twenty to another key goes
// undetected with a probability of 0.95^64, which is 4 %.
const tests = 64

// underWay is how many batches are raised at the same time, so that the partners and this
// operator all have something to do.
const underWay = 2

// Names returns the names of n outside hosts, and a digest of the names of the test hosts. All
// operators get the same digest, or somebody used a wrong key.
//
// address returns the address of a host; it is called when the host's turn comes, by one
// goroutine at a time. raise lets all partners, one after the other, raise up to [BatchSize]
// points, and returns what the last one answered; it is called by two goroutines at once. The
// first error ends the naming.
func (k *Key) Names(round [16]byte, n int, address func(i int) flow.Addr, raise func(points []byte) ([]byte, error)) (names []Name, digest [32]byte, err error) {
	namer := &namer{key: k, round: round, address: address, places: testPlaces(n + tests), names: make([]Name, n+tests)}
	if err := namer.nameAll(BatchSize, raise); err != nil {
		return nil, digest, err
	}
	names, digest = namer.split()
	return names, digest, nil
}

// namer names hosts, with test hosts at secret places among them.
type namer struct {
	key     *Key
	round   [16]byte
	places  []int  // of the test hosts, ascending
	names   []Name // by place
	mu      sync.Mutex
	address func(i int) flow.Addr // guarded by mu
}

// nameAll names all hosts in batches of a size.
func (n *namer) nameAll(size int, raise func([]byte) ([]byte, error)) error {
	var failed atomic.Pointer[error]
	batches := (len(n.names) + size - 1) / size
	parallel.For(batches, underWay, func(_, i int) {
		if failed.Load() != nil {
			return
		}
		if err := n.name(i*size, min((i+1)*size, len(n.names)), raise); err != nil {
			err = fmt.Errorf("names: batch %d of %d: %w", i+1, batches, err)
			failed.CompareAndSwap(nil, &err)
		}
	})
	if err := failed.Load(); err != nil {
		return *err
	}
	return nil
}

// testPlaces draws places for the test hosts among n, ascending.
func testPlaces(n int) []int {
	drawn := map[int]bool{}
	for len(drawn) < tests {
		place, err := rand.Int(rand.Reader, big.NewInt(int64(n)))
		drawn[int(must(place, err).Int64())] = true
	}
	places := make([]int, 0, tests)
	for place := range drawn {
		places = append(places, place)
	}
	slices.Sort(places)
	return places
}

// name names the hosts at the places lo to hi.
func (n *namer) name(lo, hi int, raise func([]byte) ([]byte, error)) error {
	inputs := n.inputs(lo, hi)
	points, blinds := blind(inputs)
	raised, err := raise(points)
	if err != nil {
		return err
	}
	if len(raised) != len(inputs)*PointSize {
		return fmt.Errorf("%d points came back as %d bytes: %w", len(inputs), len(raised), ErrPoint)
	}
	if err := n.key.unblind(raised, blinds); err != nil {
		return err
	}
	for i := range inputs {
		output := finalize(inputs[i][:], raised[i*PointSize:][:PointSize])
		n.names[lo+i] = Name(output[:])
	}
	return nil
}

// input is what a name is made of: the round and the address.
type input [16 + 16]byte

func (n *namer) inputs(lo, hi int) []input {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := make([]input, hi-lo)
	test, _ := slices.BinarySearch(n.places, lo)
	for i := range list {
		copy(list[i][:], n.round[:])
		var a flow.Addr
		if test < tests && n.places[test] == lo+i {
			a = testHost(test)
			test++
		} else {
			a = n.address(lo + i - test)
		}
		copy(list[i][16:], a[:])
	}
	return list
}

// testHost returns an address that no host can have: of the reserved block 0000::/8 (RFC 4291
// §2.4), which has no IPv4 address but in ::ffff:0:0/96.
func testHost(i int) (a flow.Addr) {
	copy(a[:], "\x00league")
	a[15] = byte(i)
	return a
}

// split returns the names of the hosts, and the digest of those of the test hosts.
func (n *namer) split() (names []Name, digest [32]byte) {
	h, test := sha256.New(), 0
	names = n.names[:0]
	for place, name := range n.names {
		if test < tests && n.places[test] == place {
			h.Write(name[:])
			test++
		} else {
			names = append(names, name)
		}
	}
	return names, [32]byte(h.Sum(nil))
}

// blind returns the blinded points of inputs. Each has a blinding of its own, so that what a
// partner gets are random points.
func blind(inputs []input) (points []byte, blinds []*ristretto255.Scalar) {
	points, blinds = make([]byte, len(inputs)*PointSize), make([]*ristretto255.Scalar, len(inputs))
	_ = each(len(inputs), func(i int) error {
		blinds[i] = newScalar()
		p := hashToGroup(inputs[i][:])
		copy(points[i*PointSize:], p.ScalarMult(blinds[i], p).Bytes())
		return nil
	})
	return points, blinds
}

// unblind takes the blindings away and raises to the own key at once.
func (k *Key) unblind(points []byte, blinds []*ristretto255.Scalar) error {
	invert(blinds)
	return raise(points, func(i int) *ristretto255.Scalar { return blinds[i].Multiply(blinds[i], k.scalar) })
}

// invert inverts scalars, with one inversion for all (Montgomery 1987 §10.3.1).
func invert(scalars []*ristretto255.Scalar) {
	before := make([]ristretto255.Scalar, len(scalars)) // product of those before each
	all := must(ristretto255.NewScalar().SetCanonicalBytes(binary.LittleEndian.AppendUint64(make([]byte, 0, 32), 1)[:32]))
	for i, s := range scalars {
		before[i].Set(all)
		all.Multiply(all, s)
	}
	all.Invert(all)
	for i, s := range slices.Backward(scalars) {
		before[i].Multiply(&before[i], all)
		all.Multiply(all, s)
		s.Set(&before[i])
	}
}
