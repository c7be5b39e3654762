package abuse

import (
	"slices"
	"strconv"
	"strings"
)

// ConfidenceNames are the fields that state a confidence, as [KeyOf] spells them.
var ConfidenceNames = strings.Fields(`confidence confidencelevel confidencescore abuseconfidencescore
	feedaccuracy extraconfidence extraconfidencelevel metaconfidence threatconfidence`)

// leastConfidence is the lowest one that convicts, of 100.
const leastConfidence = 50

// IsLow reports whether a confidence is too low to convict. It is a word, a number of 100, or a
// fraction with a decimal point.
func IsLow(confidence string) bool {
	if confidence == "" {
		return false
	}
	number, isPercent := strings.CutSuffix(strings.Replace(confidence, ",", ".", 1), "%")
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if err != nil {
		return slices.Contains([]string{"none", "low", "verylow"}, KeyOf(confidence))
	}
	if isFraction := !isPercent && n <= 1 && strings.ContainsAny(number, ".eE"); isFraction {
		n *= 100
	}
	return n < leastConfidence
}

// isLowFraction is [IsLow] for a format whose confidence is at most 1, also without a decimal point.
func isLowFraction(confidence string) bool { return confidence != "1" && IsLow(confidence) }

// hasLowConfidence reports whether the record's reporter doubts it.
func (r Record) hasLowConfidence() bool { return IsLow(r.get(ConfidenceNames...)) }

// isWithdrawn reports whether a flag takes the record back.
func (r Record) isWithdrawn() bool {
	for i := range r {
		switch f := &r[i]; f.Key {
		case "deleted", "revoked", "falsepositive", "spoofed", "anonymised", "anonymized", "imprecise", "whitelisted":
			if IsSet(f.Value) {
				return true
			}
		case "toids", "infected", "malicious":
			if !IsSet(f.Value) {
				return true
			}
		}
	}
	return false
}

// standingStatuses say that a row was true at its time. Any other status may take it back.
var standingStatuses = strings.Fields(`new open active inactive online offline infected compromised confirmed listed blocked`)

// hasUnknownStatus reports whether the record has a status in words, and none of the [standingStatuses].
func (r Record) hasUnknownStatus() bool {
	status := r.get("status", "state")
	return isStated(status) && len(wordsOf(status)) > 0 && !slices.Contains(standingStatuses, KeyOf(status))
}
