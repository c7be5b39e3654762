package flow

import "encoding/binary"

// A subscriber takes the place of its addresses as an [Addr] that no host can have:
//
//	0xff | keyed hash of its name, 9 bytes | subscriberTag, 6 bytes
//
// So it gets a pseudonym and a shard as any host does, and only the key tells it from an address.
const subscriberTag = 0x7375_6273_6372 // "subscr"

// SubscriberHashSize is how many bytes of a hash tell subscribers apart.
const SubscriberHashSize = 9

// SubscriberAddr returns the subscriber with a keyed hash of its name.
func SubscriberAddr(hash [SubscriberHashSize]byte) Addr {
	a := Addr{0: 0xff}
	binary.BigEndian.PutUint64(a[8:], subscriberTag)
	copy(a[1:], hash[:])
	return a
}

// IsSubscriber reports whether a stands for a subscriber, and is no IP address.
func (a *Addr) IsSubscriber() bool {
	const tagBits = 1<<48 - 1
	return a[0] == 0xff && binary.BigEndian.Uint64(a[8:])&tagBits == subscriberTag
}

// Ambiguous stands where two holders fit an address. Such a flow is no evidence against either.
var Ambiguous = SubscriberAddr([SubscriberHashSize]byte{})
