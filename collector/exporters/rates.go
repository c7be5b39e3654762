package exporters

import (
	"math"
	"time"
)

const (
	// rateSteps is the most rates of a history.
	rateSteps = 48
	// longestRateStep makes a full history span a day.
	longestRateStep = day / rateSteps
	// firstRateStep reaches longestRateStep by doubling, and is about one sample.
	firstRateStep = longestRateStep / 256
)

// RateHistory is the flow rate of all exporters since the collector's start, for at most a day.
type RateHistory struct {
	StepSeconds float64   `json:"step_seconds"`
	Rates       []float64 `json:"rates"` // mean flow records per second in each step, the oldest first
}

// rateLog counts records in steps of equal length, which doubles whenever the log is full.
type rateLog struct {
	step    time.Duration
	records []float64 // of each complete step
	// The step in progress has lasted so long, and has so many records.
	elapsed time.Duration
	current float64
}

// add notes that a rate has held for some time.
func (l *rateLog) add(rate float64, lasted time.Duration) {
	l.step = max(l.step, firstRateStep)
	for lasted = min(lasted, day); lasted > 0; {
		part := min(lasted, l.step-l.elapsed)
		lasted -= part
		l.elapsed += part
		l.current += rate * part.Seconds()
		if l.elapsed == l.step {
			l.endStep()
		}
	}
}

func (l *rateLog) endStep() {
	l.records = append(l.records, l.current)
	l.elapsed, l.current = 0, 0
	switch {
	case len(l.records) > rateSteps:
		l.records = l.records[1:]
	case len(l.records) == rateSteps && l.step < longestRateStep:
		for i := range rateSteps / 2 {
			l.records[i] = l.records[2*i] + l.records[2*i+1]
		}
		l.records = l.records[:rateSteps/2]
		l.step *= 2
	}
}

// RateHistory returns what [Registry.Sample] has measured, nil until the first step is complete.
func (r *Registry) RateHistory() *RateHistory {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.rates.records) == 0 {
		return nil
	}
	h := &RateHistory{StepSeconds: r.rates.step.Seconds()}
	for _, records := range r.rates.records {
		h.Rates = append(h.Rates, math.Round(100*records/h.StepSeconds)/100)
	}
	return h
}
