package remark

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
)

// tableOf returns a table in which each name has a session. A name that is repeated has several.
func tableOf(names ...string) *subscribers.Table {
	table := subscribers.New(pseudonym.Namer{}, 64)
	begin := time.Now().Add(-time.Hour)
	for _, kind := range []subscribers.Kind{subscribers.Start, subscribers.Interim} {
		elapsed := time.Duration(kind) * 10 * time.Minute
		for i, name := range names {
			address := netip.AddrFrom4([4]byte{192, 0, 2, byte(i + 1)})
			table.Apply(subscribers.Update{
				Kind: kind, Name: name, Session: fmt.Sprint("s", i), NAS: "bng", Time: begin.Add(elapsed), Elapsed: elapsed,
				Prefixes: []netip.Prefix{netip.PrefixFrom(address, 32)},
			})
		}
	}
	return table
}

func TestNamesAreFound(t *testing.T) {
	table := tableOf("Line-4711@isp.example", "alice", "Jörg Müller", "02:00:5e:00:53:0a", "olt1 eth 1/2/3:100", "4711234", "+4930123456")
	f := func(text string, word int) {
		t.Helper()
		var found *NameError
		if err := Check(table, text); !errors.As(err, &found) || found.Word != word {
			t.Errorf("%q: got %v, want a name at word %d", text, err, word)
		}
	}
	f("line-4711@isp.example runs a scanner", 1)
	f("a lab (LINE-4711@ISP.EXAMPLE).", 3)
	f("user=line-4711@isp.example;ok", 1)
	f("it is Alice's NAS", 3)
	f("see alice_2 and «bob»", 2)
	f("called JÖRG  MÜLLER today", 2)
	f("modem 02005E00530A", 2)
	f("modem 0200-5e00-530a, replaced", 2)
	f("on [olt1 eth 1/2/3:100]", 2)
	f("customer 4711234 called", 2)
	f("tel:+4930123456", 1)
	if err := Check(table, "scans 192.0.2.1"); err == nil || !strings.Contains(err.Error(), "looks like an address") {
		t.Errorf("an address: got %v", err)
	}
}

func TestOrdinarySentencesPass(t *testing.T) {
	names := strings.Fields("alice a 25 117 2026 4711 8080 test mail subscriber" + strings.Repeat(" dsl", 6))
	table := tableOf(names...)
	for _, text := range []string{
		"", "subscriber called", "a mail relay, ticket 2026-117", "Test of 25 hosts on 2026-12-22", "ticket #4711",
		"a proxy on TCP 8080", "no malice", "a DSL modem", strings.Repeat("-", 200),
	} {
		if err := Check(table, text); err != nil {
			t.Errorf("%q: got %v", text, err)
		}
	}
}

func TestLabels(t *testing.T) {
	table := tableOf("anna", "mirai", "line-4711")
	for text, isRefused := range map[string]bool{"Anna Berg": false, "mirai": false, "line-4711": true} {
		if err := CheckLabel(table, text); (err != nil) != isRefused {
			t.Errorf("%q: got %v, want a refusal: %t", text, err, isRefused)
		}
	}
}
