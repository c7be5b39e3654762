package keyholder

// StandingRoutes counts, by case, the routes in the ledger beside a key file that are not withdrawn.
// It returns none if key file or ledger cannot be read.
func StandingRoutes(keyFile string) map[string]int {
	counts := map[string]int{}
	_ = withLedger(keyFile, func(l *ledger) error {
		for _, r := range l.Routes {
			if r.Withdrawn.IsZero() {
				counts[r.Case]++
			}
		}
		return nil
	})
	return counts
}
