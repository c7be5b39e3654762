package api

import (
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Status is the state of a detector, the answer of /api/v1/status.
type Status struct {
	Ready               bool           `json:"ready"`
	Reason              string         `json:"reason,omitempty"` // why it is not ready
	SliceSeconds        float64        `json:"slice_seconds"`
	WindowSeconds       float64        `json:"window_seconds"`
	Damping             float64        `json:"damping"`
	Closed              flow.Slice     `json:"closed"` // the newest closed slice
	Hosts               uint64         `json:"hosts"`
	Links               uint64         `json:"links"`
	Contacts            uint64         `json:"contacts"`
	Late                uint64         `json:"late_contacts"`
	Missing             uint64         `json:"missing_messages"` // that the log dropped before they were read
	WindowIncomplete    bool           `json:"window_incomplete"`
	WindowLimited       bool           `json:"window_limited"`        // it is incomplete for want of memory
	WindowHeldSeconds   float64        `json:"window_held_seconds"`   // what the graph spans, at most WindowSeconds
	WindowVisitsSeconds float64        `json:"window_visits_seconds"` // Deprecated: it equals WindowHeldSeconds.
	Position            uint64         `json:"position"`              // in the log
	Lag                 uint64         `json:"lag"`                   // messages that follow
	Collectors          []Collector    `json:"collectors"`
	Seeds               int            `json:"seeds"`
	Epoch               *epoch.Summary `json:"epoch"` // the last, null before the first

	// Missing and Position as release 633de26 named them. The log has one stream, "log".
	Gaps      uint64            `json:"gap_batches"`
	Positions map[string]uint64 `json:"positions"`
}

// Collector is what a detector knows of a collector.
type Collector struct {
	Name    string     `json:"name"`
	Ended   flow.Slice `json:"ended"`    // the last slice that it ended, by its own clock
	LeftOut bool       `json:"left_out"` // no slice waits for it
	// Incarnation tells the collector's starts apart: it is the Unix time of the newest, in
	// milliseconds. Flush counts its commits since then.
	Incarnation int64  `json:"incarnation"`
	Flush       uint64 `json:"flush"`
	// WrongClock says that it is left out because its clock does not fit the log, as after a long pause.
	// Its contacts count all the same.
	WrongClock bool `json:"wrong_clock"`
	// SilentSince is when the exporter that has most recently fallen silent sent its last records, zero for none.
	SilentSince time.Time `json:"silent_since,omitzero"`
}

// Seed is a known bot.
type Seed struct {
	Pseudonym string     `json:"pseudonym"`
	Source    string     `json:"source"`         // who named it: a collector, api, or the verdict on a case
	Feed      string     `json:"feed,omitempty"` // the source's list that has it
	Role      wire.Role  `json:"role,omitempty"`
	Port      uint16     `json:"port,omitempty"` // of a C2 server
	Family    string     `json:"family,omitempty"`
	Doubt     wire.Doubt `json:"doubt,omitempty"` // why the entry gives only hints
	Until     time.Time  `json:"until,omitzero"`  // when the entry ends, or has ended
	InGraph   bool       `json:"in_graph"`        // the last epoch has it

	Host   flow.Host   `json:"-"`
	Others []flow.Host `json:"-"` // the same by its other names, while the keys rotate
}
