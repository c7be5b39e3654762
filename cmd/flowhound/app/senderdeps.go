package app

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/internal/route"
)

// ReportDeps returns what follows from the configuration for the sender of notices, in the appliance or
// in flowhound report. The caller adds the appliance, the user and the logger.
func (c Config) ReportDeps() report.Deps {
	dir := cmp.Or(c.StateDir, DefaultStateDir())
	keys := cmp.Or(c.Collector.Keys.File, KeyFileIn(dir))
	deps := report.Deps{
		Store:           report.StoreIn(dir),
		KeyFile:         keys,
		AuditFile:       filepath.Join(filepath.Dir(keys), "audit.jsonl"),
		SubscribersFile: cmp.Or(c.Collector.Subscribers.File, filepath.Join(dir, "subscribers")),
		Console:         consoleURL(c),
	}
	for _, p := range c.Collector.Customers {
		deps.Customers = append(deps.Customers, p.Prefix)
	}
	return deps
}

// consoleURL returns report.console, or the best guess at it.
func consoleURL(cfg Config) string {
	address := cmp.Or(cfg.Report.Console, cfg.Report.Server, cfg.HTTP.Scheme()+"://"+cfg.HTTP.Listen)
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	u, err := url.Parse(strings.TrimRight(address, "/"))
	if err != nil { // then no poll succeeds either
		return ""
	}
	u.User = nil
	if host := u.Hostname(); host == "" || net.ParseIP(host).IsUnspecified() {
		host, _ = os.Hostname()
		u.Host = net.JoinHostPort(host, u.Port())
	}
	return u.String()
}

// ownAPI is the [report.Appliance] of this process. It needs no socket, login or certificate.
type ownAPI struct{ handler http.Handler }

func (o ownAPI) Get(ctx context.Context, path string, v any) error {
	return route.Get(ctx, o.handler, path, v)
}

func (o ownAPI) Open(ctx context.Context, method, path string, body io.Reader) (io.ReadCloser, error) {
	r, err := http.NewRequestWithContext(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	r.SetBasicAuth(senderUser, "")
	var answer json.RawMessage
	if err := route.Ask(o.handler, r, &answer); err != nil {
		return nil, err
	}
	return io.NopCloser(bytes.NewReader(answer)), nil
}
