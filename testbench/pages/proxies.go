package pages

import (
	"cmp"
	"context"
	"fmt"

	"github.com/flowhound/flowhound/testbench/internal/campaigns"
)

// proxyCell has the sums of some networks.
type proxyCell struct {
	quiet, found                     int // bots
	withGateway, withSite, withOther int // runs that propose such a server
	convicted                        int
}

func (c *proxyCell) add(r campaigns.ProxyResult) {
	c.quiet += r.Quiet
	c.found += r.Found
	c.withGateway += min(1, r.Gateways)
	c.withSite += min(1, r.Sites)
	c.withOther += min(1, r.Others)
	c.convicted += r.Convicted
}

func measureProxies(ctx context.Context, _ Setup) (result, error) {
	head := []string{"quiet bots in a case that alerts; runs that propose a gateway; a scraped site"}
	for _, row := range campaigns.ProxyRows {
		head = append(head, row.View.String())
	}
	table := grid{head}
	var total proxyCell
	for _, design := range campaigns.ProxyDesigns {
		cells := []string{design.Name}
		for _, row := range campaigns.ProxyRows {
			var cell proxyCell
			for seed := range uint64(campaignSeeds) {
				r, err := campaigns.NewProxies(seed+1, row.Customers, design).Measure(row.View, row.Length)
				if err = cmp.Or(err, ctx.Err()); err != nil {
					return result{}, err
				}
				cell.add(r)
				total.add(r)
			}
			cells = append(cells, fmt.Sprintf("%d %%; %d; %d", 100*cell.found/cell.quiet, cell.withGateway, cell.withSite))
		}
		table.add(cells...)
	}
	rest := fmt.Sprintf("Runs that propose another benign server: **%d**. Customers convicted without a report or a scan: **%d**.", total.withOther, total.convicted)
	return result{blocks: []string{table.String(), rest}}, nil
}
