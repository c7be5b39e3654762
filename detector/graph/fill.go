package graph

import "slices"

// dealtPeer is a peer on its way into a row. From the highest bit down, it has whether the row's host is
// called, the marks, the row's vertex, and the peer.
type dealtPeer uint64

const (
	servesShift = 63
	marksShift  = servesShift - 4
	rowShift    = 32
)

// inRow returns a peer for the row of x. serves is 1 if the peer calls x, else 0.
func inRow(x Vertex, p Peer, m mark, serves uint8) dealtPeer {
	return dealtPeer(serves)<<servesShift | dealtPeer(m)<<marksShift | dealtPeer(x)<<rowShift | dealtPeer(p)
}

func (d dealtPeer) row() Vertex   { return Vertex(d>>rowShift) & (maxVertices - 1) }
func (d dealtPeer) serves() uint8 { return uint8(d >> servesShift) }
func (d dealtPeer) marks() mark   { return mark(d>>marksShift) & allMarks }

// markedPeer is a peer with its marks in the lowest byte, so that sorting a row keeps the two together.
type markedPeer uint64

func (d dealtPeer) marked() markedPeer { return markedPeer(Peer(d))<<8 | markedPeer(d.marks()) }

// rowFiller makes rows of dealt peers. Several may fill different rows at once.
type rowFiller struct {
	rows Rows
	view *View        // gets the marks and the roles
	room []markedPeer // for the rows of one call
}

// fill makes the rows lo ≤ x < hi, which begin at place first, of their peers in any order.
func (f *rowFiller) fill(lo, hi Vertex, first uint32, dealt []dealtPeer) {
	start := f.rows.Start[lo:hi]
	for _, d := range dealt {
		start[d.row()-lo]++
		f.view.roles[d.row()][d.serves()] |= 1 << Peer(d).Layer()
	}
	begins(start, 0)
	f.room = slices.Grow(f.room[:0], len(dealt))[:len(dealt)]
	for _, d := range dealt {
		next := &start[d.row()-lo]
		f.room[*next] = d.marked()
		*next++
	}
	begin := uint32(0)
	for i, end := range start { // each start has moved to its row's end
		sortRow(f.room[begin:end])
		start[i] = first + begin
		begin = end
	}
	peers, marks := f.rows.Peers[first:], f.view.marks[first:]
	for i, p := range f.room {
		peers[i] = Peer(p >> 8)
		marks[i] = mark(p)
	}
}

// sortRow sorts a row; most have a handful of entries.
func sortRow[T Peer | markedPeer](row []T) {
	if len(row) > 16 {
		slices.Sort(row)
		return
	}
	for i := 1; i < len(row); i++ {
		x := row[i]
		j := i
		for ; j > 0 && row[j-1] > x; j-- {
			row[j] = row[j-1]
		}
		row[j] = x
	}
}
