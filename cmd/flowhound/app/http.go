package app

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"mime"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/flowhound/flowhound/detector/console"
	"github.com/flowhound/flowhound/internal/lifecycle"
	"github.com/flowhound/flowhound/internal/route"
)

// A reader may take as long as it likes for an answer, but it has to take each
// piece of it within some time.
const (
	patience = 30 * time.Second
	piece    = 64 << 10
)

// maxScrapes is how many requests for /metrics are answered at a time; more get status 503. Each holds all
// series in memory, and goes on after its client has given up, so on an overloaded machine they would pile
// up. Scrapes do not share a result (CoalesceGather): one slow reader would freeze the values for all.
const maxScrapes = 4

// httpServer serves the console, health, metrics and the API on one port.
// It listens before anything else starts, so that a port in use is found
// early and /readyz can say what is still missing.
type httpServer struct {
	cfg      HTTPConfig
	logins   *logins
	handler  http.Handler
	logger   *slog.Logger
	listener net.Listener
	server   *http.Server
	group    *lifecycle.Group
}

func newHTTPServer(cfg HTTPConfig, stateDir string, handler http.Handler, logger *slog.Logger) *httpServer {
	s := &httpServer{cfg: cfg, logins: newLogins(cfg, stateDir, logger), logger: logger, group: lifecycle.NewGroup(context.Background())}
	s.handler = cfg.guard(withhold(cfg.unguarded(), compressed(s.logins.admit(inPieces(handler, patience)))))
	return s
}

func (s *httpServer) start(ctx context.Context) error {
	webConfig, err := s.cfg.readWebConfig(s.logins.stateDir)
	if err != nil {
		return err
	}
	var lc net.ListenConfig
	listener, err := lc.Listen(ctx, "tcp", s.cfg.Listen)
	if err != nil {
		return fmt.Errorf("http.listen: %w", err)
	}
	s.listener = listener
	s.server = newServer(s.handler, s.logger)
	s.group.Go("http", func(context.Context) error { return unlessClosed(s.serve(listener)) })
	scheme := "http"
	if webConfig.TLSConfig.IsEnabled() {
		scheme = "https"
	} else if !s.cfg.onLoopback() {
		s.logger.Warn("http listens beyond loopback without TLS: encrypt it with a proxy or a tunnel", "http.listen", s.cfg.Listen)
	}
	s.logger.Info("http listening", "address", scheme+"://"+listener.Addr().String()+"/")
	return nil
}

func (s *httpServer) serve(listener net.Listener) error {
	if file := s.cfg.webConfigFile(); file != "" {
		return s.serveWithToolkit(listener, file)
	}
	return s.server.Serve(listener)
}

func (s *httpServer) stop(ctx context.Context) error {
	if s.server == nil {
		return nil
	}
	shutDown(ctx, s.server)
	s.group.Stop()
	return nil
}

func newServer(handler http.Handler, logger *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       30 * time.Second,
		WriteTimeout:      patience, // until the first piece
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    1 << 14,
		HTTP2:             &http.HTTP2Config{WriteByteTimeout: patience},
		ErrorLog:          slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
	}
}

// unlessClosed returns the error of a server that ended without [shutDown].
func unlessClosed(err error) error {
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

func shutDown(ctx context.Context, server *http.Server) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	if server.Shutdown(ctx) != nil {
		_ = server.Close() // a slow reader must not hold the stop up
	}
}

// routes joins what the roles serve. healthy and ready return why the appliance is not,
// nil if it is, and notices what to know although it is; status returns
// what /api/v1/status shows.
func routes(registry *prometheus.Registry, healthy, ready func() error, notices func() []string, status func() any, components map[string]http.Handler) *route.Mux {
	mux := new(route.Mux)
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{MaxRequestsInFlight: maxScrapes}))
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		if err := healthy(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if err := ready(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ready")
		for _, notice := range notices() {
			fmt.Fprintln(w, notice)
		}
	})
	mux.HandleFunc("GET /debug/pprof/{name}", serveProfiles)
	mux.HandleFunc("GET /api/v1/status", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(status())
	})
	mux.Handle("/", console.Handler(mux))
	for pattern, handler := range components {
		mux.Handle(pattern, handler)
	}
	return mux
}

// inPieces gives a reader time for each piece of an answer, and ends the answer
// with an error when it takes longer.
func inPieces(next http.Handler, patience time.Duration) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(pieceWriter{w, http.NewResponseController(w), patience}, r)
	})
}

type pieceWriter struct {
	http.ResponseWriter
	control  *http.ResponseController
	patience time.Duration
}

// Write implements [http.ResponseWriter].
func (w pieceWriter) Write(b []byte) (written int, err error) {
	for more := true; more && err == nil; more = written < len(b) {
		n := 0
		if err = w.control.SetWriteDeadline(time.Now().Add(w.patience)); err == nil {
			n, err = w.ResponseWriter.Write(b[written:min(len(b), written+piece)])
		}
		written += n
	}
	return written, err
}

// Unwrap is for [http.ResponseController].
func (w pieceWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// policy lets a page load only what this server has, and run no code that is inline
// or made of text.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"frame-ancestors 'none'; base-uri 'none'; form-action 'self'; require-trusted-types-for 'script'"

// guard refuses names that are not this machine's, browsers' cross-origin
// writes, and changes that are not JSON, the only kind that a form of a foreign page
// cannot send. Its headers keep foreign pages from framing or scripting this one.
func (c HTTPConfig) guard(next http.Handler) http.Handler {
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !c.knows(r.Host) {
			http.Error(w, "this host name is not in http.hosts", http.StatusMisdirectedRequest)
			return
		}
		if !changesNothing(r.Method) && !isJSON(r) && !isBareDelete(r) {
			http.Error(w, "want Content-Type: application/json", http.StatusUnsupportedMediaType)
			return
		}
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cache-Control", "no-store")
		next.ServeHTTP(w, r)
	}))
}

func changesNothing(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions
}

// isBareDelete reports whether a request is a DELETE without a body. Generated clients give it no
// Content-Type, and no form can send it.
func isBareDelete(r *http.Request) bool {
	return r.Method == http.MethodDelete && r.ContentLength == 0
}

func isJSON(r *http.Request) bool {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return err == nil && kind == "application/json"
}

// knows reports whether a request's Host header may name this server. A web page
// could otherwise point a name of its own here and read along (DNS rebinding), unless
// a login beyond loopback keeps it out.
func (c HTTPConfig) knows(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.Trim(host, "[]")
	_, err := netip.ParseAddr(host)
	return err == nil || host == "localhost" || slices.Contains(c.Hosts, host) || c.webConfigFile() != "" && !c.onLoopback()
}
