package lines

import (
	"errors"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// firstShared is the lowest port that NATs usually give out.
const firstShared = 1024

// The words by which a title tells what its ports are.
var (
	portWords  = []string{"port", "block", "range"}
	firstWords = []string{"first", "start", "begin", "from", "low", "min", "base"}
	lastWords  = []string{"last", "end", "stop", "until", "high", "upper", "max", "portto", "toport"}
	sizeWords  = []string{"size", "count", "length", "width"}
	// rangeTitles are those of a column of blocks, whatever their size.
	rangeTitles = []string{"ports", "portrange", "portblock", "toports"}
	// strideWords show that a holder has only some ports of its range.
	strideWords = []string{"psid", "step", "stride"}
	// unrelatedWords are those of numbers that only look like ports or times.
	unrelatedWords = []string{"phone", "mobile", "fax", "vlan", "zip", "postal", "postcode", "speed", "bps", "rate", "octets", "bytes", "load"}
)

var errPorts = errors.New("want a range of ports such as 1024-2047")

// portColumns say where a row has its port block: in one cell, or as its first port with the last one or their number.
type portColumns struct{ both, first, last, size, proto int }

var noPorts = portColumns{-1, -1, -1, -1, -1}

func (p portColumns) exist() bool { return p.both >= 0 || p.first >= 0 }

func (p portColumns) has(c *column) bool {
	return slices.Contains([]int{p.both, p.first, p.last, p.size}, c.index)
}

// findPorts chooses the columns of the port block, and refuses others that seem to have one.
func (l *layout) findPorts(columns []*column) {
	columns = slices.DeleteFunc(slices.Clone(columns), func(c *column) bool { return c.mentions(unrelatedWords...) })
	l.ports = choosePorts(columns)
	for i, c := range columns {
		hasNext := i+1 < len(columns) && columns[i+1].index == c.index+1
		switch {
		case l.ports.has(c):
		case c.mentions("psid") && c.mostly(isNumber), l.ports.exist() && c.mentions(strideWords...) && c.mostly(isAboveOne):
			l.refuse(c, "splits a range of ports: want one row for each run of ports")
		case areBlocks(c.sample):
			l.refuse(c, `seems to have port blocks: want them in one column "ports", with a column "protocol" if TCP and UDP differ, or remove it`)
		case l.ports.exist():
		case c.hasSinglePorts(), hasNext && c.mayBeFirstPorts(columns[i+1]):
			l.refuse(c, `seems to have ports: want whole numbers in the columns "first port" and "last port", or remove it`)
		}
	}
}

func choosePorts(columns []*column) portColumns {
	find := func(fits func(*column) bool) int {
		if i := slices.IndexFunc(columns, fits); i >= 0 {
			return columns[i].index
		}
		return -1
	}
	findWith := func(words []string, fits func(string) bool) int {
		return find(func(c *column) bool { return c.mentions(portWords...) && c.mentions(words...) && c.mostly(fits) })
	}
	p := noPorts
	p.proto = find(func(c *column) bool { return c.mentions("proto") })
	if p.both = find((*column).hasRanges); p.both >= 0 {
		return p
	}
	first, last, size := findWith(firstWords, isPort), findWith(lastWords, isSharedPort), findWith(sizeWords, isPort)
	switch {
	case first < 0:
		return noPorts
	case last >= 0 && last != first:
		p.first, p.last = first, last
	case size >= 0 && size != first:
		p.first, p.size = first, size
	default:
		return noPorts
	}
	return p
}

// hasRanges reports whether a column says that it has port blocks. The ports of a switch are low numbers.
func (c *column) hasRanges() bool {
	hasSharedPort := func(cell string) bool {
		return slices.ContainsFunc(digits.FindAllString(cell, -1), isSharedPort)
	}
	if slices.Contains(rangeTitles, c.key) {
		return slices.ContainsFunc(c.sample, hasSharedPort) && !c.mostly(isNumber)
	}
	isRange := func(cell string) bool { return portRange.MatchString(cell) && hasSharedPort(cell) }
	isOfPorts := c.mentions("port") || slices.Contains(portWords, c.key) // there are blocks of telephone numbers too
	return isOfPorts && c.mostly(isRange)
}

// hasSinglePorts reports whether a column may have the first port of a block, or that of a NAT's session.
func (c *column) hasSinglePorts() bool {
	isOfNAT := c.mentions("port", "block") && c.mentions(slices.Concat(firstWords, lastWords, publicWords, []string{"nat"})...)
	isOneService := len(c.sample) > 1 && len(slices.Compact(slices.Clone(c.sample))) == 1
	isPlain := c.key == "port" || slices.Contains(rangeTitles, c.key)
	if isOfNAT && c.mostly(spreadsheetPort.MatchString) {
		return true
	}
	return c.mostly(isSharedPort) && (isOfNAT || isPlain && !isOneService)
}

// areBlocks reports whether most cells are ranges as a NAT cuts them: of a round size, or one after the other.
// Numbers of contracts and opening hours are not, and neither are two rates such as 1024 and 2048.
func areBlocks(cells []string) bool {
	const smallest = 32
	blocks, next := 0, -1
	for _, cell := range cells {
		first, last, err := parseRange(cell)
		if err != nil || last < firstShared {
			continue
		}
		size := int(last-first) + 1
		isRound := size%16 == 0 || size%100 == 0
		if size >= smallest && (isRound || int(first) == next) {
			blocks++
		}
		next = int(last) + 1
	}
	return blocks > 0 && 2*blocks >= len(cells)
}

// mayBeFirstPorts reports whether a column and the next one have the two ends of port blocks.
func (c *column) mayBeFirstPorts(next *column) bool {
	var ranges []string
	for i := range min(len(c.sample), len(next.sample)) {
		ranges = append(ranges, c.sample[i]+"-"+next.sample[i])
	}
	return slices.ContainsFunc(c.sample, isSharedPort) && areBlocks(ranges)
}

// block is the ports of a row. The zero value is the whole address.
type block struct {
	first, last uint16
	proto       uint8
}

// parse returns the block of a record.
func (p portColumns) parse(r *record) (b block, err error) {
	text := r.cell(p.both)
	switch first, last, size := r.cell(p.first), r.cell(p.last), r.cell(p.size); {
	case isFilled(size) && isNumber(size) && isNumber(first):
		text = first + "-" + strconv.Itoa(number(first)+number(size)-1)
	case isFilled(first) || isFilled(last) || isFilled(size):
		text = first + "-" + last
	case !isFilled(text):
		return b, nil
	}
	b.proto = protocols[strings.ToLower(r.cell(p.proto))]
	b.first, b.last, err = parseRange(text)
	return b, err
}

// isPortless reports whether a record is a NAT's rule for ICMP. It gives nobody the whole address.
func (p portColumns) isPortless(r *record) bool {
	proto := strings.ToLower(r.cell(p.proto))
	return proto == "icmp" || proto == "1"
}

var (
	protocols = map[string]uint8{"tcp": 6, "6": 6, "udp": 17, "17": 17}
	portRange = regexp.MustCompile(`^\[?(\d{1,5}) *(?:[-–~:]|\.\.|to) *(\d{1,5})\]?$`)
	// spreadsheetPort matches 1024.0 and 1,024.
	spreadsheetPort = regexp.MustCompile(`^\d\d?[.,' ]?\d{3}(?:[.,]0+)?$`)
	digits          = regexp.MustCompile(`\d+`)
)

func parseRange(text string) (first, last uint16, err error) {
	before, after, _ := strings.Cut(text, "-")
	from, to := number(before), number(after)
	if isPlain := from >= 0 && to >= 0; !isPlain {
		m := portRange.FindStringSubmatch(text)
		if m == nil {
			return 0, 0, errPorts
		}
		from, to = number(m[1]), number(m[2])
	}
	if from > to || to == 0 || to > math.MaxUint16 {
		return 0, 0, errPorts
	}
	return uint16(from), uint16(to), nil
}

// number returns -1 for a cell that is none.
func number(cell string) int {
	n, err := strconv.ParseUint(cell, 10, 31)
	if err != nil {
		return -1
	}
	return int(n)
}

func isNumber(cell string) bool     { return number(cell) >= 0 }
func isAboveOne(cell string) bool   { return number(cell) > 1 }
func isPort(cell string) bool       { return isNumber(cell) && number(cell) <= math.MaxUint16 }
func isSharedPort(cell string) bool { return isPort(cell) && number(cell) >= firstShared }
