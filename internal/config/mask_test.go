package config

import (
	"strings"
	"testing"
)

func TestErrorsShowNoSecret(t *testing.T) {
	for line, want := range map[string]string{
		`password: hunter2`:                                "| password: ***\n",
		`pasword: "a hunter2"`:                             `unknown key "pasword"`,
		`API-Key: hunter2`:                                 "API-Key: ***",
		`password: "hunter2`:                               "password: ***",
		`password:hunter2`:                                 "password:***",
		`secret hunter2`:                                   "secret ***",
		`desk: {secret: a,hunter2, prot: 1}`:               `unknown key "prot"`,
		`desk: {port: x} # token: hunter2`:                 `got "x"`,
		`desk: https://desk.example/hook/hunter2`:          "https://desk.example/***",
		`ulr: 'https://desk.example:8?t=hunter2'`:          "'https://desk.example:8?***'",
		`ulr: desk.example/hunter2`:                        "desk.example/***",
		`ulr: anna:hunter2@desk.example`:                   "ulr: ***",
		`ulr: nats://hunter2@a:1,nats://hunter2@b`:         "nats://***",
		`ulr: smtp://a:hunter2` + strings.Repeat("x", 200): "smtp://***",
		`desk: {url: "http://a/hunter2", x: 1}`:            "/***\", x: 1}\n      | " + strings.Repeat(" ", 28) + "^",
		// These are no secrets.
		`secret_file: /etc/secret # mine`:     "/etc/secret # mine",
		`keys: {from: [192.0.2.0/24, ::/0]}`:  "[192.0.2.0/24, ::/0]}",
		`ulr: "https://desk.example:8470" #x`: `"https://desk.example:8470" #x`,
	} {
		var into struct {
			Desk struct {
				URL  string `yaml:"url"`
				Port int    `yaml:"port"`
			} `yaml:"desk"`
		}
		err := Parse("f", []byte(line), &into)
		if err == nil || strings.Contains(err.Error(), "hunter2") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v\nwant %q and no secret", line, err, want)
		}
	}
}

func FuzzMask(f *testing.F) {
	f.Add(`{url: "https://a:b@c/d?e", key: 'f',`, 9)
	f.Fuzz(func(t *testing.T, before string, column int) {
		e := Error{Column: column, Message: before, Source: before + " password: hunter2"}
		if got := e.Error(); strings.Contains(got, "hunter2") && !strings.Contains(before, "hunter2") {
			t.Errorf("got %q", got)
		}
	})
}
