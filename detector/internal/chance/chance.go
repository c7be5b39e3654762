// Package chance says how unlikely it is that so many of some items fall into a share of the whole. Its results
// are in nats: −ln of the probability.
package chance

import "math"

// Surprise returns −ln of the probability that found of all items, or more, fall into a share of the whole: the
// upper tail of the binomial distribution. It is 0 if they are no more than expected.
func Surprise(found, all int, share float64) float64 {
	if !isExcess(found, all, share) {
		return 0
	}
	k, n := float64(found), float64(all)
	exactly := logFactorial(n) - logFactorial(k) - logFactorial(n-k) + k*math.Log(share) + (n-k)*math.Log1p(-share)
	// Beyond the mean, each term of the tail is smaller than the one before.
	const negligible = 1e-6
	tail, term := 1., 1.
	for ; k < n && term > negligible; k++ {
		term *= (n - k) / (k + 1) * share / (1 - share)
		tail += term
	}
	return max(0, -exactly-math.Log(tail))
}

// Overlap is [Surprise] for two sets of some sizes that are drawn from a whole, and have so many items in common.
// The smaller set falls into the larger one, which comes closest to a draw without replacement.
func Overlap(common, a, b, whole int) float64 {
	return Surprise(common, min(a, b), float64(max(a, b))/float64(max(1, whole)))
}

// Bound is at most [Surprise], and takes a fraction of its time (Chernoff, with the relative entropy).
func Bound(found, all int, share float64) float64 {
	if !isExcess(found, all, share) {
		return 0
	}
	part := float64(found) / float64(all)
	gain := float64(found) * math.Log(part/share)
	if found < all {
		gain += float64(all-found) * math.Log((1-part)/(1-share))
	}
	return gain
}

func isExcess(found, all int, share float64) bool {
	return found <= all && share > 0 && float64(found) > share*float64(all)
}

func logFactorial(n float64) float64 {
	value, _ := math.Lgamma(n + 1)
	return value
}
