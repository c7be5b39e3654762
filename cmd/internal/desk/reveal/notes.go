package reveal

import (
	"context"
	"net/http"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/cleanup"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/route"
)

// maxNote bounds the note of a cleanup, in characters.
const maxNote = 1000

// record gives the detector a cleanup, and the store its note.
func (h *Handler) record(ctx context.Context, detector http.Handler, store cleanup.Store, asked api.CleanupRequest) (recorded api.Cleanup, err error) {
	public := api.CleanupRequest{Pseudonym: asked.Pseudonym, Time: asked.Time}
	err = route.Post(ctx, detector, cleanupsPath, public, &recorded)
	if err != nil || asked.Note == "" {
		return recorded, err
	}
	return recorded, store.SetNote(recorded, asked.Note, h.deps.Now())
}

// cleanWithNote records the cleanup of a pseudonym.
func (h *Handler) cleanWithNote(ctx context.Context, asked api.CleanupRequest) (recorded api.Cleanup, err error) {
	err = h.changeStore(func(store cleanup.Store) error {
		if !store.Knows(asked.Pseudonym) {
			return refuse(http.StatusBadRequest, "pseudonym: a note needs one that the key file of this node has made")
		}
		recorded, err = h.record(ctx, h.deps.Detector, store, asked)
		return err
	})
	return recorded, err
}

// CleanupNote is the note of the cleanup with some time.
type CleanupNote struct {
	Time time.Time `json:"time"`
	Text string    `json:"text"`
}

// addNotes gives the only host of an answer the notes of its cleanups.
func (h *Handler) addNotes(c *call, answer *Revealed, host api.Host) error {
	if host.ListedAs != "" { // an address has the cleanups of that subscriber, who may have left it
		return nil
	}
	latest := host.Cleanup
	if latest == nil { // any others are undone, and their notes deleted
		return nil
	}
	shown := &answer.Hosts[0]
	for _, cleaned := range append([]api.Cleanup{*latest}, host.PastCleanups...) {
		note, err := h.store(c.Keys).Note(cleaned)
		if err != nil { // the desk still needs the address
			answer.Warning = "The note of the cleanup cannot be read: " + err.Error()
		}
		if note == "" {
			continue
		}
		shown.CleanupNotes = append(shown.CleanupNotes, CleanupNote{cleaned.Time, note})
		if cleaned.Time.Equal(latest.Time) {
			shown.CleanupNote = note
		}
	}
	if shown.CleanupNotes == nil {
		return nil
	}
	return pseudonym.Note(h.deps.AuditFile, c.audit, "showed the note of the cleanup of "+latest.Pseudonym)
}
