package api

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sort"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// verdictRequest is the body of a request that judges a case.
type verdictRequest struct {
	wire.Verdict
	// After is the place of the verdict that the person saw, 0 for none: a newer one is not
	// overwritten. Without it nobody looks.
	After *uint64 `json:"after"`
	// SeenAt is [Case.Seen] as the person saw it. Without it they saw the newest epoch.
	SeenAt time.Time `json:"seen_at"`
}

// seenSlice returns the slice of the epoch that the person saw. The next epoch may be under way, and bring more
// members or servers.
func (a *API) seenSlice(v *verdictRequest, newest flow.Slice) flow.Slice {
	e, _ := a.detector.Epoch()
	if e == nil || v.SeenAt.IsZero() {
		return newest
	}
	seen := sort.Search(int(newest), func(s int) bool { return e.End(flow.Slice(s + 1)).After(v.SeenAt) })
	return flow.Slice(max(1, seen)) // 0 would mean the newest
}

// postVerdict writes a person's verdict on a case into the log, from where the
// detector takes it, and answers with the case.
func (a *API) postVerdict(w http.ResponseWriter, r *http.Request) error {
	number, err := caseNumber(r)
	if err != nil {
		return err
	}
	v := verdictRequest{Verdict: wire.Verdict{Case: number}}
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&v); errors.As(err, new(*http.MaxBytesError)) {
		return err
	} else if err != nil {
		return &apiError{http.StatusBadRequest, `body: want {"is": "harmless", "reason": "…"}: ` + err.Error()}
	}
	v.Family = strings.ToLower(v.Family) // as phones begin a word with a capital
	v.By = cmp.Or(LoginOf(r).Name, v.By)
	if v.Is == cases.Revealed { // only the key holder can say so
		if err := need(r, Admin); err != nil {
			return err
		}
	}
	known := a.detector.Cases()
	v.Seen = a.seenSlice(&v, known.At)
	if err := known.Check(v.Verdict); err != nil {
		return &apiError{http.StatusBadRequest, err.Error()}
	}
	if err := choose(known, &v.Verdict); err != nil {
		return &apiError{http.StatusBadRequest, err.Error()}
	}
	last, err := a.log.Last(r.Context(), wire.VerdictKey(number))
	if err != nil {
		return err
	}
	if now := known.Find(number).Verdict; v.After != nil && (now.Place != *v.After || last.Seq > known.Judged) {
		return &apiError{http.StatusConflict, fmt.Sprintf("case %d got a new verdict after you loaded it: %s", number, says(now))}
	}
	conflict := fmt.Sprintf("case %d got another verdict at the same time; reload the case", number)
	if err := a.append(r.Context(), last.Seq, v.Verdict, conflict); err != nil {
		return err
	}
	return a.getCase(w, r)
}

// choose checks the servers of a verdict. One that names none gets those that the case proposes now, since the next
// epoch may propose others before the cases take it.
func choose(known *cases.Cases, v *wire.Verdict) error {
	x := known.Find(v.Case)
	if v.Vouched != nil {
		if err := known.CheckChoice(x, *v.Vouched); err != nil {
			return fmt.Errorf("vouched: %w", err)
		}
	}
	if v.Servers != nil && v.Seen < known.At { // a fleet loses some gateways with each epoch
		if rest := known.StillIn(x, *v.Servers); len(rest) > 0 {
			v.Servers = &rest
		}
	}
	if v.Servers != nil {
		return known.CheckChoice(x, *v.Servers)
	}
	if choice := x.Choice(); v.Is == cases.Botnet && x.Campaign != nil {
		v.Servers = &choice
	}
	return nil
}

// says tells a verdict in a few words.
func says(v cases.Verdict) string {
	text := v.Is
	for _, more := range []struct{ before, text string }{{", ", v.Reason}, {", family ", v.Family}, {", by ", v.By}, {": ", v.Note}} {
		if more.text != "" {
			text += more.before + more.text
		}
	}
	return text
}
