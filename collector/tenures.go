package collector

import (
	"bytes"
	"context"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/wire"
)

// tellTenures answers the questions of the newest Close: whose the evidence flows of the findings are.
// The publisher calls it before a commit that ends a slice, so the epoch of that slice knows them.
func (c *Collector) tellTenures(ctx context.Context) {
	if c.closeAt == 0 || !c.holders.InUse() { // the answers from before a restart stay until a Close is read
		return
	}
	bounded, cancel := context.WithTimeout(ctx, seedsTime)
	defer cancel()
	answers := c.tenures(c.questions)
	if err := c.replace(bounded, answers.Message(), len(answers.Held) == 0); err != nil && ctx.Err() == nil {
		c.deps.Logger.Warn("cannot write the holders of addresses to the contact log, retrying in the next slice", "err", err)
	}
}

// replace appends a message to the log, unless it changes nothing.
func (c *Collector) replace(ctx context.Context, m wire.Message, isEmpty bool) error {
	last, err := c.deps.Log.Last(ctx, m.Key)
	if err != nil {
		return err
	}
	isNothing := last.Seq == 0 && isEmpty
	if isNothing || bytes.Equal(last.Payload, m.Payload) {
		return nil
	}
	if err := wire.Check(m); err != nil {
		return err
	}
	_, err = c.deps.Log.Append(ctx, last.Seq, m)
	return err
}

// tenures returns the answers that the table has, as far as a message has room for them.
func (c *Collector) tenures(questions wire.Questions) wire.Tenures {
	permuters := append([]*pseudonym.Permuter{c.permuter.Clone()}, c.formerPermuters()...)
	held := c.holders.Answer(questions, c.deps.Now(), permuters...)
	return wire.Tenures{Collector: c.cfg.Name, Held: held[:min(len(held), wire.MaxTenures)]}
}
