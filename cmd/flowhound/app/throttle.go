package app

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"
)

const (
	freeGuesses   = 10               // wrong passwords of a source before it is slowed down
	guessInterval = time.Second      // between its further ones
	maxQueueTime  = 20 * time.Second // below the server's timeouts
	numQueues     = 1024             // sources share them by hash, which bounds the memory

	// deviceCookie shows that a client has logged in with the password that it sends. It admits nobody.
	deviceCookie = "flowhound_device"
)

var errThrottled = errors.New("too many wrong passwords: try again later")

// throttle counts, logs and slows down wrong passwords. It is safe for concurrent use.
//
// The passwords of a source are checked one at a time, and a wrong one delays the next. Right ones wait
// too, or a guesser would take any delay for a refusal and go on. Only a [deviceCookie] skips the queue.
//
// Behind a proxy all clients are one source. So each client has a lane, and only the first of a lane
// waits in the queue: parallel guesses delay the other clients by one turn.
type throttle struct {
	queues    [numQueues]passwordQueue
	seed      maphash.Seed
	cookieKey func() string // drawn at its first use

	wrong   prometheus.Counter
	logger  *slog.Logger
	logging rate.Sometimes
	isLogin func(name string) bool

	mu    sync.Mutex // guards lanes, and their counts
	lanes map[laneKey]*lane
}

// laneKey is one client of a source.
type laneKey struct {
	queue  *passwordQueue
	client string
}

// lane exists while it has requests.
type lane struct {
	turn     chan struct{} // full while one of them is in the queue
	requests int
}

type passwordQueue struct {
	turn    chan struct{} // full while a password is checked, and during the delay after it
	guesses *rate.Limiter
}

func newThrottle(logger *slog.Logger, isLogin func(string) bool) *throttle {
	t := &throttle{
		seed:      maphash.MakeSeed(),
		cookieKey: sync.OnceValue(rand.Text),
		wrong: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "flowhound_http_wrong_passwords_total",
			Help: "Requests that were refused for a wrong user name or password.",
		}),
		logger:  logger,
		logging: rate.Sometimes{First: freeGuesses, Interval: time.Minute},
		isLogin: isLogin,
		lanes:   map[laneKey]*lane{},
	}
	for i := range t.queues {
		t.queues[i] = passwordQueue{make(chan struct{}, 1), rate.NewLimiter(rate.Every(guessInterval), freeGuesses)}
	}
	return t
}

// check asks fits when it is the request's turn. It returns [errPassword] for a wrong password, and
// [errThrottled] if the turn does not come.
func (t *throttle) check(w http.ResponseWriter, r *http.Request, given credentials, fits func() bool) error {
	// The cookie's password was right once, but may have been changed since.
	if t.hasCookie(r, given) && fits() {
		return nil
	}
	queue := t.queueOf(r.RemoteAddr)
	key := laneKey{queue, clientOf(r, given.Name)}
	own := t.enter(key)
	defer t.leave(key)
	waiting, cancel := context.WithTimeout(r.Context(), maxQueueTime)
	defer cancel()
	if !takeTurn(waiting, own.turn) {
		return errThrottled
	}
	defer func() { <-own.turn }()
	if !takeTurn(waiting, queue.turn) {
		return errThrottled
	}
	defer func() { <-queue.turn }()

	if fits() {
		setCookie(w, r, deviceCookie, t.cookieValue(given), 0)
		return nil
	}
	t.wrong.Inc()
	t.logging.Do(func() { t.log(given.Name) })
	time.Sleep(queue.guesses.Reserve().Delay()) // also if the client has hung up
	return errPassword
}

func takeTurn(ctx context.Context, turn chan<- struct{}) bool {
	select {
	case turn <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// log leaves out the source, which may be a subscriber, and an unknown name, which may be a password.
func (t *throttle) log(name string) {
	if !t.isLogin(name) {
		name = "(unknown)"
	}
	t.logger.Warn("wrong user name or password", "login", name)
}

// queueOf returns the queue of an IPv4 address, or of an IPv6 address's /64.
func (t *throttle) queueOf(remote string) *passwordQueue {
	socket, _ := netip.ParseAddrPort(remote)
	return &t.queues[maphash.Comparable(t.seed, sourceOf(socket.Addr()))%numQueues]
}

func sourceOf(a netip.Addr) netip.Addr {
	a = a.Unmap()
	if a.Is6() {
		return netip.PrefixFrom(a, 64).Masked().Addr()
	}
	return a
}

// clientOf tells the clients of a source apart: by the address that a proxy has added, or else by the
// user name. A forged header gains no guess, because the limit is that of the source.
func clientOf(r *http.Request, name string) string {
	hops := strings.Join(r.Header.Values("X-Forwarded-For"), ",")
	last := hops[strings.LastIndex(hops, ",")+1:]
	if a, err := netip.ParseAddr(strings.TrimSpace(last)); err == nil {
		return sourceOf(a).String()
	}
	return name
}

func (t *throttle) enter(key laneKey) *lane {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lanes[key] == nil {
		t.lanes[key] = &lane{turn: make(chan struct{}, 1)}
	}
	t.lanes[key].requests++
	return t.lanes[key]
}

func (t *throttle) leave(key laneKey) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lanes[key].requests--
	if t.lanes[key].requests == 0 {
		delete(t.lanes, key)
	}
}

func (t *throttle) hasCookie(r *http.Request, given credentials) bool {
	cookie, err := r.Cookie(deviceCookie)
	return err == nil && hmac.Equal([]byte(cookie.Value), []byte(t.cookieValue(given)))
}

// cookieValue depends on name and password, so that a login cannot use its cookie to guess others.
func (t *throttle) cookieValue(given credentials) string {
	mac := hmac.New(sha256.New, []byte(t.cookieKey()))
	fmt.Fprintf(mac, "%q %q", given.Name, given.Password)
	return hex.EncodeToString(mac.Sum(nil))
}
