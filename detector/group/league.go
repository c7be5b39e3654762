package group

// League is what several operators see of a group that they found together.
type League struct {
	Operators int      // that have customers in it
	Hosts     int      // of all of them
	Customers int      // of the operator whose graph this is
	Evidence  []string // sentences that say why it is a group, and by whose word
}
