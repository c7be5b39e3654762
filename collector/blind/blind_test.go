package blind

import (
	"bytes"
	"encoding/hex"
	"errors"
	"net/netip"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/gtank/ristretto255"

	"github.com/flowhound/flowhound/internal/flow"
)

func unhex(t *testing.T, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(s)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// With one key the points and outputs are those of RFC 9497, appendix A.1.1.
func TestVectors(t *testing.T) {
	scalar := func(s string) *ristretto255.Scalar {
		return must(ristretto255.NewScalar().SetCanonicalBytes(unhex(t, s)))
	}
	key := Key{scalar("5ebcea5ee37023ccb9fc2d2019f9d7737be85591ae8652ffa9ef0f4d37063b0e")}
	const blinding = "64d37aed22a27f5191de1c1d69fadb899d8862b58eb4220029e036ec4c1f6706"
	for _, v := range []struct{ input, blinded, evaluated, output string }{
		{
			"00", "609a0ae68c15a3cf6903766461307e5c8bb2f95e7e6550e1ffa2dc99e412803c", "7ec6578ae5120958eb2db1745758ff379e77cb64fe77b0b2d8cc917ea0869c7e",
			"527759c3d9366f277d8c6020418d96bb393ba2afb20ff90df23fb7708264e2f3ab9135e3bd69955851de4b1f9fe8a0973396719b7912ba9ee8aa7d0b5e24bcf6",
		},
		{
			"5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a", "da27ef466870f5f15296299850aa088629945a17d1f5b7f5ff043f76b3c06418", "b4cbf5a4f1eeda5a63ce7b77c7d23f461db3fcab0dd28e4e17cecb5c90d02c25",
			"f4a74c9c592497375e796aa837e907b1a045d34306a749db9f34221f7e750cb4f2a6413a6bf6fa5e19ba6348eb673934a722a7ede2e7621306d18951e7cf2c73",
		},
	} {
		in, r := unhex(t, v.input), scalar(blinding)
		blinded := hashToGroup(in)
		if got := blinded.ScalarMult(r, blinded).Bytes(); hex.EncodeToString(got) != v.blinded {
			t.Errorf("input %s: blinded %x, want %s", v.input, got, v.blinded)
		}
		p := blinded.Bytes()
		if err := key.Raise(p); err != nil || hex.EncodeToString(p) != v.evaluated {
			t.Errorf("input %s: evaluated %x, %v, want %s", v.input, p, err, v.evaluated)
		}
		// The own key is 1 here: all of it is the partner's.
		one := Key{scalar("01" + "00000000000000000000000000000000000000000000000000000000000000")}
		if err := one.unblind(p, []*ristretto255.Scalar{r}); err != nil {
			t.Fatal(err)
		}
		if got := finalize(in, p); hex.EncodeToString(got[:]) != v.output {
			t.Errorf("input %s: output %x, want %s", v.input, got, v.output)
		}
	}
}

func address(i int) flow.Addr {
	return flow.AddrFrom(netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}))
}

// through lets partners raise points one after the other.
func through(partners ...*Key) func([]byte) ([]byte, error) {
	return func(points []byte) ([]byte, error) {
		points = bytes.Clone(points)
		for _, k := range partners {
			if err := k.Raise(points); err != nil {
				return nil, err
			}
		}
		return points, nil
	}
}

// Operators get the same name of a host, whoever asks whom first, wherever it is in their lists.
// In another round it has another name with the same keys.
func TestNames(t *testing.T) {
	a, b, c := NewKey(), NewKey(), NewKey()
	round := [16]byte{7}
	first, digest, err := a.Names(round, 300, address, through(b, c))
	if err != nil || len(first) != 300 {
		t.Fatalf("got %d names, %v", len(first), err)
	}
	second, same, err := b.Names(round, 100, func(i int) flow.Addr { return address(299 - i) }, through(c, a))
	if err != nil || same != digest {
		t.Fatalf("digests %x and %x, %v", digest, same, err)
	}
	known := map[Name]bool{}
	for i, name := range first {
		if i >= 200 && name != second[299-i] {
			t.Errorf("host %d: names %x and %x", i, name, second[299-i])
		}
		known[name] = true
	}
	if len(known) != 300 {
		t.Errorf("300 hosts have %d names", len(known))
	}
	small := &namer{key: a, round: round, address: address, places: testPlaces(300 + tests), names: make([]Name, 300+tests)}
	if err := small.nameAll(7, through(b, c)); err != nil {
		t.Fatal(err)
	}
	if again, same := small.split(); !slices.Equal(again, first) || same != digest {
		t.Error("in small batches hosts get other names")
	}
	other, differs, err := a.Names([16]byte{8}, 300, address, through(b, c))
	if err != nil || differs == digest || other[0] == first[0] {
		t.Errorf("another round: the same names, or %v", err)
	}
	if none, digestOfNone, err := c.Names(round, 0, nil, through(a, b)); err != nil || len(none) != 0 || digestOfNone != digest {
		t.Errorf("without a host: got %d names, %v", len(none), err)
	}
}

