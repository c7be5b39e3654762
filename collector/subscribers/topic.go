package subscribers

import (
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
)

// Topic is all that a table will be asked about.
type Topic struct {
	Name   string       // of a subscriber, or any other text
	Prefix netip.Prefix // the addresses; it may be invalid
	// Port and At choose the port blocks whose inside addresses matter too.
	Port uint16
	At   time.Time
}

// ReadTopic is [Reader.Read] for a table that answers only about a topic. It skips the other records of the
// journal, which takes a small part of the time and memory.
func ReadTopic(path string, keys *pseudonym.Keys, topic Topic) (*Table, error) {
	only := &selection{subscriber: keys.Namer().Subscriber(Canonical(topic.Name)), prefixes: []netip.Prefix{topic.Prefix}}
	t, err := (&Reader{path: path, only: only}).Read(keys)
	if err != nil || !topic.Prefix.IsValid() {
		return t, err
	}
	then, _ := t.At(topic.Prefix.Addr(), topic.Port, topic.At) // the caller's own At gets the error
	inside := then.insideAddresses(topic)
	if len(inside) == 0 {
		return t, nil
	}
	only.prefixes = append(only.prefixes, inside...)
	return (&Reader{path: path, only: only}).Read(keys)
}

// insideAddresses returns the addresses behind a NAT that may have had the port of a topic.
func (t *Table) insideAddresses(topic Topic) (inside []netip.Prefix) {
	a := flow.AddrFrom(topic.Prefix.Addr())
	t.mu.RLock()
	defer t.mu.RUnlock()
	for ref := range t.ports.overlapping(&a, topic.Port, topic.Port, secondOf(topic.At)) {
		if h := &t.holders[t.all[ref].holder]; !h.addr.IsSubscriber() {
			inside = append(inside, netip.PrefixFrom(h.addr.NetIP(), h.addr.NetIP().BitLen()))
		}
	}
	return inside
}

// selection chooses the records of a subscriber and of some addresses.
type selection struct {
	subscriber flow.Addr
	prefixes   []netip.Prefix
}

// filter overwrites records with those that it chooses. A nil selection chooses all.
func (s *selection) filter(records []byte) ([]byte, error) {
	if s == nil {
		return records, nil
	}
	chosen := records[:0]
	for len(records) > 0 {
		size, ok := sizeOfRecord(records)
		if !ok {
			return nil, errRecord
		}
		if s.chooses(records[:size]) {
			chosen = append(chosen, records[:size]...)
		}
		records = records[size:]
	}
	return chosen, nil
}

func (s *selection) chooses(text []byte) bool {
	var r record
	r.parsePlace(text)
	// Any record of a holder may be the one which says that it is a shared login, or has another spelling.
	hasHolderFlags := text[fixedSize-1] != 0
	if r.holderAddr.IsZero() || r.holderAddr == s.subscriber || hasHolderFlags {
		return true
	}
	held := netip.PrefixFrom(r.addr.NetIP(), r.addr.NetIP().BitLen())
	if r.isPrefix() {
		held = r.prefix()
	}
	return slices.ContainsFunc(s.prefixes, held.Overlaps)
}
