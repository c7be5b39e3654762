// Package words holds the phrases that several commands print: about a group of a file
// as about a case of the appliance.
package words

import (
	"fmt"
	"strconv"

	"github.com/flowhound/flowhound/detector/finding/all"
)

// Percent prints a share of 1 as a percentage of two digits: 0.0012, 37, 100.
func Percent(share float64) string {
	rounded, err := strconv.ParseFloat(strconv.FormatFloat(100*share, 'g', 2, 64), 64)
	if err != nil {
		panic("BUG: a number does not read back: " + err.Error())
	}
	return strconv.FormatFloat(rounded, 'f', -1, 64)
}

// LeastShare is the share of links from which on a port is told.
const LeastShare = 0.05

// Service names a port as people write it.
func Service(proto uint8, port uint16) string {
	name, ok := map[uint8]string{6: "TCP", 17: "UDP"}[proto]
	if proto == 0 && port != 0 { // nobody told the protocol
		return "port " + strconv.Itoa(int(port))
	}
	if !ok {
		return "IP protocol " + strconv.Itoa(int(proto))
	}
	if port == 0 { // several, or fragments
		return name
	}
	return name + " port " + strconv.Itoa(int(port))
}

// KindsText lists the kinds of groups that files can show.
func KindsText() (text string) {
	for _, k := range all.Kinds() {
		if !k.LiveOnly {
			text += fmt.Sprintf("  %-12s %s\n", k.Name, k.Is)
		}
	}
	return text
}
