// Package shadowserver stands in for Shadowserver's reports API in tests. The requests are those of
// github.com/The-Shadowserver-Foundation/api_utils, and the columns those of its report_schema.
package shadowserver

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"
)

// The hosts of the real service. An [API] answers for both, under any name.
const (
	APIHost      = "transform.shadowserver.org"
	DownloadHost = "dl.shadowserver.org"
)

// BasePath follows the address of a test's server in a feed's url.
const BasePath = "/api2/"

// API is an [http.Handler] that lists its reports to those who sign their query. It is safe for concurrent use.
type API struct {
	key, secret string

	mu        sync.Mutex // guards all below
	reports   []report
	faults    map[string]http.HandlerFunc
	downloads int
}

type report struct {
	ID        string `json:"id"`
	File      string `json:"file"`
	Type      string `json:"type"`
	Timestamp string `json:"timestamp"`
	content   string
}

// New returns an API without reports that knows one key.
func New(key, secret string) *API {
	return &API{key: key, secret: secret, faults: map[string]http.HandlerFunc{}}
}

// Publish adds a report of a type such as event4_sinkhole to the list of a day, and returns its file name.
func (a *API) Publish(day time.Time, kind, content string) string {
	date := day.UTC().Format(time.DateOnly)
	r := report{ID: rand.Text() + "?" + rand.Text(), File: date + "-" + kind + "-example-asn.csv", Type: kind, Timestamp: date, content: content}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.reports = append(a.reports, r)
	return r.File
}

// Break lets h answer for the report with a file name, or for the list of a date such as 2026-01-31. nil mends it.
func (a *API) Break(fileOrDate string, h http.HandlerFunc) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.faults[fileOrDate] = h
}

// Downloads returns how often a report was asked for.
func (a *API) Downloads() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.downloads
}

// ServeHTTP answers POST /api2/reports/list and GET /ID.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.Method == http.MethodPost && r.URL.Path == BasePath+"reports/list" && r.Host != DownloadHost:
		a.list(r)(w, r)
	case r.Method == http.MethodGet && r.Host != APIHost:
		a.download(strings.TrimPrefix(r.URL.RequestURI(), "/"))(w, r)
	default:
		http.NotFound(w, r)
	}
}

func (a *API) list(r *http.Request) http.HandlerFunc {
	body, _ := io.ReadAll(r.Body)
	var query map[string]any
	if json.Unmarshal(body, &query) != nil || query["apikey"] != a.key {
		return Answer(http.StatusUnauthorized, `{"error":"Invalid API key"}`)
	}
	signature := hmac.New(sha256.New, []byte(a.secret))
	signature.Write(body)
	if r.Header.Get("HMAC2") != hex.EncodeToString(signature.Sum(nil)) {
		return Answer(http.StatusUnauthorized, `{"error":"Invalid HMAC"}`)
	}
	date, _ := query["date"].(string)
	a.mu.Lock()
	defer a.mu.Unlock()
	if fault := a.faults[date]; fault != nil {
		return fault
	}
	listed := []report{}
	for _, x := range a.reports {
		if x.Timestamp == date {
			listed = append(listed, x)
		}
	}
	text, _ := json.Marshal(listed)
	return Answer(http.StatusOK, string(text))
}

func (a *API) download(id string) http.HandlerFunc {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, x := range a.reports {
		if x.ID != id {
			continue
		}
		a.downloads++
		if fault := a.faults[x.File]; fault != nil {
			return fault
		}
		return Answer(http.StatusOK, x.content)
	}
	return http.NotFound
}

// Answer returns a handler with one answer.
func Answer(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

// Sinkhole returns a report of the type event4_sinkhole. Each address has Andromeda, and used TCP port 51234 at a time.
func Sinkhole(at time.Time, addresses ...string) string {
	const header = "timestamp,protocol,src_ip,src_port,src_asn,src_geo,src_region,src_city,src_hostname,src_naics,src_sector," +
		"device_vendor,device_type,device_model,severity,dst_ip,dst_port,dst_asn,dst_geo,dst_region,dst_city,dst_hostname," +
		"dst_naics,dst_sector,public_source,infection,family,tag,application,version,event_id,ssl_cipher,ssl_servername"
	const row = "%q,tcp,%s,51234,64496,ZZ,,,,,,,,,critical,203.0.113.1,80,,,,,,,,,andromeda,andromeda,,,,,,\n"
	text := []byte(`"` + strings.ReplaceAll(header, ",", `","`) + "\"\n")
	for _, a := range addresses {
		text = fmt.Appendf(text, row, at.UTC().Format(time.DateTime), a)
	}
	return string(text)
}
