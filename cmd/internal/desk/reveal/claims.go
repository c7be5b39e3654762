package reveal

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/cleanup"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/steady"
)

// sweepEvery is how often expired notes and claims are deleted.
const sweepEvery = time.Hour

func (h *Handler) store(keys *pseudonym.Keys) cleanup.Store {
	return cleanup.Store{StateDir: h.deps.StateDir, Keys: keys}
}

// FollowClaims records each waiting cleanup once its holder is proven, and sweeps the store, until ctx ends.
func (h *Handler) FollowClaims(ctx context.Context, every time.Duration) error {
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	var clock steady.Clock
	var lastError error
	started := time.Now()
	swept := started
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		date := clock.Read(h.deps.Now(), time.Since(started))
		err := h.reviewClaims(ctx)
		if isNew := err != nil && lastError == nil; isNew && ctx.Err() == nil {
			h.deps.Logger.Warn("cannot record a waiting cleanup yet", "err", err)
		}
		lastError = err
		if time.Since(swept) >= sweepEvery {
			swept = time.Now()
			h.SweepCleanups(date.Expiry)
		}
	}
}

// SweepCleanups calls [cleanup.Store.Sweep], and logs its error.
func (h *Handler) SweepCleanups(date time.Time) {
	sweep := func(s cleanup.Store) error { return s.Sweep(date) }
	if err := h.changeStore(sweep); err != nil {
		h.deps.Logger.Warn("cannot sweep the notes and the waiting cleanups", "err", err)
	}
}

// changeStore is for a change that needs no table of subscribers.
func (h *Handler) changeStore(change func(cleanup.Store) error) error {
	h.cleaning.Lock()
	defer h.cleaning.Unlock()
	keys, err := pseudonym.ReadKeyFile(h.deps.KeyFile)
	if err != nil {
		return err
	}
	defer keys.Wipe()
	return change(h.store(keys.Keys))
}

// reviewClaims settles the waiting claims of which accounting says something new. It returns the first error.
func (h *Handler) reviewClaims(ctx context.Context) error {
	if !h.store(nil).IsWaiting() {
		return nil
	}
	keys, table, err := h.open()
	if err != nil {
		return err
	}
	defer keys.Wipe()
	h.cleaning.Lock()
	defer h.cleaning.Unlock()
	store := h.store(keys.Keys)
	claims, first := store.Awaited()
	for _, claim := range claims {
		found, err := store.Find(claim, table, h.deps.Now())
		if err == nil && hasNews(claim, found) {
			err = h.settleLate(ctx, store, claim, found)
		}
		first = cmp.Or(first, err)
	}
	return first
}

// hasNews reports whether a waiting claim has a customer for whom it is not recorded yet.
func hasNews(claim cleanup.Claim, found holder.Found) bool {
	_, proof := found.Customer()
	if proof == flow.Unnamed {
		return !claim.Address.IsValid()
	}
	return proof >= flow.Assumed
}

// settleLate audits afterwards: the request has its line, and a failure is tried again every few seconds.
func (h *Handler) settleLate(ctx context.Context, store cleanup.Store, claim cleanup.Claim, found holder.Found) error {
	if err := h.settle(ctx, store, claim, found); err != nil {
		return err
	}
	audit := pseudonym.Request{Time: h.deps.Now(), User: claim.By, Case: cleanupCase, Reason: cleanupReason}
	return pseudonym.Note(h.deps.AuditFile, audit, "waiting cleanup attributed to: "+pseudonymsOf(found))
}

// settle records a claim for the customer whom a notice would have, and stores it until that is a subscriber.
// The caller holds h.cleaning.
func (h *Handler) settle(ctx context.Context, store cleanup.Store, claim cleanup.Claim, found holder.Found) error {
	matches, proof := found.Customer()
	if proof >= flow.Unnamed {
		if err := h.recordFor(ctx, store, claim, matches); err != nil {
			return err
		}
	}
	if proof == flow.Unnamed { // the holder's Start may be late
		claim.Address = matches[0].Host.Addr()
	}
	staysUnnamed := proof == flow.Unnamed && !h.deps.HasAccounting
	if proof >= flow.Assumed || staysUnnamed {
		return store.Done(claim)
	}
	err := store.Await(claim)
	if errors.Is(err, cleanup.ErrFull) {
		return refuse(http.StatusConflict, err.Error())
	}
	return err
}

// recordFor writes a claim into the log, under its customer's pseudonym in each generation of the keys.
func (h *Handler) recordFor(ctx context.Context, store cleanup.Store, claim cleanup.Claim, matches []holder.Match) error {
	detector := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.deps.Detector.ServeHTTP(w, api.WithLogin(r, api.Login{Name: claim.By, Role: api.Triage}))
	})
	for _, m := range matches {
		isAnothers, err := isListedAsFormerHolder(ctx, detector, m)
		if isAnothers || err != nil {
			return err
		}
		asked := api.CleanupRequest{Pseudonym: m.Pseudonym, Time: claim.Time, Note: claim.Note}
		if _, err := h.record(ctx, detector, store, asked); err != nil {
			return err
		}
	}
	return nil
}

// isListedAsFormerHolder reports whether a match is an address whose findings are all some subscriber's.
// The detector would give that subscriber the cleanup of the address.
func isListedAsFormerHolder(ctx context.Context, detector http.Handler, m holder.Match) (bool, error) {
	if m.Addr.IsSubscriber() {
		return false, nil
	}
	host, err := askForHost(ctx, detector, m.Pseudonym)
	return host != nil && host.ListedAs != "", err
}

// pseudonymsOf returns those of a claim's customer, for the audit file.
func pseudonymsOf(found holder.Found) string {
	matches, _ := found.Customer()
	var names []string
	for _, m := range matches {
		names = append(names, m.Pseudonym)
	}
	return cmp.Or(strings.Join(names, ", "), "an unproven holder")
}
