package api

import "time"

// Advice is the text of a notice for the subscriber, whole and by device.
type Advice struct {
	Time    time.Time      `json:"time,omitzero"` // of the notice, zero if no notice has this text
	Text    string         `json:"text"`
	Devices []DeviceAdvice `json:"devices"`
}

// DeviceAdvice is what an [Advice] says of one device.
type DeviceAdvice struct {
	Kinds    []string `json:"kinds"`              // of the findings that point to it
	Activity string   `json:"activity"`           // what it did
	Reported string   `json:"reported,omitempty"` // what an abuse report calls it, which may be personal
	Guess    string   `json:"guess,omitempty"`    // which device it probably is
	Steps    []string `json:"steps"`
}
