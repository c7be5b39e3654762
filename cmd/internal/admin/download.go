package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"

	"github.com/flowhound/flowhound/collector/seeds"
)

// Bounds of a download.
const (
	maxDownload  = 1 << 30 // bytes, as a feed may have unpacked
	maxKeyFile   = 1 << 10
	maxRedirects = 5
)

// ensureFeed writes an empty feed unless there is a file, so that the configuration passes its check.
func ensureFeed(path string) error {
	err := createFeed(path, func(w io.Writer) error {
		_, err := io.WriteString(w, "# not downloaded yet\n")
		return err
	})
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}

// createFeed writes a new file that everybody can read: the collector may be another user.
func createFeed(path string, write func(io.Writer) error) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(f.Chmod(0o644), write(f), f.Sync(), f.Close())
}

// download copies the content at a feed's URL to w. No error has the URL or the key. delimited
// says that the server marked the end of the content, and did not just close the connection.
func download(ctx context.Context, f seeds.Feed, w io.Writer) (delimited bool, err error) {
	key, err := readFeedKey(f.KeyFile)
	if err != nil {
		return false, err
	}
	delimited, err = get(ctx, strings.ReplaceAll(f.URL, seeds.KeyMark, key), w)
	var withURL *url.Error
	if errors.As(err, &withURL) {
		err = withURL.Err
	}
	if err != nil && key != "" { // such as in a redirect that cannot be parsed
		err = errors.New(strings.ReplaceAll(err.Error(), key, seeds.KeyMark))
	}
	return delimited, err
}

func get(ctx context.Context, address string, w io.Writer) (delimited bool, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return false, err
	}
	request.Header.Set("User-Agent", "flowhound")
	request.Close = true
	response, err := (&http.Client{CheckRedirect: checkRedirect}).Do(request)
	if err != nil {
		return false, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return false, fmt.Errorf("HTTP status %d %s", response.StatusCode, http.StatusText(response.StatusCode))
	}
	n, err := io.Copy(w, io.LimitReader(response.Body, maxDownload+1))
	if n > maxDownload {
		return false, fmt.Errorf("larger than the limit of %d MiB", maxDownload>>20)
	}
	isChunked := len(response.TransferEncoding) > 0
	return response.ContentLength >= 0 || isChunked || response.Uncompressed || response.ProtoMajor >= 2, err
}

// checkRedirect keeps a download on HTTPS, for whoever can change a feed can accuse customers.
func checkRedirect(next *http.Request, before []*http.Request) error {
	next.Header.Del("Referer") // it has the key
	switch {
	case len(before) > maxRedirects:
		return fmt.Errorf("more than %d redirects", maxRedirects)
	case before[len(before)-1].URL.Scheme == "https" && next.URL.Scheme != "https":
		return errors.New("redirected from HTTPS to HTTP")
	}
	return nil
}

// feedKey matches the characters that need no escaping in a URL (RFC 3986 §2.3).
var feedKey = regexp.MustCompile(`^[A-Za-z0-9._~-]+$`)

// readFeedKey returns the key in a file, "" if path is.
func readFeedKey(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("key_file: %w", err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxKeyFile))
	if err != nil {
		return "", fmt.Errorf("key_file: %w", err)
	}
	key := strings.TrimSpace(string(text))
	if len(text) == maxKeyFile || !feedKey.MatchString(key) {
		return "", fmt.Errorf("key_file %s: want one line of letters, digits and ._~-", path)
	}
	return key, nil
}
