package output

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestMailKeys(t *testing.T) {
	const valid = "<nil>"
	f := func(change func(*Config), want string) {
		t.Helper()
		c := Config{Mail: "abuse@isp.example", From: "flowhound@isp.example", SMTP: "mail.isp.example:587"}
		change(&c)
		if got := fmt.Sprint(c.Validate()); !strings.Contains(got, want) || strings.Contains(got, "s3cr3t") {
			t.Errorf("%+v: got %s, want %q", c, got, want)
		}
	}
	f(func(c *Config) { c.Mail = `"Abuse, Desk" <abuse@isp.example>` }, valid)
	f(func(c *Config) { c.Format = "flowhound" }, valid)
	f(func(c *Config) { c.Timeout = time.Minute }, valid)
	f(func(c *Config) { c.SMTP = "[::1]:25" }, valid)
	f(func(c *Config) { c.Mail = "a@isp.example, b@isp.example" }, "exactly one address")
	f(func(c *Config) { c.Mail = "a@isp.example\r\nBcc: b@isp.example" }, "exactly one address")
	f(func(c *Config) { c.From = "" }, "want the sender's address")
	f(func(c *Config) { c.From = "FlowHound <Abuse@ISP.example>" }, "automatic replies")
	f(func(c *Config) { c.Format = "xarf" }, "remove format")
	f(func(c *Config) { c.Garden = &Garden{Warning: time.Hour} }, "not mail")
	f(func(c *Config) { c.File = "/a" }, "exactly one of")
	f(func(c *Config) { c.SecretFile = "/a" }, "need a url")
	f(func(c *Config) { c.User = "flowhound" }, "needs a password_file")
	f(func(c *Config) { c.PasswordFile = "/a" }, "needs a user")
	for _, address := range []string{"", "mail.isp.example", ":25", "a:0", "a:65536", "smtp://a:s3cr3t@b:25"} {
		f(func(c *Config) { c.SMTP = address }, "HOST:PORT")
	}
}
