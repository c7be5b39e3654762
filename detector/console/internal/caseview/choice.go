package caseview

import (
	"fmt"

	"github.com/flowhound/flowhound/detector/api"
)

// Choice is what the verdict's dialog needs of a campaign. It describes a page of the servers, but has the ticks of
// all, since a verdict withdraws each server that it does not name.
type Choice struct {
	Servers Page[Pool]        `json:"servers"`
	Ticked  []string          `json:"ticked"`
	Parents map[string]string `json:"parents"` // by successor
	// Pools has the servers of each row of the page, by its first one. Count is that of all pages.
	Pools map[string][]string `json:"pools"`
	Count int                 `json:"count"`
}

// ReadChoice returns the servers that a verdict can confirm. The proposed and the confirmed ones are ticked.
func ReadChoice(get Getter, s Selection) (*Choice, error) {
	var c api.CaseDetails
	if err := get(fmt.Sprintf("/api/v1/cases/%d?top=0", s.Case), &c); err != nil {
		return nil, err
	}
	servers := serversOf(&c)
	rows := unite(servers, func(p *Pool) bool { return p.Pool != "" && !s.EachServer })
	choice := &Choice{
		Servers: pageOf(rows, s.ServerOffset, serversPerPage), Parents: map[string]string{}, Pools: map[string][]string{}, Count: len(servers),
	}
	for _, row := range choice.Servers.Rows {
		choice.Pools[row.Pseudonym] = row.hosts
	}
	isTicked := map[string]bool{}
	for _, port := range c.Servers {
		isChosen := port.Proposed || port.ListedBy == c.Number
		if isChosen && !isTicked[port.Pseudonym] {
			isTicked[port.Pseudonym] = true
			choice.Ticked = append(choice.Ticked, port.Pseudonym)
		}
		if port.Parent != "" {
			choice.Parents[port.Pseudonym] = port.Parent
		}
	}
	return choice, nil
}
