package setup

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"net"
	"strconv"
)

const (
	radiusKey    = "collector.subscribers.radius"
	radiusSecret = "radius"
	radiusListen = ":1813" // RFC 2866 §3
)

var (
	accountingFromFlag   = flag{"accounting-from", "all `addresses` that send RADIUS accounting, or none"}
	accountingPortFlag   = flag{"accounting-port", "its UDP `port` (default 1813)"}
	accountingSecretFlag = flag{"accounting-secret-file", "a `file` with its shared secret (default: keep it, or make one)"}
)

var accountingTopic = topic{
	name:    "accounting",
	summary: "who sends RADIUS accounting, and its secret",
	flags:   []flag{accountingFromFlag, accountingPortFlag, accountingSecretFlag},
	isOpen:  func(s *session) bool { return s.isFirstRun() && !s.node.cfg.Collector.Subscribers.Configured() },
	ask:     (*session).askAccounting,
}

func (s *session) askAccounting() {
	current := s.node.cfg.Collector.Subscribers.RADIUS
	s.explain("Accounting. FlowHound names subscribers from a copy of your RADIUS accounting. Without it, tickets have only an IP address.")
	q := question{flag: accountingFromFlag, prompt: "Addresses of your BNGs or RADIUS servers", fallback: joinPrefixes(current.From)}
	senders := s.askPrefixes(q)
	if len(senders) == 0 {
		s.draft.remove(radiusKey, "listen", "from")
		return
	}
	s.draft.set(at(radiusKey, "listen"), s.askAccountingPort(cmp.Or(current.Listen, radiusListen)))
	s.draft.setPrefixes(at(radiusKey, "from"), current.From, senders)
	s.askSecret(secret{
		flag: accountingSecretFlag, prompt: "Shared secret",
		key: at(radiusKey, "secret_file"), current: current.SecretFile, name: radiusSecret, generate: rand.Text,
	})
}

// askAccountingPort returns the address to listen on. A first run asks only if the usual port is taken,
// as it is beside a RADIUS server.
func (s *session) askAccountingPort(listen string) string {
	host, port, _ := net.SplitHostPort(listen)
	check := func(port string) error {
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
			return fmt.Errorf("%q: want a port from 1 to 65535", port)
		}
		return s.checkFree(net.JoinHostPort(host, port))
	}
	if s.isInteractive() && len(s.named) == 0 {
		err := check(port)
		if err == nil {
			return listen
		}
		s.say("  %v", err)
	}
	return net.JoinHostPort(host, s.ask(question{flag: accountingPortFlag, prompt: "UDP port", fallback: port, check: check}))
}

func (s *session) checkFree(listen string) error {
	if listen == s.node.cfg.Collector.Subscribers.RADIUS.Listen { // the appliance itself may have it
		return nil
	}
	socket, err := net.ListenPacket("udp", listen)
	if err != nil {
		return fmt.Errorf("%w; choose another port", err)
	}
	return socket.Close()
}
