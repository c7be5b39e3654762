package pseudonym

import (
	"crypto/cipher"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"hash"
	"strconv"
	"sync"

	"github.com/flowhound/flowhound/internal/flow"
)

// Namer turns the names of subscribers into hosts. All collectors of a key file make the same host of a
// name, in every generation. The zero value has a key that everybody knows, for a replay of files. It is
// safe for concurrent use.
type Namer struct{ key [KeySize]byte }

// Namer returns the namer of the realm.
func (k *Keys) Namer() Namer {
	return Namer{key: derive(k.shards, "flowhound-subscriber|"+k.realm)}
}

// Subscriber returns what stands for a subscriber in place of its addresses, see [flow.Addr.IsSubscriber].
func (n Namer) Subscriber(name string) flow.Addr {
	mac, _ := idleMACs.Get().(*namerMAC)
	if mac == nil || mac.of != n {
		mac = &namerMAC{Hash: hmac.New(sha256.New, n.key[:]), of: n}
	}
	defer idleMACs.Put(mac)
	mac.Reset()
	mac.Write([]byte(name))
	return flow.SubscriberAddr([flow.SubscriberHashSize]byte(mac.Sum(nil)))
}

// namerMAC is the HMAC of a namer. Making one costs more than a name does.
type namerMAC struct {
	hash.Hash
	of Namer
}

var idleMACs sync.Pool

// Cipher returns AES-GCM with random nonces for stored names, or [ErrNoGeneration]. Erasing generation g
// makes all that it sealed unreadable.
func (k *Keys) Cipher(g flow.Generation) (cipher.AEAD, error) {
	i := k.find(g)
	if i < 0 {
		return nil, fmt.Errorf("generation %d: %w", g, ErrNoGeneration)
	}
	key := derive(k.generations[i].secret, "flowhound-names|"+k.realm+"|"+strconv.Itoa(int(g)))
	defer clear(key[:])
	return cipher.NewGCMWithRandomNonce(mustAES(key))
}
