// Package wire encodes what collectors and detectors tell each other through
// the log: batches of contacts, and the control messages Commit, Close,
// Seeds, Rules, Tenures, Reports, Names, Verdict, Dismissal, Cleanup, CleanupUndo, Garden and League.
//
// A flush is one transaction of the log: the batches of all shards and behind
// them the Commit that makes them count. A contact is in the batch of its lesser
// host's shard, as that host sees it. A pack is several batches in one message.
// Control messages are JSON, batches are rows. Readers pass over what a later
// release adds: messages with other keys, other fields in JSON, other sections of
// a batch.
package wire

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/internal/flow"
)

// Bounds of what a message may hold. Readers refuse more, writers panic.
const (
	// MaxContacts is the largest number of contacts in a batch, so that the
	// largest batch stays below the log's message limit of 8 MiB.
	MaxContacts = 44 << 10
	// MaxSeeds is the largest number of seeds in a Seeds message, and of infrastructure hosts
	// and of exempt hosts in a Rules message, which then stays below the log's message limit.
	MaxSeeds = 1 << 16
	// MaxSeedBytes bounds the sum of [Seed.Size] in a Seeds message, for the same limit. The rest is
	// for the states of the feeds.
	MaxSeedBytes = 7 << 20
	// maxSeedsPayload bounds a whole Seeds message.
	maxSeedsPayload = 8<<20 - 4<<10 + len(`{"hosts":[]}`)
	// MaxNames is the largest number of hosts in a Names message.
	MaxNames = 1 << 15
	// MaxPorts is the largest number of ports in a Rules message.
	MaxPorts = 1 << 10
	// MaxWords is the largest number of other operators in a League message.
	MaxWords = 64
	// MaxWithout is the largest number of collectors in Close.Without.
	MaxWithout = 1 << 12
	// MaxServers is the largest number of servers in Close.Confirmed, and in a verdict.
	MaxServers = 1 << 15
	// MaxConfirmed is how many of Close.Confirmed a collector of release 0.7.0 reads.
	MaxConfirmed = 1 << 12
	// MaxShared is the largest number of servers in Rules.Shared, for which the largest Rules message has room.
	MaxShared = 1 << 11
	// MaxName is the longest name of a collector, a detector, a source or a feed of
	// seeds, a verdict or its reason, in bytes.
	MaxName = 32
	// MaxAddress is the longest address of a detector, in bytes: a name of 253,
	// a colon and a port.
	MaxAddress = 259
)

// ErrConflict occurs when a transaction is refused because another process
// wrote under the same key.
var ErrConflict = errors.New("another process wrote under this key")

// Message is one message of the log. Its key says what the payload is, and
// whose: a transaction is compared and swapped by the key of its last message.
type Message struct {
	Key     string
	Payload []byte
}

// Entry is a message in its place: sequences begin with 1 and rise by one.
type Entry struct {
	Seq uint64
	Message
}

// Keys of the messages, or what they begin with.
const (
	contactsKey = "contacts."      // and the shard: a batch, or a pack
	commitKey   = "commit."        // and the collector's name
	seedsKey    = "seeds."         // and the source's name
	rulesKey    = "rules."         // and the collector's name
	tenuresKey  = "tenures."       // and the collector's name
	reportsKey  = "reports."       // and the collector's name
	changesKey  = "reportchanges." // and the collector's name
	closeKey    = "close"
	namesKey    = "names"
	leagueKey   = "league"
)

// BatchKey returns the key of a shard's batches.
func BatchKey(s flow.Shard) string { return contactsKey + strconv.Itoa(int(s)) }

// CommitKey returns the key of a collector's commits.
func CommitKey(collector string) string { return commitKey + collector }

// AnyCommitKey is the pattern of the keys of all collectors' commits.
const AnyCommitKey = commitKey + "*"

// SeedsKey returns the key of a source's seeds.
func SeedsKey(source string) string { return seedsKey + source }

// RulesKey returns the key of a collector's rules.
func RulesKey(collector string) string { return rulesKey + collector }

// TenuresKey returns the key of a collector's tenures.
func TenuresKey(collector string) string { return tenuresKey + collector }

// ReportsKey returns the key of a collector's outside reports.
func ReportsKey(collector string) string { return reportsKey + collector }

// ReportChangesKey returns the key of the changes to a collector's outside reports.
func ReportChangesKey(collector string) string { return changesKey + collector }

// Keys of messages that have no source.
const (
	CloseKey  = closeKey  // of all Close messages
	NamesKey  = namesKey  // of all Names messages
	LeagueKey = leagueKey // of all League messages
)

// Shard returns the shard whose batch the message is; ok is false if it is none.
// A pack counts as its first batch: see [Unpack].
func (m Message) Shard() (s flow.Shard, ok bool) {
	text, ok := strings.CutPrefix(m.Key, contactsKey)
	n, err := strconv.ParseUint(text, 10, 8)
	return flow.Shard(n), ok && err == nil
}

// CheckName returns an error unless name can name a collector or a source:
// 1 to 32 of a-z, 0-9 and "-".
func CheckName(name string) error {
	if len(name) == 0 || len(name) > MaxName || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
		return fmt.Errorf("name %.40q: want 1 to %d characters of a-z, 0-9 and \"-\"", name, MaxName)
	}
	return nil
}
