// Package fill sets and corrupts the fields of any value, for property tests. It finds the fields
// by reflection, so that a test also covers those that are added later.
package fill

import (
	"math"
	"math/rand/v2"
	"reflect"
	"time"
)

// Random sets all that p points to, at any depth, to random values that are not zero: numbers
// below 100, words of a-z, and slices and maps of one or two elements. It panics at a field that
// is not exported, for no encoder of the standard library saves one.
func Random(rng *rand.Rand, p any) { random(rng, reflect.ValueOf(p).Elem()) }

func random(rng *rand.Rand, v reflect.Value) {
	n := 1 + rng.IntN(99)
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]():
		v.Set(reflect.ValueOf(time.Unix(int64(n), 0).UTC()))
		return
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(int64(n))
	case v.CanUint():
		v.SetUint(uint64(n))
	case v.CanFloat():
		v.SetFloat(float64(n) / 7)
	case kind == reflect.String:
		v.SetString(string([]byte{'a' + byte(n%26), 'a' + byte(rng.IntN(26))}))
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1+n%2, 2))
	case kind == reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for range 1 + n%2 {
			key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
			random(rng, key)
			random(rng, value)
			v.SetMapIndex(key, value)
		}
	case kind != reflect.Struct && kind != reflect.Array:
		panic("BUG: cannot fill " + v.Type().String())
	}
	for _, part := range parts(v) {
		random(rng, part)
	}
}

// parts returns the fields or elements of v, or what it points to.
func parts(v reflect.Value) (all []reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			all = append(all, v.Field(i))
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			all = append(all, v.Index(i))
		}
	case reflect.Pointer:
		if !v.IsNil() {
			all = append(all, v.Elem())
		}
	}
	return all
}

// Corrupt sets one random part of what p points to to an edge case: a number at the end of its
// range, NaN, nil, or a slice that lacks an element or has one twice.
func Corrupt(rng *rand.Rand, p any) {
	v := reflect.ValueOf(p).Elem()
	for {
		all := parts(v)
		replaceable := v.Kind() == reflect.Slice || v.Kind() == reflect.Pointer
		if len(all) == 0 || replaceable && rng.IntN(4) == 0 {
			break
		}
		v = all[rng.IntN(len(all))]
	}
	if v.CanSet() {
		corrupt(rng, v)
	}
}

var (
	edgeInts   = []int64{0, 1, -1, 7, 1000, -1000, math.MaxInt32, math.MaxUint32, math.MaxInt64, math.MinInt64}
	edgeFloats = []float64{0, -1, 1e-320, 1e308, -1e308, math.Inf(1), math.NaN()}
)

func corrupt(rng *rand.Rand, v reflect.Value) {
	n := edgeInts[rng.IntN(len(edgeInts))]
	switch kind := v.Kind(); {
	case kind == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.CanInt():
		v.SetInt(n)
	case v.CanUint():
		v.SetUint(uint64(n))
	case v.CanFloat():
		v.SetFloat(edgeFloats[rng.IntN(len(edgeFloats))])
	case kind == reflect.Slice && v.Len() == 0:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case kind == reflect.Slice && rng.IntN(2) == 0:
		v.Set(reflect.Append(v, v.Index(rng.IntN(v.Len()))))
	case kind == reflect.Slice && rng.IntN(2) == 0:
		v.SetLen(v.Len() - 1)
	default:
		v.SetZero()
	}
}
