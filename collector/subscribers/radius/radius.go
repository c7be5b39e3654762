// Package radius reads RADIUS accounting as specified in RFC 2866, with the attributes of RFC 2869,
// 3162, 4679, 4818, 6911 and 8045: from packets, as a server, and from FreeRADIUS's detail files.
package radius

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/config"
)

const (
	maxWaiting    = 1 << 15 // requests that wait for the disk: three seconds at 10,000 a second
	maxBatch      = 1 << 12 // requests in one call of the store
	receiveBuffer = 16 << 20
	logEvery      = 10 * time.Minute // for each reason
)

// Socket is what a server needs of a [*net.UDPConn].
type Socket interface {
	ReadMsgUDPAddrPort(b, control []byte) (n, controlSize, flags int, from netip.AddrPort, err error)
	WriteMsgUDPAddrPort(b, control []byte, to netip.AddrPort) (n, controlSize int, err error)
	SetReadDeadline(time.Time) error
	LocalAddr() net.Addr
	Close() error
}

// Server receives accounting requests, and acknowledges those that are stored.
type Server struct {
	conn     Socket
	from     []config.Prefix
	secret   []byte
	decoder  decoder
	logger   *slog.Logger
	counters *counters
	mistakes mistakes

	mu     sync.Mutex // guards seldom
	seldom map[Reason]*again.Seldom
}

// waiting is a request that is not answered yet.
type waiting struct {
	record
	response []byte
	client   netip.AddrPort
	control  []byte // sends the response from the address that got the request
}

// Listen reads the secret and opens the socket. c.Listen must not be empty. An error begins with the
// key of the setting.
func Listen(c Config, logger *slog.Logger) (*Server, error) { return ListenOn(nil, c, logger) }

// ListenOn is [Listen] with a socket that replaces c.Listen, unless it is nil. The server closes it.
func ListenOn(conn Socket, c Config, logger *slog.Logger) (*Server, error) {
	if c.Listen == "" {
		return nil, errors.New("listen: empty, want host:port or :port")
	}
	if err := c.Validate(); err != nil {
		return nil, err
	}
	secret, err := c.Secret()
	if err != nil {
		return nil, err
	}
	if conn == nil {
		if conn, err = openSocket(c.Listen); err != nil {
			return nil, fmt.Errorf("listen: %w", err)
		}
	}

	s := &Server{conn: conn, from: c.From, secret: secret, logger: logger, counters: newCounters()}
	s.decoder.name, _ = parseName(c.Name) // validated above
	s.seldom = map[Reason]*again.Seldom{}
	for _, reason := range Reasons {
		s.seldom[reason] = again.Every(logEvery)
	}
	return s, nil
}

func openSocket(address string) (Socket, error) {
	local, err := net.ResolveUDPAddr("udp", address)
	if err != nil {
		return nil, err
	}
	conn, err := net.ListenUDP("udp", local)
	if err != nil {
		return nil, err
	}
	tune(conn)
	return conn, nil
}

// Addr returns the address listened on, with the port that was found for port 0.
func (s *Server) Addr() netip.AddrPort {
	a := s.conn.LocalAddr().(*net.UDPAddr).AddrPort()
	return netip.AddrPortFrom(a.Addr().Unmap(), a.Port())
}

