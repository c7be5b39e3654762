package api

// Garden is the body of PUT /api/v1/garden.
type Garden struct {
	Walled []string `json:"walled"` // the pseudonyms of all customers who are in the walled garden now
}
