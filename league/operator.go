package league

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/flowhound/flowhound/collector/blind"
	joint "github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Detector is the operator's own detector. It has no key.
type Detector interface {
	// Choose returns the part of its graph that matters, as [joint.Choose] writes it.
	Choose(ctx context.Context, rule joint.Rule) (io.ReadCloser, error)
	// Tell writes the groups of a round into the log.
	Tell(ctx context.Context, found wire.League) error
}

// Operator takes part in rounds. Its methods are safe for concurrent use, but for Round.
type Operator struct {
	cfg  Config
	line line

	mu      sync.Mutex // guards what follows
	session *session   // nil between rounds
}

// session is an operator's side of a round, as the others see it.
type session struct {
	round   joint.Round
	members []*identity.Card // without the own
	key     *blind.Key       // nil once nobody needs it any more
	names   []byte           // nil until they are there
	links   []byte
	raised  map[string]int          // names that each partner asked for
	refused map[string]*joint.Fault // by partner, why it gets no more names
	strays  int                     // requests of another round
}

// Why an operator refuses to raise points.
const (
	badPoint   joint.Reason = "point"  // one of them is not on the curve
	overBudget joint.Reason = "budget" // they are more than the partner may ask for
)

// NewOperator returns an operator that listens to nobody until Serve.
func NewOperator(cfg Config) *Operator {
	o := &Operator{cfg: cfg}
	o.line = newLine(cfg.Identity, cfg.Patience, o.answer)
	return o
}

// Serve answers the other members until Stop, and closes l.
func (o *Operator) Serve(l net.Listener) error { return o.line.exchange.Serve(l) }

// Stop ends what the others ask.
func (o *Operator) Stop() { o.line.exchange.Stop() }

