package decode

import (
	"net/netip"

	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/decode/sequence"
)

// Reason says why a datagram or a part of one gave no flow record. The list
// is fixed, so that a metric may be labelled with it.
type Reason uint8

// The reasons of drops. A datagram that is refused as a whole counts once,
// with one of the first group; the others count parts of an accepted one, and
// the remaining parts go on.
const (
	TooShort       Reason = iota // shorter than the header of its version
	UnknownVersion               // not NetFlow v5, v9, IPFIX or sFlow v5
	BadAgent                     // sFlow agent address of an unknown type

	// DatagramReasons is the number of reasons that refuse a whole datagram.
	DatagramReasons
)

// The reasons that drop a part of an accepted datagram.
const (
	MessageTruncated  Reason = iota + DatagramReasons // the header promises more than the datagram holds
	SetLength                                         // a set shorter than its own header, or one set too many: the rest of the datagram is lost
	SetTruncated                                      // a set reaches past the datagram: its whole records are decoded
	SetReserved                                       // a set id that its protocol reserves
	TemplateMalformed                                 // a template with an impossible id, count or length
	TemplateEmpty                                     // a template whose records would have no bytes
	TemplateLimit                                     // a template above the caps on fields, or on learning per datagram
	TemplateWithdrawn                                 // a withdrawal that is ignored: over UDP (RFC 7011 §8.4), or of a template that is not known
	NoTemplate                                        // a data set whose template did not come in time
	RecordTruncated                                   // a variable length that reaches past its set
	NoAddress                                         // a data record or flow sample without a pair of addresses
	SampleMalformed                                   // an sFlow sample or record that reaches past its container
	SamplerLimit                                      // a sampler or an interface above the cap of its exporter

	// Reasons is the number of reasons.
	Reasons

	accepted = Reasons // no reason: the datagram was not refused
)

var reasonNames = [Reasons]string{
	TooShort:          "too_short",
	UnknownVersion:    "unknown_version",
	BadAgent:          "bad_agent",
	MessageTruncated:  "message_truncated",
	SetLength:         "set_length",
	SetTruncated:      "set_truncated",
	SetReserved:       "set_reserved",
	TemplateMalformed: "template_malformed",
	TemplateEmpty:     "template_empty",
	TemplateLimit:     "template_limit",
	TemplateWithdrawn: "template_withdrawn",
	NoTemplate:        "no_template",
	RecordTruncated:   "record_truncated",
	NoAddress:         "no_address",
	SampleMalformed:   "sample_malformed",
	SamplerLimit:      "sampler_limit",
}

// String returns the reason as metrics and the decode command print it.
func (r Reason) String() string {
	if r >= Reasons {
		return "unknown"
	}
	return reasonNames[r]
}

// Stats are cumulative counts of one decoder. Three conservation laws hold at
// any time, exactly:
//
//	Datagrams = Accepted + Σ Drops[r] for r < DatagramReasons
//	DataRecords + FlowSamples + Reversed = Records + NATEvents + Empty + Drops[NoAddress]
//	DataSets = DecodedSets + Drops[NoTemplate] + HeldSets
type Stats struct {
	Datagrams uint64 // given to Decode
	Accepted  uint64 // with a header that could be read

	Records     uint64 // appended to the caller's slice
	DataRecords uint64 // of v5 and of data templates, with or without addresses
	Reversed    uint64 // second records made of biflows (RFC 5103, NSEL)
	NATEvents   uint64 // data records that tell what a NAT did, not of a flow
	Empty       uint64 // data records that counted no packet, such as the end of a NAT's session
	Options     uint64 // options data records
	AbsurdRates uint64 // sampling rates above MaxRate, which were not applied

	TemplateCounts

	DataSets    uint64 // sets of data or options records, held ones included
	DecodedSets uint64
	HeldSets    uint64 // waiting for their template now

	FlowSamples    uint64
	CounterSamples uint64
	OtherSamples   uint64

	sequence.Counts // by sequence numbers

	Exporters        uint64 // known now
	ExportersEvicted uint64
	Drops            [Reasons]uint64
}

// TemplateCounts are the counts of templates.
type TemplateCounts struct {
	Templates        uint64 // data template records received, repeated ones included
	OptionsTemplates uint64
	TemplateChanges  uint64 // known templates whose layout changed
	TemplateContests uint64 // other layouts of known templates, told while their exporter goes on
	TemplateEvicted  uint64 // templates forgotten for the caps
	Withdrawn        uint64 // templates that their exporter withdrew
	Restored         uint64 // templates from before a restart
	StaleForgotten   uint64 // of those, forgotten because the exporter restarted or was silent for a day
}

// Exporter is what one decoder knows about one exporter. Counts are
// cumulative since the exporter was first seen (or seen again after having
// been evicted).
type Exporter struct {
	Address   netip.Addr
	Packets   uint64 // accepted datagrams
	Records   uint64 // appended to the caller's slices
	NATEvents uint64 // data records that tell what a NAT did, not of a flow
	Untimed   uint64 // flow records that do not tell how long the flow lasted
	Options   uint64
	Dropped   uint64 // parts of datagrams, all reasons
	Fault     Reason // of the last dropped part; valid if there is one
	Held      uint64 // sets waiting for their template now
	Waited    uint64 // sets that came before their template
	Versions  []uint8

	sequence.Counts // by sequence numbers

	Templates       int    // known now, options templates included
	TemplateChanges uint64 // layouts that changed
	// TemplateContests are other layouts that were sent under a known key. Like
	// Forks they are signs of forgery, or of two exporters behind one address.
	TemplateContests uint64
	Sampling         uint32 // rate 1:Sampling of the newest records, 0 before the first
	AbsurdRate       uint32 // the last rate above MaxRate that it told, 0 for none
	AbsurdRateMS     int64  // when that was received
	LastSeenMS       int64  // receive time of the newest datagram
	ClockSkewMS      int64  // export time minus receive time of the newest datagram

	Clock clock.Status // zero unless the decoder corrects times
}
