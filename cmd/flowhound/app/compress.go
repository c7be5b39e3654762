package app

import (
	"net/http"
	"strings"

	"github.com/klauspost/compress/gzhttp"
)

// compressed sends the console's pages, files and answers with gzip: a long review queue repeats its
// sentences hundreds of times. Other programs get their answers as they are.
func compressed(next http.Handler) http.Handler {
	// An answer can have names that subscribers chose beside those of others. Padding blurs its length (BREACH).
	const mostPadding = 32 // bytes
	wrap, err := gzhttp.NewWrapper(gzhttp.EnableZstd(false), gzhttp.RandomJitter(mostPadding, 0, false))
	if err != nil {
		panic("BUG: " + err.Error())
	}
	packing := wrap(next)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isFile := strings.HasPrefix(r.URL.Path, "/console/")
		if isFile || isNavigation(r) || isFromScript(r) {
			packing.ServeHTTP(w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}
