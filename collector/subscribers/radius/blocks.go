package radius

import (
	"math"
	"net/netip"
	"strconv"
	"strings"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// The values by which a record says that its blocks are given back.
const (
	huaweiDeleted = 1  // of Huawei-NAT-Port-Range-Update
	nokiaFree     = 19 // of Alc-Acct-Triggered-Reason
)

// vendorBlocks returns the valid port blocks in the attributes of vendors.
func (r *record) vendorBlocks(held holdings) []subscribers.Ports {
	blocks, ok := zipBlocks(held.values(blockAddress), held.values(blockFirst), held.values(blockLast))
	r.invalid = r.invalid || !ok
	for _, value := range held.values(blockText) {
		more, ok := parseBlocks(text(value))
		r.invalid = r.invalid || !ok
		blocks = append(blocks, more...)
	}
	isRelease := held.says(huaweiUpdate, huaweiDeleted) || held.says(nokiaReason, nokiaFree)
	for i := range blocks {
		blocks[i].Released = isRelease
	}
	return blocks
}

// zipBlocks reads the blocks of Huawei, netElastic and H3C, whose parts belong together by their order. One
// address may stand for all. It returns none unless all are valid.
func zipBlocks(addresses, firsts, lasts [][]byte) (blocks []subscribers.Ports, ok bool) {
	hasAddresses := len(addresses) == 1 || len(addresses) == len(firsts)
	if !hasAddresses || len(firsts) != len(lasts) {
		return nil, false
	}
	for i := range firsts {
		a := address(addresses[min(i, len(addresses)-1)], 4)
		first, firstErr := radius.Integer(firsts[i])
		last, lastErr := radius.Integer(lasts[i])
		if !a.IsValid() || firstErr != nil || lastErr != nil || first > last || last > math.MaxUint16 {
			return nil, false
		}
		if isAssigned(a) && last > 0 { // zeros stand for a line without a block
			blocks = append(blocks, subscribers.Ports{Addr: a, First: uint16(first), Last: uint16(last)})
		}
	}
	return blocks, true
}

// parseBlocks reads Nokia's "192.0.2.1 1024-2047,4096-5119 router base", in which a NAT policy may follow.
// It returns none unless all are valid.
func parseBlocks(value string) (blocks []subscribers.Ports, ok bool) {
	words := strings.Fields(strings.ReplaceAll(value, ", ", ","))
	if len(words) < 2 {
		return nil, false
	}
	a, _ := netip.ParseAddr(words[0])
	if !a.Is4() || !isAssigned(a) {
		return nil, false
	}
	for ports := range strings.SplitSeq(words[1], ",") {
		from, to, _ := strings.Cut(ports, "-")
		first, firstErr := strconv.ParseUint(from, 10, 16)
		last, lastErr := strconv.ParseUint(to, 10, 16)
		if firstErr != nil || lastErr != nil || first > last {
			return nil, false
		}
		blocks = append(blocks, subscribers.Ports{Addr: a, First: uint16(first), Last: uint16(last)})
	}
	return blocks, true
}
