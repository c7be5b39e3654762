// Package league lets several operators look for groups in their graphs together, without
// showing each other their customers. It has no key and knows no address.
//
//	detector      Choose: hosts with peers that few others have
//	key holder    NewOperator: which of them are customers, which are outside
//	              TellNames: the joint names of outside hosts, and how many customers each has
//	searcher      TakeNames, TellKept: which of them customers have in common
//	key holder    TellLinks: places of customers in a shuffled list, with their outside hosts
//	searcher      TakeLinks, Search, TellGroups: to each operator the groups of its customers
//	key holder    TakeGroups: who that is
//
// The searcher is a machine without customers. A partner learns nothing from this package: names
// are made with collector/blind, and all else goes to the searcher. An outside host is a host in
// no partner's networks.
//
// Only contacts at ports that programs choose themselves count ([graph.Open]). There peers talk to
// peers, so nobody is told of what customers read or write, nor which service a link is.
package league

import (
	"fmt"

	"github.com/flowhound/flowhound/detector/graph"
)

// NameSize is the length of a joint name in bytes.
const NameSize = 10

// Name is the joint name of an outside host in one round.
type Name = [NameSize]byte

// Round stands for all that the greetings of a round agree on. Every message begins with it.
type Round [16]byte

// Rule says what is told. It is the same for all operators of a round.
type Rule struct {
	// Least is the number of outside hosts which a customer has in common with others that makes
	// it worth telling.
	Least int
	// Shared and Popular are the least and the largest number of customers of all operators that
	// an outside host has to have.
	Shared, Popular int
	// Most is how many outside hosts of one customer are told at most.
	Most int
}

// Usual is the rule for botnets that are mostly elsewhere.
var Usual = Rule{Least: 6, Shared: 2, Popular: 12, Most: 64}

// Validate returns an error for a rule that finds nothing, or tells too much.
func (r Rule) Validate() error {
	if r.Least < 2 || r.Shared < 2 || r.Popular < r.Shared || r.Popular > 255 || r.Most < r.Least || r.Most > 1024 {
		return fmt.Errorf("rule %v: want 2 ≤ least ≤ most ≤ 1024 and 2 ≤ shared ≤ popular ≤ 255", r)
	}
	return nil
}

// String returns the rule in a form that operators can compare.
func (r Rule) String() string {
	return fmt.Sprintf("least=%d shared=%d popular=%d most=%d", r.Least, r.Shared, r.Popular, r.Most)
}

// keeps reports whether an outside host with so many customers is of use.
func (r Rule) keeps(customers int) bool { return customers >= r.Shared && customers <= r.Popular }

// Reason is why a message is refused. Reports count by it.
type Reason string

// The reasons.
const (
	OtherRound Reason = "round" // it belongs to another round, or is another message
	Cut        Reason = "cut"   // it ends too early, or too late
	Order      Reason = "order" // rows that must ascend do not
	Range      Reason = "range" // a number is beyond what the rule or the lists allow
	Peers      Reason = "peers" // a host has more links than peers
	Size       Reason = "size"  // the search would not fit into the searcher's memory
	Tests      Reason = "tests" // operators got other names for the same test hosts
)

// Fault is why a message is refused.
type Fault struct {
	Reason   Reason
	Operator int // whose message it is; −1 if it is not an operator's, or nobody's alone
	Text     string
}

// Error says what is wrong, without the operator's number: the caller knows its name.
func (f *Fault) Error() string { return f.Text }

func fault(reason Reason, format string, args ...any) *Fault {
	return &Fault{Reason: reason, Operator: -1, Text: fmt.Sprintf(format, args...)}
}

const bothWays = graph.Out | graph.In
