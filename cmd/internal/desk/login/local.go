package login

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"net"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/flowhound/flowhound/internal/smallfile"
)

// LocalFileName is the file in which a running appliance publishes its [Local].
const LocalFileName = "local.json"

// UsablePath and a login's name are the route of the local socket that answers with [Usable].
const UsablePath = "/local/logins/"

// Usable says whether a running appliance admits a login of its state directory.
type Usable struct {
	WhyNot string `json:"why_not"` // "" if it does
	// Role and Reveal are what http.roles gives the login. Before release 0.7.0, Role is "".
	Role   string `json:"role"`
	Reveal bool   `json:"reveal"`
	// ByCertificate says that the appliance admits client certificates, and asks for no password so far.
	ByCertificate bool `json:"by_certificate"`
}

// Local is how commands reach the API of the appliance on their machine, whatever logins and TLS
// its HTTP port has. Only those who can read the state directory learn the token.
//
// The socket is an abstract one, unix(7), so that the directory has nothing that copying trips over.
// Its name and the token are new at each start: nobody can take the name first, and the HTTP port
// does not accept the token.
type Local struct {
	Address string `json:"address"` // host:port at which this machine reaches the HTTP port
	Socket  string `json:"socket"`  // the random part of the socket's name
	Token   string `json:"token"`   // the password of each request
	Config  string `json:"config"`  // the file with which the appliance started, "" for none
}

// Listen opens the local socket of an appliance whose HTTP port listens on address, and publishes it
// in the state directory until [Withdraw].
func Listen(stateDir, address, config string) (net.Listener, Local, error) {
	local := Local{Address: fromHere(address), Socket: rand.Text(), Token: rand.Text(), Config: config}
	listener, err := net.Listen("unix", local.socketName())
	if err != nil {
		return nil, Local{}, err
	}
	if err := writeJSON(filepath.Join(stateDir, LocalFileName), local); err != nil {
		_ = listener.Close()
		return nil, Local{}, err
	}
	return listener, local, nil
}

// Withdraw removes what [Listen] published.
func Withdraw(stateDir string) error { return os.Remove(filepath.Join(stateDir, LocalFileName)) }

// FindLocal returns the way to the appliance of a state directory. It reports false if this process
// cannot read the directory, or no appliance listens.
func FindLocal(ctx context.Context, stateDir string) (Local, bool) {
	var local Local
	text, err := smallfile.Read(filepath.Join(stateDir, LocalFileName), smallfile.MaxSettings)
	if err != nil || json.Unmarshal(text, &local) != nil {
		return Local{}, false
	}
	conn, err := local.Dial(ctx) // a crash leaves the file behind
	if err != nil {
		return Local{}, false
	}
	_ = conn.Close()
	return local, true
}

// Dial connects to the socket.
func (l Local) Dial(ctx context.Context) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "unix", l.socketName())
}

// Serves reports whether host:port is this appliance's HTTP port.
func (l Local) Serves(address string) bool { return l.Address == fromHere(address) }

// Accepts reports whether a password is the token.
func (l Local) Accepts(password string) bool {
	return subtle.ConstantTimeCompare([]byte(password), []byte(l.Token)) == 1
}

func (l Local) socketName() string { return "@flowhound/api/" + l.Socket }

// fromHere gives one spelling to the addresses that lead to this machine's 127.0.0.1.
func fromHere(address string) string {
	host, port, err := net.SplitHostPort(address)
	ip, _ := netip.ParseAddr(host)
	isHere := host == "" || host == "localhost" || ip.IsUnspecified()
	if err == nil && isHere {
		return net.JoinHostPort("127.0.0.1", port)
	}
	return address
}
