package ring

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// await waits until every member has ranked a slice.
func (r *ring) await(ctx context.Context, s flow.Slice) error {
	return r.until(ctx, fmt.Sprintf("the result of slice %d", s), func(m *member) (bool, error) {
		var list api.Suspects
		err := m.get(ctx, "suspects?top=0", &list)
		return list.Epoch.Slice == s, err
	})
}

// answers fills in what the members say. It is an error if they differ.
func (r *ring) answers(ctx context.Context, n *traffic.Network, line *Line) error {
	for i, m := range r.members {
		scores, cases, err := m.hashes(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
		if i > 0 && (scores != line.Scores || cases != line.Cases) {
			return fmt.Errorf("%s has scores %s and cases %s, %s has scores %s and cases %s",
				m.name, scores, cases, r.members[0].name, line.Scores, line.Cases)
		}
		line.Scores, line.Cases = scores, cases
		var list api.Suspects
		if err := m.get(ctx, "suspects?top=0", &list); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
		line.SuperstepBytes += list.Epoch.SentBytes / max(1, list.Epoch.Supersteps)
	}
	return r.compare(ctx, n, line)
}

// hashes returns the SHA-256 of all scores, and of all cases with their members.
func (m *member) hashes(ctx context.Context) (scores, cases string, err error) {
	if scores, err = m.hashScores(ctx); err != nil {
		return "", "", err
	}
	cases, err = m.hashCases(ctx)
	return scores, cases, err
}

// hashScores returns the SHA-256 of all scores.
func (m *member) hashScores(ctx context.Context) (string, error) {
	all := sha256.New()
	if err := m.download(ctx, "/api/v1/scores", all); err != nil {
		return "", err
	}
	return hex.EncodeToString(all.Sum(nil)), nil
}

// hashCases returns the SHA-256 of all cases with their members.
func (m *member) hashCases(ctx context.Context) (string, error) {
	var list api.Cases
	if err := m.get(ctx, "cases?top=1000000", &list); err != nil {
		return "", err
	}
	all := sha256.New()
	for _, c := range list.Cases {
		b, err := m.read(ctx, "/api/v1/cases/"+strconv.Itoa(int(c.Number))+"?top=1000000")
		if err != nil {
			return "", err
		}
		all.Write(b)
	}
	return hex.EncodeToString(all.Sum(nil)), nil
}

// compare holds the suspects against the truth.
func (r *ring) compare(ctx context.Context, n *traffic.Network, line *Line) error {
	bots := make(map[string]bool, len(n.Bots))
	for _, b := range n.Bots {
		bots[host(b).Pseudonym.Text(0)] = true
	}
	var list api.Suspects
	if err := r.members[0].get(ctx, "suspects?top=1000000", &list); err != nil {
		return err
	}
	for _, s := range list.Suspects {
		if bots[s.Pseudonym] {
			line.Found++
		} else {
			line.Accused++
		}
	}
	return nil
}

// cpu returns the CPU time of all processes in seconds.
func (r *ring) cpu() (total float64) {
	for _, m := range r.members {
		total += m.CPU().Seconds()
	}
	return total
}
