package blind

import (
	"crypto/sha512"
	"encoding/binary"

	"github.com/gtank/ristretto255"
)

// hashToGroup returns the point of an input (RFC 9497 §4.1, HashToGroup).
func hashToGroup(input []byte) *ristretto255.Element {
	uniform := expand(input, "HashToGroup-OPRFV1-\x00-ristretto255-SHA512")
	return must(ristretto255.NewIdentityElement().SetUniformBytes(uniform[:]))
}

// expand returns 64 uniform bytes (RFC 9380 §5.3.1, expand_message_xmd with SHA-512).
func expand(message []byte, tag string) [64]byte {
	suffix := append([]byte(tag), byte(len(tag)))
	b := make([]byte, sha512.BlockSize, 256)
	b = append(append(b, message...), 0, 64, 0)
	first := sha512.Sum512(append(b, suffix...))
	return sha512.Sum512(append(append(first[:], 1), suffix...))
}

// finalize returns the output for an input and its point (RFC 9497 §3.3.1, Finalize).
func finalize(input, point []byte) [64]byte {
	b := binary.BigEndian.AppendUint16(make([]byte, 0, 128), uint16(len(input)))
	b = binary.BigEndian.AppendUint16(append(b, input...), uint16(len(point)))
	return sha512.Sum512(append(append(b, point...), "Finalize"...))
}
