// Package caseview joins a case with the tickets of its customers, and cuts the result to what one page of the
// console shows. Lists are paged, and counts are of the whole case. It knows only pseudonyms.
package caseview

import (
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

const (
	customersPerPage = 25
	serversPerPage   = 10
	// maxMembers bounds the work of a refresh. Of a larger case the newest members are read.
	maxMembers = 50_000
)

// Getter decodes the API's answer for a path into v.
type Getter func(path string, v any) error

// Selection says which part of a case is wanted.
type Selection struct {
	Case         uint32
	View         string // of the customers, "" for all
	Offset       int    // customers before the page
	ServerOffset int
	EachServer   bool // the servers of a pool have a row each
}

// View is what the page of a case shows.
type View struct {
	// Case lacks its lists of members, servers and clients.
	Case api.CaseDetails `json:"case"`
	// Centre is the pseudonym of the host that all others are linked with, if the kind has one.
	Centre string `json:"centre,omitempty"`
	// Unread counts the members beyond maxMembers.
	Unread int `json:"unread"`

	Servers     Page[Pool] `json:"servers"`
	ServerCount int        `json:"server_count"`
	Moves       []Move     `json:"moves"`
	// Proposes says that the verdict botnet would list a server, if the person changed nothing.
	Proposes bool `json:"proposes"`
	// Confirmed counts the servers that the verdict lists, and Expires is when that has to be renewed.
	Confirmed int       `json:"confirmed"`
	Expires   time.Time `json:"expires,omitzero"`
	// Pending is the botnet while its verdict waits for the next analysis.
	Pending *api.Botnet `json:"pending,omitempty"`
	// CleanedMembers counts the cleaned customers that the case still has in its flows.
	CleanedMembers int `json:"cleaned_members"`

	Customers Page[Customer] `json:"customers"`
	Counts    map[string]int `json:"counts"` // by view
	Infected  int            `json:"infected"`
	Joins     []Join         `json:"joins"`
	Review    Review         `json:"review"`
	Sender    Sender         `json:"sender"`

	// A case with servers has a Picture, a peer-to-peer group a Graph, and hosts without links have neither.
	Picture *Picture `json:"picture,omitempty"`
	Graph   *Graph   `json:"graph,omitempty"`
}

// Page is a part of a list.
type Page[T any] struct {
	Rows   []T `json:"rows"`
	Offset int `json:"offset"`
	Size   int `json:"size"` // of a full page
	Total  int `json:"total"`
}

// pageOf returns the last page for an offset beyond the end: a list may shrink while it is read.
func pageOf[T any](all []T, offset, size int) Page[T] {
	if offset >= len(all) {
		offset = (len(all) - 1) / size * size
	}
	offset = max(0, offset)
	rows := append([]T{}, first(size, all[offset:])...)
	return Page[T]{Rows: rows, Offset: offset, Size: size, Total: len(all)}
}

func first[T any](n int, list []T) []T { return list[:min(n, len(list))] }

// Read returns the view of a case. If the tickets cannot be read, [View.Sender] says so.
func Read(get Getter, s Selection) (*View, error) {
	c, err := readCase(get, s.Case)
	if err != nil {
		return nil, err
	}
	index, sender := readIndex(get)
	customers := customersOf(c, index)
	servers := serversOf(c)
	pools := poolsOf(servers)
	v := &View{
		Case:        withoutLists(*c),
		Centre:      centreOf(c),
		Unread:      max(0, c.Hosts-maxMembers),
		Servers:     pageOf(pools, s.ServerOffset, serversPerPage),
		ServerCount: len(servers),
		Proposes:    slices.ContainsFunc(c.Servers, func(s api.CaseServer) bool { return s.Proposed }),
		Moves:       movesOf(servers),
		Customers:   pageOf(inView(customers, s.View), s.Offset, customersPerPage),
		Joins:       joinsOf(c, customers),
		Review:      reviewOf(c, customers),
		Sender:      sender,
		Pending:     readPending(get, c),
	}
	v.Counts, v.Infected = count(customers)
	v.CleanedMembers = countCleanedMembers(customers)
	v.Confirmed, v.Expires = confirmationOf(c, servers)
	if s.EachServer {
		v.Servers = pageOf(servers, s.ServerOffset, serversPerPage)
	}
	for i := range v.Servers.Rows {
		v.Servers.Rows[i].countClients(c, customers)
	}
	if err := addTickets(get, v.Customers.Rows); err != nil {
		v.Sender = unreadable(err)
	}
	hasCentralServer := v.Centre != "" && isTarget(c, c.Members[0])
	switch {
	case c.IsCampaign(), hasCentralServer:
		v.Picture = pictureOf(get, c, pools, inView(customers, viewAll))
	case !c.IsRule():
		v.Graph, err = readGraph(get, s.Case)
	}
	return v, err
}

// ReadExport returns all customers of a view, with their tickets.
func ReadExport(get Getter, s Selection) ([]Customer, error) {
	c, err := readCase(get, s.Case)
	if err != nil {
		return nil, err
	}
	index, sender := readIndex(get)
	if sender.err != nil { // the file would say that nobody has a ticket
		return nil, sender.err
	}
	customers := inView(customersOf(c, index), s.View)
	return customers, addTickets(get, customers)
}

func readCase(get Getter, number uint32) (*api.CaseDetails, error) {
	c := new(api.CaseDetails)
	return c, get(fmt.Sprintf("/api/v1/cases/%d?top=%d&clients=true", number, maxMembers), c)
}

func readPending(get Getter, c *api.CaseDetails) *api.Botnet {
	hasNewVerdict := c.Verdict != nil && !c.Verdict.Time.Before(c.Seen)
	if !hasNewVerdict || c.ListedServers == 0 {
		return nil
	}
	var overview api.Overview
	_ = get("/api/v1/overview", &overview) // it fails only if the case does
	for i, b := range overview.Botnets {
		if b.Number == c.Number && !b.TakesEffect.IsZero() {
			return &overview.Botnets[i]
		}
	}
	return nil
}

func withoutLists(c api.CaseDetails) api.CaseDetails {
	c.Members, c.Former, c.Servers, c.Clients = nil, nil, nil, nil
	return c
}

func centreOf(c *api.CaseDetails) string {
	if len(c.Members) == 0 || c.Members[0].Role == "" {
		return ""
	}
	return c.Members[0].Pseudonym
}
