package collector

import (
	"hash/crc32"
	"math/bits"
	"runtime"

	"github.com/flowhound/flowhound/collector/visit"
)

// The sizes of a collector that has enough memory: a worker's table, the queue,
// and the contacts that all strangers may begin in the time of one flush.
const (
	mostContacts  = 1 << 19
	mostQueue     = 1 << 22
	mostStrangers = 1 << 20
)

// strangerBytes is the memory of the collector for each contact that strangers
// may begin. With the shares that the process gives, the graph has room for eight
// such flushes of forged flows.
const strangerBytes = 1600

// contactBytes is what a slot of a worker's table takes: two tables have one, the memory
// of connections too, and the batches of the flush that is being written.
const contactBytes = 2*81 + 8 + 200

// queuedBytes is what a contact that waits for the log takes at most: a place in two tables
// that have grown, and in three flushes: the one being written, one that waits, and one that
// is being filled.
const queuedBytes = 2*162 + 3*184

// sized returns c with the sizes that it leaves open: half of the memory is for the
// contacts that wait for the log, half for the workers' tables while it keeps up.
func (c Config) sized() Config {
	workers := c.Workers
	if workers == 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	contacts, queue := uint64(mostContacts), uint64(mostQueue)
	if c.Memory > 0 {
		queue = min(queue, c.Memory/2/queuedBytes)
		contacts = min(contacts, c.Memory/2/contactBytes/uint64(workers))
	}
	contacts = 1 << (bits.Len64(max(contacts, 2048)) - 1) // tables are powers of two
	if c.Contacts == 0 {
		c.Contacts = int(contacts)
	}
	if c.ContactsIPv6 == 0 {
		c.ContactsIPv6 = int(contacts / 8)
	}
	if c.Queue == 0 {
		c.Queue = int(max(queue, 1))
	}
	return c
}

// visits returns the settings of the step that folds visits. Its tables may take three quarters of the
// memory. They grow only with the customers, and leave far fewer contacts to wait for the log.
func (c Config) visits() visit.Config {
	return visit.Config{
		KeepAll:   c.KeepVisits,
		Window:    c.Window,
		MaxBytes:  int(c.Memory / 4 * 3),
		Collector: uint8(crc32.ChecksumIEEE([]byte(c.Name))),
	}
}

// strangers returns the contacts that strangers may begin at one worker in the
// time of one flush, 0 for no limit.
func (c Config) strangers() int {
	if c.Memory == 0 {
		return 0
	}
	return int(max(1, min(c.Memory/strangerBytes, mostStrangers)))
}
