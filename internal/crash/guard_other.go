//go:build !linux

package crash

import (
	"errors"
	"os"
)

// Guard is for Linux only.
func Guard() (*os.File, error) { return nil, errors.New("crash filter: only on Linux") }

// Exit ends the program.
func Exit(code int) { os.Exit(code) }
