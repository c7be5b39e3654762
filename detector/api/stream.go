package api

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"slices"
	"strconv"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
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
	// part returns what lines needs of an epoch: a slow reader must not hold the rest.
	part func(e *epoch.Epoch) *epoch.Epoch
	// lines yields this member's lines of a shard's hosts, ascending.
	lines func(e *epoch.Epoch, lists *score.Lists, s flow.Shard) iter.Seq[line]
}

var streams = []stream{
	{"scores", (*epoch.Epoch).RanksOnly, scoreLines},
	{"links", linksOnly, linkLines},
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

// send writes a stream until its reader goes away. Any member may have lines of any shard, so it merges
// those of all, a shard at a time.
func (a *API) send(ctx context.Context, w io.Writer, all stream, e *epoch.Epoch) {
	b := bufio.NewWriterSize(w, 64<<10)
	lists := a.detector.Scores()
	answering := otherMembers(e)
	var missing []string
	for i := range flow.Shards {
		s := flow.Shard(i)
		theirs, silent := askAll(answering, func(m wire.Member) (keyedLines, error) {
			answer, err := a.ask(ctx, m, maxShardBytes, askShard, all.name, e.Close, s)
			if err != nil {
				return nil, err
			}
			return answer, keyedLines(answer).check()
		})
		missing = append(missing, silent...)
		answering = slices.DeleteFunc(answering, func(m wire.Member) bool { return slices.Contains(silent, m.Name) })
		if writeMerged(b, all.lines(e, lists, s), theirs) != nil {
			return
		}
	}
	if len(missing) > 0 {
		slices.Sort(missing)
		_ = json.NewEncoder(b).Encode(Missing{missing})
	}
	_ = b.Flush()
}

// answerShard answers another member with this one's lines of a shard, in the epoch of a Close.
func (a *API) answerShard(ctx context.Context, name string, at uint64, s flow.Shard, w io.Writer) error {
	i := slices.IndexFunc(streams, func(x stream) bool { return x.name == name })
	if i < 0 {
		return fmt.Errorf("this release does not know the stream %q", name)
	}
	e, err := a.awaitEpoch(ctx, at)
	if err != nil {
		return err
	}
	if e.Close > at {
		return errors.New("it has a newer epoch")
	}
	return writeKeyed(w, streams[i].lines(e, a.detector.Scores(), s))
}
