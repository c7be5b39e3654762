package sides

import "fmt"

// exchangeRanks tells all nodes the totals of this one and the ranks of its inner hosts, and takes theirs.
func (s *solver) exchangeRanks() error {
	if s.ring.Alone() {
		return nil
	}
	own := s.owned[s.ring.Self]
	message := make([]byte, 0, ranksSize*(len(own)+8))
	for _, y := range s.systems {
		message = appendSums(message, y.ranks)
		message = appendSums(message, y.changes)
	}
	for _, at := range own {
		message = append(message, s.table.record(at)[headSize:]...)
	}
	in, err := s.ring.SendAll(message)
	if err != nil {
		return err
	}
	return s.readOthers(in, s.readRanks)
}

func (s *solver) readRanks(node int, r *reader) {
	for i := range s.systems {
		r.addSums(&s.systems[i].ranks)
		r.addSums(&s.systems[i].changes)
	}
	for _, at := range s.owned[node] {
		record := s.table.record(at)
		copy(record[headSize:], r.bytes(ranksSize))
		r.failed = r.failed || !record.hasValidRanks()
	}
}

// exchangeSums tells each node what this one's links carry to its inner hosts, and adds what theirs carry.
func (s *solver) exchangeSums() error {
	if s.ring.Alone() {
		return nil
	}
	out := make([][]byte, s.ring.Members)
	for node, hosts := range s.owned {
		if node != s.ring.Self {
			out[node] = s.sumsOf(hosts)
		}
	}
	in, err := s.ring.Send(out)
	if err != nil {
		return err
	}
	return s.readOthers(in, s.readSums)
}

func (s *solver) sumsOf(hosts []place) []byte {
	const usualSize = 2 * 5
	message := make([]byte, 0, usualSize*len(s.systems)*len(hosts))
	for _, y := range s.systems {
		for _, at := range hosts {
			message = appendSums(message, y.cell(at).sums)
		}
	}
	return message
}

func (s *solver) readSums(_ int, r *reader) {
	for _, y := range s.systems {
		for _, at := range s.owned[s.ring.Self] {
			r.addSums(&y.cell(at).sums)
		}
	}
}

// readOthers reads the message of each other node, and reports one that is not whole.
func (s *solver) readOthers(in [][]byte, read func(node int, r *reader)) error {
	for node, message := range in {
		if node == s.ring.Self {
			continue
		}
		r := reader{rest: message}
		read(node, &r)
		if err := r.end(); err != nil {
			return fmt.Errorf("member %d: %w", node, err)
		}
	}
	return nil
}
