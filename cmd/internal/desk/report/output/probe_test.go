package output

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp/smtptest"
)

func TestProbeSendsNothing(t *testing.T) {
	refuse := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the webhook got a request") })
	plain, untrusted := httptest.NewServer(refuse), httptest.NewTLSServer(refuse)
	defer plain.Close()
	defer untrusted.Close()
	relay, dir := smtptest.Start(t, smtptest.Options{Unknown: "typo@isp.example"}), t.TempDir()
	mail := func(to string) Config {
		return Config{Mail: to, From: "fh@isp.example", SMTP: relay.Address, CAFile: relay.CAFile, User: relay.User, PasswordFile: relay.PasswordFile}
	}
	f := func(c Config, want string) {
		t.Helper()
		c.Format = Native.Format
		out, err := New(c)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(out.Probe(t.Context())); !strings.Contains(got, want) || strings.Contains(got, "token") {
			t.Errorf("%+v: got %s, want %s", c, got, want)
		}
	}
	f(mail("abuse@isp.example"), "<nil>")
	f(mail("typo@isp.example"), "550")
	f(Config{URL: plain.URL + "/token"}, "<nil>")
	f(Config{URL: untrusted.URL + "/token"}, "certificate")
	f(Config{File: dir + "/events"}, "<nil>")
	f(Config{File: dir + "/missing/events"}, "no such file")
	f(Config{Directory: dir + "/missing"}, "no such file")
	if files, _ := os.ReadDir(dir); len(files)+len(relay.Mails()) > 0 {
		t.Errorf("got the files %v and the mails %v, want none", files, relay.Mails())
	}
}
