package cases

import (
	"bytes"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// draft collects changes to a list that is ascending by host, and that readers share. Any number of changes cost one
// copy of the list.
type draft[T any] struct {
	list    []T
	compare func(T, flow.Pseudonym) int
	changed map[flow.Pseudonym][]T
	size    int // of the list with the changes
}

func newDraft[T any](list []T, compare func(T, flow.Pseudonym) int) *draft[T] {
	return &draft[T]{list: list, compare: compare, changed: map[flow.Pseudonym][]T{}, size: len(list)}
}

// of returns a copy of a host's rows.
func (d *draft[T]) of(host flow.Pseudonym) []T {
	if rows, isChanged := d.changed[host]; isChanged {
		return slices.Clone(rows)
	}
	first, end := rowsOf(d.list, host, d.compare)
	return slices.Clone(d.list[first:end])
}

// set replaces a host's rows.
func (d *draft[T]) set(host flow.Pseudonym, rows ...T) {
	d.size += len(rows) - len(d.of(host))
	d.changed[host] = rows
}

// commit returns the list with all changes so far.
func (d *draft[T]) commit() []T {
	if len(d.changed) == 0 {
		return d.list
	}
	hosts := slices.SortedFunc(maps.Keys(d.changed), func(a, b flow.Pseudonym) int { return bytes.Compare(a[:], b[:]) })
	rest := d.list
	d.list = make([]T, 0, d.size)
	for _, host := range hosts {
		first, end := rowsOf(rest, host, d.compare)
		d.list = append(d.list, rest[:first]...)
		d.list = append(d.list, d.changed[host]...)
		rest = rest[end:]
	}
	d.list = append(d.list, rest...)
	clear(d.changed)
	return d.list
}

// rowsOf returns where a list that is ascending by host has, or would have, the rows of one.
func rowsOf[T any](list []T, host flow.Pseudonym, compare func(T, flow.Pseudonym) int) (first, end int) {
	first, _ = slices.BinarySearchFunc(list, host, compare)
	end = first
	for end < len(list) && compare(list[end], host) == 0 {
		end++
	}
	return first, end
}
