package radius

import (
	"crypto/md5"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// checkUpdate checks what the table of subscribers relies on.
func checkUpdate(t *testing.T, u subscribers.Update) {
	t.Helper()
	for _, s := range []string{u.Name, u.Session, u.NAS} {
		if len(s) > subscribers.MaxText || !utf8.ValidString(s) || strings.ContainsAny(s, "\x00\n\x1b") {
			t.Errorf("%v: %q is too long or not printable", u, s)
		}
	}
	if isRestart := u.Kind == subscribers.Restart; isRestart != (u.Session == "") || u.Time.IsZero() || u.Elapsed < 0 {
		t.Errorf("%v: want a time, and a session unless it is a restart", u)
	}
	for _, p := range u.Prefixes {
		if p != p.Masked() || p.Bits() < shortestRoute(p.Addr()) && (p.Addr().Is4() || p.Bits() < shortestPrefix) || !p.Addr().IsGlobalUnicast() {
			t.Errorf("%v: %v is no prefix of a line", u, p)
		}
		if slices.ContainsFunc(u.Ports, func(shared subscribers.Ports) bool { return p.Contains(shared.Addr) }) {
			t.Errorf("%v: %v is both held and shared", u, p)
		}
	}
	for _, p := range u.Ports {
		if !p.Addr.Is4() || p.First > p.Last {
			t.Errorf("%v: %v is no range of ports", u, p)
		}
	}
}

// authentic returns an Accounting-Request with any bytes as its attributes (RFC 2866 §3).
func authentic(attributes []byte) []byte {
	b := slices.Concat(make([]byte, headerSize), attributes)
	b[0] = byte(radius.CodeAccountingRequest)
	binary.BigEndian.PutUint16(b[2:], uint16(len(b)))
	sum := md5.Sum(slices.Concat(b, []byte(secret)))
	copy(b[4:], sum[:])
	return b
}

// FuzzPacket takes its input as a datagram from someone without the secret, and then as the attributes
// of a request from a BNG.
func FuzzPacket(f *testing.F) {
	for _, u := range accounted() {
		u.Time = arrival
		packet := request(f, u, 1, secret)
		f.Add(packet, "")
		f.Add(packet[headerSize:], "")
	}
	for _, c := range heldCases {
		f.Add(encode(f, append(c.packet(), status(1), attribute(typeSessionID, "s"))...)[headerSize:], "")
	}
	f.Add(statusServer(f, secret), "")
	circuit := attribute(typeVendorSpecific, integer(broadbandForum)+tlv(1, "olt1 eth 1/2"))
	f.Add(encode(f, status(3), attribute(typeSessionID, "s"), circuit, attribute(typeProxyState, "p"))[headerSize:], "Agent-Circuit-Id")
	f.Fuzz(func(t *testing.T, input []byte, name string) {
		causeOfListed(input, nil)
		if causeOfUnlisted(input, []byte("unknown to all")) == NotListed {
			t.Error("a stranger counts as a BNG")
		}
		var d decoder
		d.name, _ = parseName(name)
		if r, response, err := d.request(input, []byte("not the sender's"), proxy, arrival); err == nil || response != nil || r.updates != nil {
			t.Fatalf("without the secret: got %v and the response %x (%v)", r, response, err)
		}

		packet := authentic(input)
		r, response, err := d.request(packet, []byte(secret), proxy, arrival)
		if errors.Is(err, errSecret) && len(packet) <= radius.MaxPacketLength {
			t.Fatalf("with the secret: %v", err)
		}
		if err != nil {
			return
		}
		if !radius.IsAuthenticResponse(response, packet, []byte(secret)) {
			t.Errorf("%x is no response to %x", response, packet)
		}
		for _, u := range r.updates {
			checkUpdate(t, u)
		}
	})
}

func FuzzDetail(f *testing.F) {
	for record := range strings.SplitAfterSeq(readFile(f, "testdata/detail"), "\n\n") {
		f.Add(record, "")
	}
	for _, c := range heldCases {
		f.Add(c.detail(), "")
	}
	f.Add(detailOf(start, `Event-Timestamp = "Mär  5 2026 14:59:00 CET"`)[:120]+detailOf(start), "")
	f.Add(detailOf(start, `Stripped-User-Name = "al"`)+detailOf("Acct-Status-Type = 8", "Packet-Src-IP-Address = 192.0.2.1"), "Stripped-User-Name")
	f.Add(detailOf(start, "Attr-26.9.1 = 0x01ff", "Event-Timestamp = 1772719200"), "26.9.1")
	f.Fuzz(func(t *testing.T, content, name string) {
		updates, _ := readDetail(content, name)
		for _, u := range updates {
			checkUpdate(t, u)
		}
	})
}
