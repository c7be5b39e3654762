package abuse

import "testing"

func TestAttackNeedsAHandshake(t *testing.T) {
	wantRows(t, "ip,type,proto\n192.0.2.10,scanner,tcp/udp\n192.0.2.11,scanner,gre\n192.0.2.12,scanner,sip over tcp\n",
		"scanner 192.0.2.10/17, scanner 192.0.2.11/47, !scanner 192.0.2.12/6")
}