// answer answers another member.
func (o *Operator) answer(from identity.ID, q question, body []byte) reply {
	if len(body) < roundLength {
		return say(refused, "a request without a round")
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	s := o.session
	if s == nil {
		return reply{state: idle}
	}
	if joint.Round(body[:roundLength]) != s.round {
		if s.strays++; s.strays == 1 {
			o.cfg.Logger.Warn("a request of another round is refused", "peer", from.Name)
		}
		return say(over, "%s is in another round", o.cfg.Identity.Name)
	}
	if from.Role == identity.Operator && q == askRaise {
		return o.raise(s, from.Name, body[roundLength:])
	}
	if from.Role != identity.Searcher {
		return say(refused, "%s may not ask that", from)
	}
	switch {
	case q == askReady && s.names != nil:
		return reply{state: here}
	case q == askNames && s.names != nil:
		return rest(s.names, body)
	case q == askLinks && s.links != nil:
		return rest(s.links, body)
	case q == askReady || q == askNames || q == askLinks:
		return say(later, "not ready")
	}
	return say(refused, "unknown question %d", q)
}

// aLife is how many points are raised until some go back: a partner hears that this operator is
// busy, and not silent.
const aLife = 1000

// raise raises a partner's points to the key of the round, within its budget.
func (o *Operator) raise(s *session, from string, points []byte) reply {
	n := len(points) / blind.PointSize
	switch {
	case !slices.ContainsFunc(s.members, func(c *identity.Card) bool { return c.Name == from }):
		return say(refused, "%s is not in this round", from)
	case s.key == nil:
		return say(refused, "all names of this round are there")
	case s.raised[from]+n > o.cfg.Names:
		o.refuse(s, from, overBudget, fmt.Sprintf("%s may ask for %d names in a round", from, o.cfg.Names))
	}
	if f := s.refused[from]; f != nil {
		return say(refused, "%v", f)
	}
	s.raised[from] += n
	key := s.key
	return reply{here, func(w io.Writer) error {
		for some := range slices.Chunk(points, aLife*blind.PointSize) {
			if err := key.Raise(some); err != nil {
				// The answer has begun. The partner asks again when it breaks off, and then hears why.
				o.mu.Lock()
				o.refuse(s, from, badPoint, fmt.Sprintf("%s sent what is %v", from, blind.ErrPoint))
				o.mu.Unlock()
				return err
			}
			if _, err := w.Write(some); err != nil {
				return err
			}
		}
		return nil
	}}
}

// refuse notes that a partner gets no more names in this round. The caller holds o.mu.
func (o *Operator) refuse(s *session, partner string, reason joint.Reason, why string) {
	if s.refused[partner] == nil {
		s.refused[partner] = &joint.Fault{Reason: reason, Text: why}
		o.cfg.Logger.Warn("a partner is refused", "peer", partner, "err", why)
	}
}

// attempts is how often an operator begins anew in one night, when somebody else failed.
const attempts = 8

// Round takes part in a round, with whoever else comes. It begins anew when a partner falls
// silent. What was told is in the report also where the round failed, and in the journal.
func (o *Operator) Round(ctx context.Context) (r Report, err error) {
	for range attempts {
		if r, err = o.attempt(ctx); !errors.Is(err, errOver) {
			break
		}
		o.cfg.Logger.Info("the round begins anew", "err", err)
	}
	return r, err
}

// attempt takes part in one round until its end.
func (o *Operator) attempt(ctx context.Context) (r Report, err error) {
	r.Time = time.Now()
	if err := o.cfg.Journal.Ready(); err != nil {
		r.Failed = err.Error()
		return r, err
	}
	defer func() {
		if err != nil {
			r.Failed = err.Error()
		}
		err = errors.Join(err, o.cfg.Journal.End(r))
	}()
	known, err := newHosts(o.cfg)
	if err != nil {
		return r, err
	}
	at := slices.IndexFunc(known.cards, func(c *identity.Card) bool { return c.Role == identity.Searcher })
	if at < 0 {
		return r, errors.New("no card of a searcher is here: it is the machine that looks for groups")
	}
	m := &member{Operator: o, searcher: known.cards[at], hosts: known, report: &r}
	if err := m.greet(ctx); err != nil {
		return r, err
	}
	defer m.leave()
	round, end := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer end(nil)
	watching.Go(func() { // another one may fail while this one makes names
		_, err := m.line.ask(round, m.searcher, askOver, m.session.round[:])
		end(err)
	})
	if err := m.take(round); err != nil {
		if f := (*failure)(nil); errors.As(err, &f) && f.reason != "" {
			r.count(f.reason)
		}
		if f := (*joint.Fault)(nil); errors.As(err, &f) { // of the searcher
			r.count(f.Reason)
		}
		return r, m.giveUp(ctx, err)
	}
	return r, nil
}

// member is an operator within one round.
type member struct {
	*Operator
	searcher *identity.Card
	hosts    *hosts
	report   *Report
	greeting greeting
	session  *session
	part     *joint.Operator
	all      []string // the names of all members, in the order in which messages count them
}

// greet greets the searcher until it has a plan.
func (m *member) greet(ctx context.Context) error {
	m.greeting = newGreeting(m.hosts.cards, m.cfg.Rule, m.hosts.keys.IPv6Prefix(), rand.Text())
	text, err := json.Marshal(m.greeting)
	if err != nil {
		return err
	}
	answer, err := m.line.ask(ctx, m.searcher, askGreet, text)
	if err != nil {
		return err
	}
	var p plan
	b, err := take(answer, maxPlan)
	if err == nil {
		err = json.Unmarshal(b, &p)
	}
	if err != nil {
		return fmt.Errorf("the plan of %s: %w", m.searcher.Name, err)
	}
	m.session = &session{round: p.round(m.greeting), key: blind.NewKey(), raised: map[string]int{}, refused: map[string]*joint.Fault{}}
	for _, name := range p.Members {
		at := slices.IndexFunc(m.hosts.cards, func(c *identity.Card) bool { return c.Name == name && c.Role == identity.Operator })
		if at < 0 {
			return fmt.Errorf("%s wants a round with %.40q, whose card is not here", m.searcher.Name, name)
		}
		if at > 0 {
			m.session.members = append(m.session.members, m.hosts.cards[at])
		}
	}
	m.all, m.report.With, m.report.Searcher = p.Members, names(m.session.members), m.searcher.Name
	if len(m.session.members) == 0 || len(m.session.members) == len(p.Members) {
		return fmt.Errorf("the plan of %s is not for two operators, of which this is one", m.searcher.Name)
	}
	if err := m.note(joint.Told{}); err != nil { // partners can have names made from now on
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Operator.session = m.session
	return nil
}

// note writes into the journal what the round may tell at most, in case that it dies with the process.
func (m *member) note(told joint.Told) error {
	most := *m.report
	most.Told, most.Asked = told, map[string]int{}
	for _, partner := range most.With {
		most.Asked[partner] = m.cfg.Names
	}
	return m.cfg.Journal.Begin(most)
}

func names(cards []*identity.Card) (list []string) {
	for _, c := range cards {
		list = append(list, c.Name)
	}
	return list
}

// leave forgets the round: its key, and what was told.
func (m *member) leave() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Operator.session = nil
	m.report.Asked = m.session.raised
	for _, f := range m.session.refused {
		m.report.count(f.Reason)
	}
	for range m.session.strays {
		m.report.count(joint.OtherRound)
	}
}

// take goes through the round, step by step.
func (m *member) take(ctx context.Context) error {
	if err := m.choose(ctx); err != nil {
		return fail(m.cfg.Identity.Name, "%s: its own detector: %v", m.cfg.Identity.Name, err)
	}
	if err := m.note(m.part.Told()); err != nil {
		return fail(m.cfg.Identity.Name, "%s: %v", m.cfg.Identity.Name, err)
	}
	m.report.Told.Names = m.part.Told().Names
	if err := m.name(ctx); err != nil {
		return err
	}
	if err := m.tell(&m.session.links, m.part.TellLinks); err != nil {
		return err
	}
	m.report.Told = m.part.Told()
	var groups []joint.Group
	err := m.hear(ctx, askGroups, func(r io.Reader) (err error) { groups, err = m.part.TakeGroups(r); return err })
	if err != nil {
		return err
	}
	if answer, err := m.line.ask(ctx, m.searcher, askDone, m.session.round[:]); err == nil { // else it waits in vain
		_ = answer.Close()
	}
	found, err := m.found(groups)
	if err != nil {
		return err
	}
	return m.cfg.Detector.Tell(ctx, found)
}

// name makes the names of the outside hosts, tells them, and hears which are kept. By then all
// partners have their names too, so it forgets the key.
func (m *member) name(ctx context.Context) error {
	s := m.session
	named, tests, err := s.key.Names(s.round, m.part.Outside(), m.addressOf, func(points []byte) ([]byte, error) { return m.raiseAll(ctx, points) })
	if errors.Is(err, blind.ErrPoint) {
		return badPoints(s.members[len(s.members)-1])
	}
	if err != nil {
		return err
	}
	if err := m.tell(&s.names, func(w io.Writer) error { return m.part.TellNames(w, named, tests) }); err != nil {
		return err
	}
	err = m.hear(ctx, askKept, m.part.TakeKept)
	if err == nil {
		m.mu.Lock()
		s.key = nil
		m.mu.Unlock()
	}
	return err
}

// choose asks the detector for what matters.
func (m *member) choose(ctx context.Context) error {
	chosen, err := m.cfg.Detector.Choose(ctx, m.cfg.Rule)
	if err != nil {
		return err
	}
	defer chosen.Close()
	var secret [32]byte
	_, _ = rand.Read(secret[:]) // never fails
	m.part, err = joint.NewOperator(m.session.round, m.cfg.Rule, chosen, m.hosts.kind, secret)
	return err
}

// WouldTell returns what a round would tell at most. It asks the own detector only.
func WouldTell(ctx context.Context, cfg Config) (joint.Told, error) {
	known, err := newHosts(cfg)
	if err != nil {
		return joint.Told{}, err
	}
	m := &member{Operator: &Operator{cfg: cfg}, hosts: known, session: new(session)}
	if err := m.choose(ctx); err != nil {
		return joint.Told{}, err
	}
	return m.part.Told(), nil
}

// addressOf returns the address of an outside host, to be blinded.
func (m *member) addressOf(i int) flow.Addr {
	a, _ := m.hosts.address(m.part.OutsideHost(i)) // it had one when it was sorted
	return flow.AddrFrom(a)
}

// raiseAll has all partners raise points, one after the other.
func (m *member) raiseAll(ctx context.Context, points []byte) ([]byte, error) {
	for i, partner := range m.session.members {
		raised, err := m.raiseBy(ctx, partner, points)
		if err != nil {
			// Points are passed on unchecked, which saves time. So the fault may be of the partner before.
			if i > 0 && !blind.Valid(points) {
				err = badPoints(m.session.members[i-1])
			}
			return nil, err
		}
		points = raised
	}
	return points, nil
}

func badPoints(partner *identity.Card) error {
	return &failure{Who: partner.Name, Why: fmt.Sprintf("%s answered with what is %v", partner.Name, blind.ErrPoint), reason: badPoint}
}

// raiseBy has a partner raise points, also where the connection breaks now and then.
func (m *member) raiseBy(ctx context.Context, partner *identity.Card, points []byte) ([]byte, error) {
	var why error
	for range breaks {
		answer, err := m.line.ask(ctx, partner, askRaise, m.session.round[:], points)
		if f := (*failure)(nil); errors.As(err, &f) && f.refused {
			return nil, fail(m.cfg.Identity.Name, "%v", f) // who is refused cannot go on, the others can
		}
		if err != nil {
			return nil, err
		}
		raised, err := take(answer, len(points))
		if err == nil && len(raised) == len(points) {
			return raised, nil
		}
		why = cmp.Or(err, io.ErrUnexpectedEOF)
	}
	return nil, fail(partner.Name, "%s broke off while it made names: %s", partner.Name, m.line.why(why))
}

// tell makes a message ready for the searcher.
func (m *member) tell(message *[]byte, write func(io.Writer) error) error {
	var b bytes.Buffer
	if err := write(&b); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	*message = b.Bytes()
	return nil
}

// hear takes a message of the searcher.
func (m *member) hear(ctx context.Context, q question, take func(io.Reader) error) error {
	answer := &message{ctx: ctx, line: m.line, to: m.searcher, ask: q, round: m.session.round}
	defer answer.Close()
	if err := take(answer); err != nil {
		return fmt.Errorf("%s: %w", m.searcher.Name, err)
	}
	return nil
}

// giveUp tells the searcher why this operator cannot go on, so that others can. It returns errOver
// if the round can begin anew.
func (m *member) giveUp(ctx context.Context, err error) error {
	var f *failure
	if !errors.As(err, &f) || f.Who == m.searcher.Name || ctx.Err() != nil {
		return err
	}
	text, encodeErr := json.Marshal(f)
	if encodeErr != nil {
		return encodeErr
	}
	answer, askErr := m.line.ask(ctx, m.searcher, askGiveUp, m.session.round[:], text)
	if askErr == nil {
		_ = answer.Close()
	} else if !errors.Is(askErr, errOver) { // else another one was faster
		return err
	}
	if f.Who == m.cfg.Identity.Name {
		return err
	}
	return fmt.Errorf("%w: %w", errOver, err)
}
