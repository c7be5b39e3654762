package reveal

import (
	"cmp"
	"net/http"

	"github.com/flowhound/flowhound/cmd/internal/desk/cleanup"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/route"
)

// UndoCleanup serves DELETE /api/v1/cleanups/{pseudonym}. It passes the request on to the detector, audits
// the undo, and deletes the note.
func (h *Handler) UndoCleanup(w http.ResponseWriter, r *http.Request) {
	var undone api.Cleanup
	if err := route.Ask(h.deps.Detector, r, &undone); err != nil {
		write(w, nil, err)
		return
	}
	// The log has the undo and its login. After an error, a client would repeat it and undo a second cleanup.
	if err := h.afterUndo(api.LoginOf(r), undone); err != nil {
		h.deps.Logger.Error("cannot audit an undone cleanup, or delete its note", "err", err)
	}
	write(w, undone, nil)
}

func (h *Handler) afterUndo(login api.Login, undone api.Cleanup) error {
	audit := pseudonym.Request{Time: h.deps.Now(), User: cmp.Or(login.Name, noLogin), Case: cleanupCase, Reason: "undo a cleanup"}
	errAudit := pseudonym.Note(h.deps.AuditFile, audit, "cleanup undone for: "+undone.Pseudonym)
	errStore := h.changeStore(func(s cleanup.Store) error { return s.Forget(undone) })
	return cmp.Or(errAudit, errStore)
}
