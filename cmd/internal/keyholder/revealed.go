package keyholder

import (
	"fmt"
	"net/url"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
)

// tellRevealed notes in the history of a case that its hosts were named, and why, without
// any address: whoever asked for them in the console sees that they have an answer. The
// addresses are out by then, so that an appliance that cannot be told is no error.
func (r *revealCall) tellRevealed() {
	cmd, reason := r.cmd, r.reason
	if r.unfitReason != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: the reason is in the audit file only, not in the case's history: %v\n", r.unfitReason)
		reason = ""
	}
	note := wire.Verdict{Is: cases.Revealed, By: cli.UserName(), Note: reason}
	if err := r.ask().Post(cmd.Context(), "/api/v1/cases/"+url.PathEscape(r.number)+"/verdict", note, new(api.CaseDetails)); err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "the disclosure could not be added to the case's history: %v\n", err)
	}
}

// tellOneRevealed does so for one host, if it is in the case. Whoever names a host may be far
// from any appliance, and the number may be that of a ticket.
func (r *revealCall) tellOneRevealed(name string) {
	cmd, number := r.cmd, r.number
	switch in, err := isMember(cmd.Context(), r.ask(), number, name); {
	case err != nil:
	case in:
		r.tellRevealed()
	default:
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: %s is not in case %s, and was not in the last week; for a ticket number, use --case ticket-%s\n", name, number, number)
	}
}
