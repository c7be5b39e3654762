package backup

import (
	"archive/tar"
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/again"
)

// The protocol: the appliance sends an offer, a line of JSON. For one byte in return it sends a
// tar stream of checkpoints and messages, whose last member is an outcome.
type (
	offer struct {
		Keys   string // its key file, "" for a detector
		HasLog bool   // false where another machine keeps the log
	}
	outcome struct {
		Log   log.Extent
		Error string
	}
)

const outcomeName = "outcome"

// offerTimeout bounds the wait for an appliance's first line.
const offerTimeout = 30 * time.Second

// Server exports an appliance's log to [Write].
type Server struct {
	offer  offer
	log    *log.Log
	logger *slog.Logger
	end    context.CancelFunc
	tasks  sync.WaitGroup
}

// Listen offers backups of the appliance in a state directory until Close. keys is its key file,
// "" if it has none, and l its log, nil if another machine's backup has that.
func Listen(dir, keys string, l *log.Log, logger *slog.Logger) (*Server, error) {
	state, err := statDirectory(dir)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("unix", state.socket())
	if err != nil {
		return nil, err
	}
	ctx, end := context.WithCancel(context.Background())
	s := &Server{offer: offer{keys, l != nil}, log: l, logger: logger, end: end}
	s.tasks.Go(func() {
		<-ctx.Done()
		_ = listener.Close()
	})
	s.tasks.Go(func() { s.accept(ctx, listener, state) })
	return s, nil
}

// Close ends the backups under way with an error. It may be called twice.
func (s *Server) Close() {
	s.end()
	s.tasks.Wait()
}

func (s *Server) accept(ctx context.Context, listener net.Listener, state directory) {
	for warning := again.Every(time.Minute); ctx.Err() == nil; {
		conn, err := listener.Accept()
		if err != nil {
			_ = again.Sleep(ctx, time.Second) // out of file descriptors, or closed
			continue
		}
		if err := state.checkClient(conn); err != nil {
			_ = conn.Close()
			if warning.Due() {
				s.logger.Warn("backup refused", "err", err)
			}
			continue
		}
		s.tasks.Go(func() {
			defer conn.Close()
			defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
			s.serve(ctx, conn)
		})
	}
}

func (s *Server) serve(ctx context.Context, conn net.Conn) {
	if json.NewEncoder(conn).Encode(s.offer) != nil || s.log == nil {
		return
	}
	if _, err := conn.Read(make([]byte, 1)); err != nil {
		return // it only wanted to know whether an appliance runs
	}
	begin, stream := time.Now(), tar.NewWriter(conn)
	send := func(name string, b []byte) error { return put(stream, name, begin, int64(len(b)), bytes.NewReader(b)) }
	x, err := export(ctx, s.log, send)
	if ctx.Err() != nil {
		return // the appliance stops, which the other end sees
	}
	result := outcome{Log: x}
	if err != nil {
		result.Error = err.Error()
	}
	text, _ := json.Marshal(result)
	if sent := send(outcomeName, text); err == nil {
		err = sent
	}
	if err != nil {
		s.logger.Warn("cannot export the contact log for a backup", "err", err)
		return
	}
	s.logger.Info("contact log exported for a backup", "seq", x.Last, "took", time.Since(begin))
}

// export sends the checkpoints of a log and then its messages.
func export(ctx context.Context, l *log.Log, send func(name string, content []byte) error) (x log.Extent, err error) {
	names, err := l.Checkpoints(ctx)
	if err != nil {
		return x, err
	}
	for _, name := range names {
		data, _, err := l.Load(ctx, name)
		if err == nil {
			err = send(checkpointPrefix+name, data)
		}
		if err != nil {
			return x, err
		}
	}
	var chunk []byte
	flush := func(last uint64) error {
		defer func() { chunk = chunk[:0] }()
		return send(fmt.Sprintf("%s%020d", messagesPrefix, last), chunk)
	}
	x, err = l.Export(ctx, func(e wire.Entry) error {
		if chunk = appendEntry(chunk, e); len(chunk) < chunkBytes {
			return nil
		}
		return flush(e.Seq)
	})
	if err == nil && len(chunk) > 0 {
		err = flush(x.Last)
	}
	return x, err
}

// source is the connection to a running appliance.
type source struct {
	net.Conn
	offer
	in *bufio.Reader
}

// dial reaches the appliance of a state directory, until ctx ends. The error is ECONNREFUSED if
// none listens.
func dial(ctx context.Context, dir string) (*source, error) {
	state, err := statDirectory(dir)
	if err != nil {
		return nil, err
	}
	conn, err := net.Dial("unix", state.socket())
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	s := &source{Conn: conn, in: bufio.NewReader(conn)}
	if err := s.greet(state); err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("socket %s of the appliance: %w", state.socket(), err)
	}
	return s, nil
}

func (s *source) greet(state directory) error {
	if err := errors.Join(state.checkAppliance(s.Conn), s.SetDeadline(time.Now().Add(offerTimeout))); err != nil {
		return err
	}
	line, err := s.in.ReadSlice('\n')
	if err != nil {
		return fmt.Errorf("%w; the appliance answers only root and the owner of its state directory", err)
	}
	return errors.Join(json.Unmarshal(line, &s.offer), s.SetDeadline(time.Time{}))
}

// export asks for the log and adds it to an archive.
func (s *source) export(a *archive) error {
	_, err := s.Write([]byte{version})
	for members := tar.NewReader(s.in); err == nil; {
		var h *tar.Header
		switch h, err = members.Next(); {
		case err != nil:
		case h.Name == outcomeName:
			return a.finishLog(members)
		case strings.HasPrefix(h.Name, checkpointPrefix) || strings.HasPrefix(h.Name, messagesPrefix):
			err = a.add(h.Name, h.Size, members)
		}
	}
	if broken := new(net.OpError); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &broken) {
		if a.ctx.Err() != nil {
			return a.ctx.Err()
		}
		return errors.New("the appliance stopped during the backup")
	}
	return err
}

// finishLog takes the outcome of an export.
func (a *archive) finishLog(r io.Reader) error {
	var result outcome
	if err := json.NewDecoder(r).Decode(&result); err != nil {
		return err
	}
	if result.Error != "" {
		return errors.New(result.Error)
	}
	if a.Log = &result.Log; a.Log.Lost > 0 {
		a.warn("the log had lost %d messages to a damaged disk, and the backup lacks them too", a.Log.Lost)
	}
	return nil
}
