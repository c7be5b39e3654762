package group

// Shared is what is known of customers who are a group by their outside peers alone.
type Shared struct {
	Customers int
	// Peers are those that two of them share, and all on their port if they have one. Partners is how
	// many of these the median customer has.
	Peers, Partners int
	OnePort         bool // most of them use one unusual port for most of their peers
	// Partial says that most of their links are sampled, or that the flows lack return paths. A case does not keep it.
	Partial bool `json:"-"`
	// Movers are the customers with several bulk links a day, and UsualMovers the share of such among all
	// customers. Bulk are those who exchange most of their bytes with the group's peers on bulk links.
	Movers, Bulk int
	UsualMovers  float64
	// Seeds is the number of known bots among them, or among their peers, if chance does not explain
	// it, else 0. Known says what they are: "listed in a feed".
	Seeds int    `json:",omitzero"`
	Known string `json:",omitzero"`
}

// Rank is the rank of a member from the known bots of its group, calibrated by its degree.
type Rank struct {
	Times float64 // as a multiple of what the degree explains
	// Surprise says how unlikely it is: the probability that a host outside the group has such a rank
	// is at most e^−Surprise. It is 0 for a member that the rank does not name.
	Surprise float64
}
