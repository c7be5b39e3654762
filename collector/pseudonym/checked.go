package pseudonym

import (
	"bufio"
	"hash/maphash"
	"io"
	"sync/atomic"
)

// checked is the content of an audit file whose lines fitted each other and their head.
type checked struct {
	segment
	size int64
	sum  uint64
}

// lastChecked spares the console, which appends for each page, from parsing the whole file each time. It
// is known by its hash, so it is of no use for another file, or for one in which any byte has changed.
var lastChecked atomic.Pointer[checked]

// checkSeed makes that hash, which need not resist a forger: the next lines continue the chain as it was
// checked, and [VerifyAudit] reads every line.
var checkSeed = maphash.MakeSeed()

// recheckChain is [readChain] for a file of some size. It parses only the lines after [lastChecked].
func recheckChain(file io.ReaderAt, size int64, head Chain) (s segment, err error) {
	hash := new(maphash.Hash)
	hash.SetSeed(checkSeed)
	from := func(offset int64) io.Reader {
		return io.TeeReader(io.NewSectionReader(file, offset, size-offset), hash)
	}
	known := lastChecked.Load()
	isKnown := false
	if known != nil && known.leadsTo(head) {
		_, err := io.CopyN(io.Discard, from(0), known.size)
		isKnown = err == nil && hash.Sum64() == known.sum
	}
	if isKnown {
		s, err = followChain(bufio.NewReaderSize(from(known.size), maxAuditLine), known.segment, head)
	} else {
		hash.Reset()
		s, err = readChain(from(0), head)
	}
	isComplete := size > 0 && s.end == head && s.ending == ending{}
	if err == nil && isComplete {
		lastChecked.Store(&checked{s, size, hash.Sum64()})
	}
	return s, err
}

// leadsTo reports whether a head can be checked without reading these lines again.
func (c *checked) leadsTo(head Chain) bool { return c.end == head || c.end.Lines < head.Lines }