// Close closes the socket, which ends Serve. Further calls do nothing.
func (s *Server) Close() error {
	if err := s.conn.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

// Serve receives until ctx ends or the server is closed, which gives nil. It may be called once.
//
// It calls store from one goroutine, with the updates that arrived during the call before, in order;
// the slice is the store's to keep. Their requests are answered only if store returns nil, so it must
// have them on disk by then. After an error, which is logged, the senders retry. A
// [*subscribers.FullError] costs only the requests that it names. What was read before the end is
// still stored.
func (s *Server) Serve(ctx context.Context, now func() time.Time, store func([]subscribers.Update) error) error {
	interrupt := func() { _ = s.conn.SetReadDeadline(time.Unix(1, 0)) } // fails only if closed
	defer context.AfterFunc(ctx, interrupt)()

	queue := make(chan *waiting, maxWaiting)
	var committer sync.WaitGroup
	committer.Go(func() {
		for first := range queue {
			s.commit(batchOf(first, queue), store)
		}
	})
	err := s.receive(now, queue)
	close(queue)
	committer.Wait()
	if ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return fmt.Errorf("receive RADIUS accounting: %w", err)
}

// receive queues valid requests until the socket fails.
func (s *Server) receive(now func() time.Time, queue chan<- *waiting) error {
	datagram := make([]byte, radius.MaxPacketLength)
	control := make([]byte, 128)
	for {
		size, controlSize, _, client, err := s.conn.ReadMsgUDPAddrPort(datagram, control)
		if err != nil {
			return err
		}
		source := client.Addr().Unmap().WithZone("")
		arrival := now()
		if !slices.ContainsFunc(s.from, func(p config.Prefix) bool { return p.Contains(source) }) {
			s.mistakes.add(source, causeOfUnlisted(datagram[:size], s.secret), arrival)
			// The source is not logged: it may be a subscriber.
			s.refuse(UnknownSource, 1, "err", "the sender is not in `from`")
			continue
		}
		r, response, err := s.decoder.request(datagram[:size], s.secret, source, arrival)
		if err != nil {
			s.mistakes.add(source, causeOfListed(datagram[:size], err), arrival)
		} else {
			s.mistakes.accept(source, r, arrival)
		}
		switch {
		case errors.Is(err, errSecret):
			s.refuse(WrongSecret, 1, "peer", source, "err", err)
		case err != nil:
			s.refuse(Malformed, 1, "peer", source, "err", err)
		case len(queue) == cap(queue):
			s.refuse(Overload, 1, "err", "too many requests wait for the disk")
		default:
			queue <- &waiting{r, response, client, replyControl(control[:controlSize])}
		}
	}
}

// batchOf returns first and what waits behind it.
func batchOf(first *waiting, queue <-chan *waiting) []*waiting {
	batch := []*waiting{first}
	for range min(len(queue), maxBatch-1) {
		batch = append(batch, <-queue)
	}
	return batch
}

// commit stores a batch, and then answers it.
func (s *Server) commit(batch []*waiting, store func([]subscribers.Update) error) {
	updates := make([]subscribers.Update, 0, len(batch))
	for _, w := range batch {
		updates = append(updates, w.updates...)
	}
	if len(updates) > 0 {
		var full *subscribers.FullError
		switch err := store(updates); {
		case errors.As(err, &full):
			stored := without(batch, full.Refused)
			s.refuse(TableFull, len(batch)-len(stored), "err", err)
			batch = stored
		case err != nil:
			s.refuse(NotStored, len(batch), "err", err)
			return
		}
	}
	for _, w := range batch {
		s.counters.acknowledge(w.record)
		_, _, _ = s.conn.WriteMsgUDPAddrPort(w.response, w.control, w.client) // without it the client retries
	}
}

// without returns the requests that have none of some updates, which are sorted indexes into those of the batch.
func without(batch []*waiting, updates []int) (rest []*waiting) {
	first := 0
	for _, w := range batch {
		end := first + len(w.updates)
		next, _ := slices.BinarySearch(updates, first)
		if next == len(updates) || updates[next] >= end {
			rest = append(rest, w)
		}
		first = end
	}
	return rest
}

// refuse counts packets that get no answer, and now and then logs why.
func (s *Server) refuse(reason Reason, packets int, facts ...any) {
	s.mu.Lock()
	due := s.seldom[reason].Due()
	s.mu.Unlock()
	if due {
		s.logger.With("reason", string(reason)).Warn("RADIUS accounting refused", facts...)
	}
	s.counters.refused[reason].Add(uint64(packets))
}
