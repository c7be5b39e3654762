package moves

import (
	"fmt"
	"math"
	"strings"
)

const (
	customers = 2000
	owners    = 300
	services  = 24

	cloudStay   = 4 * day // mean time between two moves
	serviceStay = 8 * day
)

// customer is the number of a line with a static address.
type customer int

func (c customer) String() string { return fmt.Sprintf("100.64.%d.%d", c/250, 1+c%250) }

// who returns customers as a word of a step.
func who(some []customer) string {
	var addresses []string
	for _, c := range some {
		addresses = append(addresses, c.String())
	}
	return strings.Join(addresses, ",")
}

func (n *network) someCustomers(count int) (some []customer) {
	for _, number := range n.rng.Perm(customers)[:count] {
		some = append(some, customer(number))
	}
	return some
}

// The first byte of an address tells the reader what a server is. No two servers share a /24.
func c2Address(move int) string    { return fmt.Sprintf("46.%d.0.1", move) }
func cloudAddress(move int) string { return fmt.Sprintf("47.%d.0.1", move) }
func poolAddress(move int) string  { return fmt.Sprintf("48.%d.0.1", move) }

func serviceAddress(service, move int) string { return fmt.Sprintf("49.%d.%d.1", move, service) }

// addBrowsing gives all customers so much web traffic that the router shows most of them on each day. More
// would make each analysis slower.
func (n *network) addBrowsing(sampling int) {
	perDay := 20
	if sampling == 1 {
		perDay = 3
	}
	all := make([]customer, customers)
	for i := range all {
		all[i] = customer(i)
	}
	n.step(trafficAt, "browse %s rate=%d/d", who(all), perDay)
}

func (n *network) addCloud() {
	n.step(trafficAt, "hold %s %s:%d", who(n.owners), cloudAddress(0), n.servicePort())
	for i, at := range n.moveTimes(cloudStay, 0) {
		n.note(at, "the vendor's cloud moves to %s", cloudAddress(i+1))
		n.step(at, "move %s %s", cloudAddress(i), cloudAddress(i+1))
	}
}

// addServices adds servers with 2 to 100 users, most of them with few.
func (n *network) addServices() {
	for s := range services {
		users := n.someCustomers(int(2 * math.Pow(50, n.rng.Float64())))
		n.step(trafficAt, "hold %s %s:%d", who(users), serviceAddress(s, 0), n.servicePort())
		for i, at := range n.moveTimes(serviceStay, 0) {
			n.step(at, "move %s %s", serviceAddress(s, i), serviceAddress(s, i+1))
		}
	}
}

// servicePort draws HTTPS, MQTT over TLS, or a port of the service's own.
func (n *network) servicePort() int {
	ports := [...]int{443, 8883, n.ownPort()}
	return ports[n.rng.IntN(len(ports))]
}

func (n *network) ownPort() int { return 4000 + n.rng.IntN(4000) }
