package notice

import (
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// overdue is a network with one subscriber, who fits the flows of every address without proof.
type overdue struct{ addresses }

func (overdue) IsSubscriber(name string) bool { return name == "subscriber" }

func (o overdue) Of(_ *Claim, customer string) Holder {
	if o.IsSubscriber(customer) {
		return Holder{Customer: customer, Proof: flow.Proven}
	}
	return Holder{Customer: customer, Presumed: "subscriber"}
}

func TestTicketOfAnAddressFollowsTheList(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*desk)
		hour   int
		want   string
	}{
		"left early": {func(d *desk) { delete(d.view.Hosts, "address") }, 3, "subscriber:still_infected@2"},
		"listed":     {func(*desk) {}, 3, "subscriber:infected@2"},
		"expired":    {func(d *desk) { delete(d.view.Hosts, "address") }, 26, "subscriber:infected@2"},
		"dismissed": {func(d *desk) {
			delete(d.view.Hosts, "address")
			d.view.Ended[Subject{"address", "scan"}] = Ending{By: ByDismissal}
		}, 3, "address:retracted@1 subscriber:infected@2"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			d.view.Holders = overdue{}
			d.blind = true
			d.list("address", part(1, 1))
			d.step(1, "address:infected@1")
			d.list("subscriber", part(1, 2))
			c.change(d)
			d.step(c.hour, c.want)
		})
	}
}
