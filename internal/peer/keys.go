package peer

import (
	"crypto/sha256"
	"fmt"
	"os"
	"testing"
)

// WriteKeyFile writes a key file of one generation, whose secrets follow from seed. Hosts are ordered by
// their pseudonyms, so a random key would change what a test sees. Unlike testing/cryptotest, this also
// works in parallel tests.
func WriteKeyFile(t testing.TB, path, realm string, ipv6Prefix int, seed uint64) {
	t.Helper()
	shards := sha256.Sum256(fmt.Append(nil, "shards ", seed))
	generation := sha256.Sum256(fmt.Append(nil, "generation ", seed))
	const format = "version: 1\nrealm: %s\nipv6_prefix: %d\nshard_secret: %x\ngeneration_1: %x\n"
	text := fmt.Appendf(nil, format, realm, ipv6Prefix, shards, generation)
	sum := sha256.Sum256(text)
	text = fmt.Appendf(text, "check: %x\n", sum[:8])
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
}
