package inbox

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

// shadowserverAPI lists one report for each day to those who sign their query, and serves it.
func shadowserverAPI(downloads *atomic.Int32) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /api2/reports/list", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		signature := hmac.New(sha256.New, []byte("secret"))
		signature.Write(body)
		var query struct{ APIKey, Date string }
		if json.Unmarshal(body, &query) != nil || query.APIKey != "key" || r.Header.Get("HMAC2") != hex.EncodeToString(signature.Sum(nil)) {
			http.Error(w, "not authorised", http.StatusUnauthorized)
			return
		}
		fmt.Fprintf(w, `[{"id": %q, "file": "%[1]s-event4_sinkhole-example-asn.csv", "type": "event4_sinkhole"}]`, query.Date)
	})
	mux.HandleFunc("GET /dl/{day}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "timestamp,src_ip,infection\n%s 10:00:00,192.0.2.%d,andromeda\n", r.PathValue("day"), downloads.Add(1))
	})
	return mux
}

func TestScriptOfTheManualFillsTheInbox(t *testing.T) {
	python := peer.Need(t, "python3")
	var downloads atomic.Int32
	api := httptest.NewServer(shadowserverAPI(&downloads))
	defer api.Close()

	w := watch(t)
	w.Now = time.Now().AddDate(0, 0, -9)
	w.write("shadowserver/old.csv", "")
	keyFile := filepath.Join(t.TempDir(), "key")
	manual, err := os.ReadFile("../../../docs/manual/inbox.md")
	w.must(err, os.WriteFile(keyFile, []byte("key\nsecret\n"), 0o600))
	_, script, _ := strings.Cut(string(manual), "```python\n")
	script, _, _ = strings.Cut(script, "```")
	script = strings.NewReplacer("/var/spool/abuse", w.path, "/etc/flowhound/shadowserver.key", keyFile,
		"https://transform.shadowserver.org", api.URL, "https://dl.shadowserver.org", api.URL+"/dl").Replace(script)
	if strings.Contains(script, "https:") {
		t.Fatalf("the script has a server that is not the test's:\n%s", script)
	}
	for range 2 {
		run := exec.Command(python, "-c", script)
		run.Env = append(os.Environ(), "no_proxy=*")
		if said, err := run.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, said)
		}
	}
	w.Now = time.Now()
	w.after(settle, "1 2")
}
