package reveal

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/desk/remark"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
)

// maxDecision bounds the body of a verdict or a dismissal, in bytes, as the detector does.
const maxDecision = 4 << 20

// noLogin stands in the audit line of a request for which nobody asks who comes.
const noLogin = "console"

// decision is the free text of a verdict or a dismissal.
type decision struct{ Reason, Note, Family, By string }

// Screen passes verdicts and dismissals on to the detector, unless their free text has the name of a
// subscriber. The detector has no key, and would store the name and show it to every login.
func (h *Handler) Screen(detector http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := h.screen(r); err != nil {
			write(w, nil, err)
			return
		}
		detector.ServeHTTP(w, r)
	})
}

// screen leaves the body readable. It has no objection to a request that the detector refuses anyway.
func (h *Handler) screen(r *http.Request) error {
	login := api.LoginOf(r)
	if login.Role < api.Triage { // it must not get to try names
		return nil
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, maxDecision+1))
	if err != nil {
		return refuse(http.StatusBadRequest, "body: "+err.Error())
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	var d decision
	if json.NewDecoder(bytes.NewReader(body)).Decode(&d) != nil {
		return nil
	}
	if login.Name != "" { // which is stored in its place
		d.By = ""
	}
	keys, table, err := h.open()
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	keys.Wipe()
	return h.checkDecision(login, table, d)
}

func (h *Handler) checkDecision(login api.Login, table *subscribers.Table, d decision) error {
	for _, f := range []struct {
		name, text string
		check      func(*subscribers.Table, string) error
	}{
		{"reason", d.Reason, remark.Check}, {"note", d.Note, remark.Check},
		{"family", d.Family, remark.CheckLabel}, {"by", d.By, remark.CheckLabel},
	} {
		if err := f.check(table, strings.TrimSpace(f.text)); err != nil {
			return h.refuseText(login, f.name, err)
		}
	}
	return nil
}

// refuseText returns the answer to a field that failed a check of package remark. A login learns from it
// that some subscriber has a name, so that is audited, and only one with the right learns which word it is.
func (h *Handler) refuseText(login api.Login, field string, why error) error {
	if !errors.As(why, new(*remark.NameError)) {
		return refuse(http.StatusBadRequest, field+": "+why.Error())
	}
	r := pseudonym.Request{Time: h.deps.Now(), User: cmp.Or(login.Name, noLogin), Case: noCase, Reason: "check of free text"}
	if err := pseudonym.Note(h.deps.AuditFile, r, "refused: a subscriber's name in the field "+field); err != nil {
		return err
	}
	if login.Reveal {
		return refuse(http.StatusBadRequest, field+": "+why.Error())
	}
	return refuse(http.StatusBadRequest, field+": it has a subscriber's name: use a ticket number or a pseudonym instead")
}
