package api

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// maxStreams bounds the streams under way: each holds the hosts of its epoch, with
// their scores or links, for as long as its reader takes.
const maxStreams = 2

// errStreams is the answer to one reader too many.
var errStreams = &apiError{http.StatusServiceUnavailable, "too many concurrent downloads of scores or links, try again later"}

// stream tells something of all hosts as JSON Lines, in the hosts' canonical order.
type stream struct {
	name string // the path below /api/v1/, and the question to other members
	// part returns what write needs of an epoch: a slow reader must not hold the rest.
	part func(e *epoch.Epoch) *epoch.Epoch
	// write writes the lines of a shard's hosts.
	write func(w io.Writer, e *epoch.Epoch, lists *score.Lists, s flow.Shard) error
}

var streams = []stream{
	{"scores", (*epoch.Epoch).RanksOnly, writeScores},
	{"links", linksOnly, writeLinks},
}

// getStream returns the handler of a stream. The header Flowhound-Slice names the epoch. If
// hosts are missing, for another member of the ring does not answer, the last line
// names it: [Missing].
func (a *API) getStream(all stream) func(w http.ResponseWriter, r *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		e, _ := a.detector.Epoch()
		if e == nil {
			return errNoEpoch
		}
		if !a.admitStream() {
			return errStreams
		}
		defer func() { <-a.streams }()
		w.Header().Set("Content-Type", "application/jsonl")
		w.Header().Set("Flowhound-Slice", strconv.FormatUint(uint64(e.Slice), 10))
		a.send(r.Context(), w, all, all.part(e))
		return nil
	}
}

// admitStream reports whether one more answer of the whole graph may be written now. Whoever
// is let in gives the place back: it receives from streams.
func (a *API) admitStream() bool {
	select {
	case a.streams <- struct{}{}:
		return true
	default:
		a.refused.Add(1)
		return false
	}
}

// Missing is the last line of a stream that is not whole.
type Missing struct {
	Members []string `json:"missing"` // that did not answer
}

// send writes a stream until its reader goes away.
func (a *API) send(ctx context.Context, w io.Writer, all stream, e *epoch.Epoch) {
	b := bufio.NewWriterSize(w, 64<<10)
	lists := a.detector.Scores()
	var missing []string
	for i := range flow.Shards {
		s := flow.Shard(i)
		if e.View.Owned(s) {
			if all.write(b, e, lists, s) != nil {
				return
			}
			continue
		}
		owner := e.Ring.Members[e.Ring.Owners[s]]
		if slices.Contains(missing, owner.Name) {
			continue
		}
		lines, err := a.ask(ctx, owner, askShard, all.name, e.Close, s)
		if err != nil {
			missing = append(missing, owner.Name)
		}
		_, _ = b.Write(lines)
	}
	if len(missing) > 0 {
		slices.Sort(missing)
		_ = json.NewEncoder(b).Encode(Missing{missing})
	}
	_ = b.Flush()
}

// answerShard answers another member with a shard's lines. It waits for the epoch of a
// Close: members publish one after the other.
func (a *API) answerShard(ctx context.Context, name string, at uint64, s flow.Shard, w io.Writer) error {
	i := slices.IndexFunc(streams, func(x stream) bool { return x.name == name })
	if i < 0 {
		return fmt.Errorf("this release does not know the stream %q", name)
	}
	for {
		e, _ := a.detector.Epoch()
		switch {
		case e != nil && e.Close == at:
			b := bufio.NewWriterSize(w, 64<<10)
			return errors.Join(streams[i].write(b, e, a.detector.Scores(), s), b.Flush())
		case e != nil && e.Close > at:
			return errors.New("it has a newer epoch")
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
	}
}
