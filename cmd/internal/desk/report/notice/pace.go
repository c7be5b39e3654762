package notice

import (
	"math"
	"time"

	"github.com/flowhound/flowhound/detector/finding/bruteforce"
	"github.com/flowhound/flowhound/detector/finding/flood"
	"github.com/flowhound/flowhound/detector/finding/scan"
	"github.com/flowhound/flowhound/detector/finding/spam"
)

const (
	// chance is the probability that a bot which goes on stays unseen for [Pace.Needed]. A rare bot has twenty pauses
	// a week, and each is an occasion to close its ticket.
	chance = 1e-4
	// longestWait, in units of [Rules.QuietAfter], ends the ticket of a bot whose rate is not known.
	longestWait = 14
	// shortestSilence is the least that means anything: a device may restart, or a bot wait for a command.
	shortestSilence = time.Hour
)

// Pace is how often flows have shown one kind of finding of an incident.
type Pace struct {
	Kind string `json:"kind"`
	// First and Last are the times of its earliest and its newest evidence. Between them are some Pauses, each of
	// which ended with a sighting.
	First        time.Time     `json:"first"`
	Last         time.Time     `json:"last"`
	Pauses       int           `json:"pauses,omitempty"`
	LongestPause time.Duration `json:"longest_pause,omitempty"` // as a Silence
	// FirstCount and Count are the finding's count at these two times. It was that of a Window.
	FirstCount uint64        `json:"first_count,omitempty"`
	Count      uint64        `json:"count,omitempty"`
	Window     time.Duration `json:"window,omitempty"`
	// Silence is how long flows were watched since Last or a later cleanup, unless the subscriber was offline or
	// the garden hid the traffic.
	Silence time.Duration `json:"silence,omitempty"`
	// Online is the part of it in which accounting had a session.
	Online time.Duration `json:"online,omitempty"`
	// Needed is the silence in which the bot would almost surely have been seen again, 0 if that is beyond the longest wait.
	Needed time.Duration `json:"needed,omitempty"`
	// IsCured says that such a silence has followed a cleanup.
	IsCured bool `json:"cured,omitempty"`
}

// hasStopped reports whether the bot would have been seen again by now. p may be nil.
func (p *Pace) hasStopped() bool { return p != nil && p.Needed > 0 && p.Silence >= p.Needed }

// meanPause returns the time between two sightings, 0 if it is not known. p may be nil.
func (p *Pace) meanPause() time.Duration {
	if p == nil || p.Pauses == 0 {
		return 0
	}
	if rate := p.PerDay(); rate > 0 {
		return time.Duration(float64(24*time.Hour) / rate)
	}
	return p.Last.Sub(p.First) / time.Duration(p.Pauses)
}

// countsTargets reports whether the count of a kind is one of separate attempts, of which a slice may have many.
func countsTargets(kind string) bool {
	return kind == scan.Rule.Name || kind == spam.Rule.Name || kind == bruteforce.Rule.Name
}

// see takes the newest evidence of the finding. Its count is 0 if it is not known.
func (p *Pace) see(at time.Time, count uint64, window time.Duration) {
	if !at.After(p.Last) {
		return
	}
	isSameAttack := p.Kind == flood.Rule.Name && at.Sub(p.Last) < shortestSilence
	switch {
	case p.Last.IsZero():
		p.First = at
		p.FirstCount = count
	case !isSameAttack:
		p.Pauses++
		p.LongestPause = max(p.LongestPause, p.Silence)
	}
	if count > 0 {
		p.Count = count
		p.Window = window
	}
	p.Last = at
	p.Silence = 0
	p.Online = 0
}

// observation is a number of sightings in some time.
type observation struct {
	sightings float64
	during    time.Duration
}

// observations returns what is known of the rate. None overstates it.
func (p *Pace) observations() (all []observation) {
	add := func(sightings float64, during time.Duration) {
		if sightings > 0 && during > 0 {
			all = append(all, observation{sightings, during})
		}
	}
	span := p.Last.Sub(p.First)
	add(float64(p.Pauses), span)
	if countsTargets(p.Kind) {
		add(float64(p.Count), p.Window)
	}
	if countsTargets(p.Kind) && p.FirstCount > 0 {
		add(float64(p.Count)-float64(p.FirstCount), span)
	}
	return all
}

// PerDay returns how many attempts or sightings the flows have shown, 0 if that is not known.
func (p *Pace) PerDay() (rate float64) {
	const leastSightings = 3
	const leastTime = 5 * time.Minute // the first flows that an appliance gets began before it
	if p.Last.Sub(p.First) < leastTime {
		return 0 // one burst has no rate
	}
	for _, o := range p.observations() {
		if o.sightings >= leastSightings && o.during >= leastTime {
			rate = max(rate, o.sightings*24/o.during.Hours())
		}
	}
	return rate
}

// needed returns [Pace.Needed]. Real bots also rest, as on a computer that is off at night, so the longest pause counts too.
func (p *Pace) needed(r Rules) time.Duration {
	byRate := p.neededByRate(r)
	if byRate == 0 || 2*p.LongestPause > r.longestWait() {
		return 0
	}
	return max(byRate, 2*p.LongestPause)
}

// neededByRate is needed for a bot that never rests. After n sightings of a Poisson process in a time s, the next pause
// is longer than t with the probability (s / (s + t))^n, which allows for a rate that few sightings overstate.
func (p *Pace) neededByRate(r Rules) time.Duration {
	seconds := math.Inf(1)
	for _, o := range p.observations() {
		seconds = min(seconds, o.during.Seconds()*math.Expm1(-math.Log(chance)/o.sightings))
	}
	if seconds > r.longestWait().Seconds() {
		return 0
	}
	return max(time.Duration(math.Ceil(seconds))*time.Second, min(shortestSilence, r.QuietAfter))
}

func (r Rules) longestWait() time.Duration {
	return min(r.QuietAfter, math.MaxInt64/longestWait) * longestWait
}