// Each point that a partner gets is a new one, although the host is the same.
func TestBlinded(t *testing.T) {
	seen := map[string]bool{}
	for range 2 {
		_, _, err := NewKey().Names([16]byte{}, 50, func(int) flow.Addr { return address(1) }, func(points []byte) ([]byte, error) {
			for i := 0; i < len(points); i += PointSize {
				seen[string(points[i:][:PointSize])] = true
			}
			return points, nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(seen) != 2*(50+tests) {
		t.Errorf("%d points for %d askings", len(seen), 2*(50+tests))
	}
}

// A partner that raises some points to another key is noticed by the test hosts, wherever these
// points are.
func TestWrongKey(t *testing.T) {
	a, b, wrong := NewKey(), NewKey(), NewKey()
	_, digest, err := b.Names([16]byte{}, 1000, address, through(a))
	if err != nil {
		t.Fatal(err)
	}
	lie := func(points []byte) ([]byte, error) {
		half := len(points) / PointSize / 2 * PointSize // escapes with 2^−64
		if err := errors.Join(b.Raise(points[:half]), wrong.Raise(points[half:])); err != nil {
			return nil, err
		}
		return points, nil
	}
	if _, got, err := a.Names([16]byte{}, 1000, address, lie); err != nil || got == digest {
		t.Errorf("half of the points had a wrong key, and the digest is right; %v", err)
	}
}

// What is no point is refused, by who raises it and by who gets it back.
func TestRefused(t *testing.T) {
	good := hashToGroup([]byte("x")).Bytes()
	refused := func(what string, bad []byte) {
		if err := NewKey().Raise(append(bytes.Clone(good), bad...)); !errors.Is(err, ErrPoint) {
			t.Errorf("%s: got %v", what, err)
		}
		_, _, err := NewKey().Names([16]byte{}, 1, address, func(points []byte) ([]byte, error) {
			return append(points[:len(points)-PointSize], bad...), nil
		})
		if !errors.Is(err, ErrPoint) {
			t.Errorf("%s as an answer: got %v", what, err)
		}
	}
	refused("the identity", make([]byte, PointSize))
	refused("half a point", good[:16])
	refused("a negative number", unhex(t, "0100000000000000000000000000000000000000000000000000000000000000")) // RFC 9496, appendix A.2
	refused("no square", unhex(t, "26948d35ca62e643e26a83177332e6b6afeb9d08e4268b650f1f5bbd8d81d371"))
	refused("beyond the field", bytes.Repeat([]byte{0xff}, PointSize))
}

// The first error ends the naming: no other batch is asked for.
func TestPartnerGone(t *testing.T) {
	gone, asked := errors.New("gone"), atomic.Int32{}
	n := &namer{key: NewKey(), address: address, places: testPlaces(500), names: make([]Name, 500)}
	err := n.nameAll(10, func([]byte) ([]byte, error) {
		asked.Add(1)
		return nil, gone
	})
	if !errors.Is(err, gone) || asked.Load() > underWay {
		t.Errorf("asked %d times, got %v", asked.Load(), err)
	}
}

// Whatever comes is refused, or raised to what can be raised back.
func FuzzRaise(f *testing.F) {
	f.Add(hashToGroup([]byte("x")).Bytes())
	f.Add(make([]byte, PointSize))
	f.Add(bytes.Repeat([]byte{0xff}, 2*PointSize))
	f.Add([]byte{1, 2, 3})
	key := NewKey()
	f.Fuzz(func(t *testing.T, points []byte) {
		was := bytes.Clone(points)
		if err := key.Raise(points); err != nil {
			if !errors.Is(err, ErrPoint) {
				t.Errorf("got %v", err)
			}
			return
		}
		back := Key{ristretto255.NewScalar().Invert(key.scalar)}
		if err := back.Raise(points); err != nil || !bytes.Equal(points, was) {
			t.Errorf("%x came back as %x, %v", was, points, err)
		}
	})
}

// BenchmarkNames measures what a host costs its operator; each partner raises one point for it.
func BenchmarkNames(b *testing.B) {
	key := NewKey()
	for b.Loop() {
		if _, _, err := key.Names([16]byte{}, 10_000-tests, address, func(points []byte) ([]byte, error) { return points, nil }); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.N)*10_000/b.Elapsed().Seconds(), "hosts/s")
}

// BenchmarkRaise measures what the points of a partner cost.
func BenchmarkRaise(b *testing.B) {
	key, points := NewKey(), make([]byte, 0, 10_000*PointSize)
	for i := range 10_000 {
		points = append(points, hashToGroup([]byte{byte(i), byte(i >> 8)}).Bytes()...)
	}
	for b.Loop() {
		if err := key.Raise(points); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.N)*10_000/b.Elapsed().Seconds(), "points/s")
}
