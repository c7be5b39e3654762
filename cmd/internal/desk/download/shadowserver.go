package download

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
)

// Bounds of one day's list. An ISP's has some hundred reports, of 200 bytes each.
const (
	maxListBytes = 4 << 20
	listTimeout  = time.Minute
)

// shadowserver is a client of the reports API, as github.com/The-Shadowserver-Foundation/api_utils uses it.
type shadowserver struct {
	api, files  string // base URLs that end with a slash
	key, secret string
}

func newShadowserver(f seeds.Feed) (shadowserver, error) {
	words, err := readWords(f.KeyFile)
	if err != nil {
		return shadowserver{}, err
	}
	if len(words) != 2 {
		return shadowserver{}, fmt.Errorf("%w %s: want the API key and its secret, on two lines", ErrKeyFile, f.KeyFile)
	}
	s := shadowserver{
		api: "https://transform.shadowserver.org/api2/", files: "https://dl.shadowserver.org/",
		key: words[0], secret: words[1],
	}
	api := strings.TrimSuffix(f.URL, "/") + "/"
	if f.URL == "" || api == s.api {
		return s, nil
	}
	mirror, err := url.Parse(api)
	if err != nil {
		return shadowserver{}, explain(err)
	}
	s.api = api
	s.files = mirror.ResolveReference(&url.URL{Path: "/"}).String()
	return s, nil
}

// published is one report of a list.
type published struct {
	ID   string `json:"id"` // whoever has it can download the report
	File string `json:"file"`
}

// list returns the reports of a day.
func (s shadowserver) list(ctx context.Context, date time.Time) ([]published, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	query, _ := json.Marshal(map[string]string{"apikey": s.key, "date": date.Format(time.DateOnly)})
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.api+"reports/list", bytes.NewReader(query))
	if err != nil {
		return nil, explain(err)
	}
	signature := hmac.New(sha256.New, []byte(s.secret))
	signature.Write(query)
	request.Header["HMAC2"] = []string{hex.EncodeToString(signature.Sum(nil))} // spelled as documented
	response, err := send(request)
	if err != nil {
		return nil, redactError(err, s.key)
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(response.Body, maxListBytes))
	if err != nil {
		return nil, redactError(explain(err), s.key)
	}
	return s.parseList(response.StatusCode, answer)
}

// The API may state an error with the status 200, so only its words tell a refusal.
var (
	aboutKey   = regexp.MustCompile(`(?i)key|hmac|secret|signature|auth|denied|expired`)
	aboutQuota = regexp.MustCompile(`(?i)limit|quota|too many`)
)

func (s shadowserver) parseList(status int, answer []byte) ([]published, error) {
	var reports []published
	isList := json.Unmarshal(answer, &reports) == nil && reports != nil
	if isList && status == http.StatusOK {
		return reports, nil
	}
	var stated struct{ Error string }
	_ = json.Unmarshal(answer, &stated) // a proxy's page states none
	var err error
	switch {
	case stated.Error != "":
		err = fmt.Errorf("the API says %.200q", s.quotable(stated.Error))
	case status != http.StatusOK:
		err = statusError(status)
	default:
		err = errors.New("the answer is not a list of reports")
	}
	isRefusal := statusError(status).isRefusal() || aboutKey.MatchString(stated.Error)
	isPassing := status >= http.StatusTooManyRequests || aboutQuota.MatchString(stated.Error)
	if isRefusal && !isPassing {
		return nil, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return nil, err
}

// token matches what is too long for a word, and may be a signature or the ID of a report.
var token = regexp.MustCompile(`\S{20,}`)

// quotable returns a message of the API without what it may echo.
func (s shadowserver) quotable(message string) string {
	return redact(token.ReplaceAllString(message, "***"), s.secret, s.key)
}

// download passes a report to read. Its ID is the rest of a URL, and so is not escaped.
func (s shadowserver) download(ctx context.Context, report published, read func(body) error) error {
	err := get(ctx, s.files+report.ID, read)
	return redactError(err, strings.Split(report.ID, "?")...)
}
