package app

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"hash/maphash"
	"log/slog"
	"net/http"
	"net/netip"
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

// throttle counts, logs and slows down wrong passwords. It is safe for concurrent use.
//
// The passwords of a source are checked one at a time, and a wrong one delays the next. Right ones wait
// too, or a guesser would take any delay for a refusal and go on. Only a [deviceCookie] skips the queue.
type throttle struct {
	queues    [numQueues]passwordQueue
	seed      maphash.Seed
	cookieKey func() string // drawn at its first use

	wrong   prometheus.Counter
	logger  *slog.Logger
	logging rate.Sometimes
	isLogin func(name string) bool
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
	}
	for i := range t.queues {
		t.queues[i] = passwordQueue{make(chan struct{}, 1), rate.NewLimiter(rate.Every(guessInterval), freeGuesses)}
	}
	return t
}

// wrap throttles a handler that refuses a password with the header WWW-Authenticate. What that handler
// admits must go through [throttle.release].
func (t *throttle) wrap(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, _, hasPassword := r.BasicAuth()
		if !hasPassword { // as in a browser's first request
			next.ServeHTTP(w, r)
			return
		}
		if t.hasCookie(r) {
			next.ServeHTTP(w, r)
		} else {
			t.queueOf(r.RemoteAddr).serve(w, r, next)
		}
		if asksForPassword(w) {
			t.wrong.Inc()
			t.logging.Do(func() { t.log(name) })
		}
	})
}

func asksForPassword(w http.ResponseWriter) bool { return w.Header().Get("WWW-Authenticate") != "" }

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
	source := socket.Addr().Unmap()
	if source.Is6() {
		source = netip.PrefixFrom(source, 64).Masked().Addr()
	}
	return &t.queues[maphash.Comparable(t.seed, source)%numQueues]
}

// endTurnKey is the context key of the function that ends a request's turn.
type endTurnKey struct{}

// serve passes a request on when it is its turn.
func (q *passwordQueue) serve(w http.ResponseWriter, r *http.Request, next http.Handler) {
	waiting, cancel := context.WithTimeout(r.Context(), maxQueueTime)
	defer cancel()
	select {
	case q.turn <- struct{}{}:
	case <-waiting.Done():
		http.Error(w, "too many wrong passwords: try again later", http.StatusTooManyRequests)
		return
	}
	endTurn := sync.OnceFunc(func() { <-q.turn })
	defer endTurn()
	next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), endTurnKey{}, endTurn)))
	if asksForPassword(w) {
		time.Sleep(q.guesses.Reserve().Delay()) // also if the client has hung up
	}
}

// release ends the turn of an admitted request, so that a long answer delays nobody.
func (*throttle) release(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if endTurn, hasTurn := r.Context().Value(endTurnKey{}).(func()); hasTurn {
			endTurn()
		}
		next.ServeHTTP(w, r)
	})
}

// setCookie is for a request whose password was checked, and is right.
func (t *throttle) setCookie(w http.ResponseWriter, r *http.Request) {
	http.SetCookie(w, &http.Cookie{
		Name: deviceCookie, Value: t.cookieValue(r), Path: "/",
		Secure: r.TLS != nil, HttpOnly: true, SameSite: http.SameSiteLaxMode,
	})
}

func (t *throttle) hasCookie(r *http.Request) bool {
	cookie, err := r.Cookie(deviceCookie)
	return err == nil && hmac.Equal([]byte(cookie.Value), []byte(t.cookieValue(r)))
}

// cookieValue depends on name and password, so that a login cannot use its cookie to guess others.
func (t *throttle) cookieValue(r *http.Request) string {
	mac := hmac.New(sha256.New, []byte(t.cookieKey()))
	mac.Write([]byte(r.Header.Get("Authorization")))
	return hex.EncodeToString(mac.Sum(nil))
}
