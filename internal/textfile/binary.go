package textfile

import (
	"bytes"
	"errors"
	"slices"
)

// The header of a tar archive (POSIX.1-1988).
const (
	tarHeaderSize = 512
	tarMagicAt    = 257
	tarMagic      = "ustar"
)

// IsTar reports whether a file's first bytes, as [Open] gives them, are those of a tar archive.
func IsTar(begin []byte) bool {
	return len(begin) >= tarHeaderSize && bytes.HasPrefix(begin[tarMagicAt:], []byte(tarMagic))
}

// WhyNotText returns an error if a file's first bytes, as [Open] gives them, are binary. A reader that has
// failed returns it instead of its own error, which would quote them.
func WhyNotText(begin []byte) error {
	begin = begin[:min(len(begin), tarHeaderSize)]
	if IsTar(begin) {
		return errors.New("a tar archive: extract it first with tar xf")
	}
	if slices.ContainsFunc(begin, func(c byte) bool { return c < '\a' }) {
		return errors.New("binary data")
	}
	return nil
}
