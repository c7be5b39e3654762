// Package nat has the released names of what is now package subscribers.
//
// Deprecated: use package subscribers.
package nat

import (
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
)

// Table is [subscribers.Table].
type Table = subscribers.Table

// ErrSaved is [subscribers.ErrSaved].
var ErrSaved = subscribers.ErrSaved

// New returns an empty table.
func New() *Table { return subscribers.New(pseudonym.Namer{}, pseudonym.DefaultIPv6Prefix) }
