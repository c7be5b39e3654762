package api

import (
	"iter"
	"strconv"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// scoreLines yields the lines of the hosts of a shard that this member owns: only it has their ranks.
func scoreLines(e *epoch.Epoch, lists *score.Lists, s flow.Shard) iter.Seq[line] {
	return func(yield func(line) bool) {
		var text []byte
		for x, end := e.View.Shard(s); x < end; x++ {
			if !e.View.Owns(x) {
				continue
			}
			p := e.View.Host(x).Pseudonym
			text = appendScore(text[:0], e, x, lists.Of(p).Score)
			if !yield(line{newLineKey(p, flow.Host{}), text}) {
				return
			}
		}
	}
}

// appendScore appends the line of one host, numbers with all their digits.
func appendScore(b []byte, e *epoch.Epoch, x graph.Vertex, botScore int) []byte {
	client, server := e.Multiples(x)
	number := func(v float64) { b = strconv.AppendFloat(b, v, 'g', -1, 64) }
	b = append(b, `{"pseudonym":"`...)
	b = append(b, e.Pseudonym(x)...)
	b = append(b, `","client_rank":`...)
	number(client)
	b = append(b, `,"server_rank":`...)
	number(server)
	b = append(b, `,"gain":`...)
	number(e.Score(x))
	b = append(b, `,"score":`...)
	number(e.Score(x))
	b = append(b, `,"bot_score":`...)
	b = strconv.AppendInt(b, int64(botScore), 10)
	return append(b, '}', '\n')
}
