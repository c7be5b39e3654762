package email

import (
	"bytes"
	"testing"
)

// Whatever a file holds, no message is larger than it, and a text with zeros is known to be garbled.
func FuzzDecode(f *testing.F) {
	for _, text := range []string{
		"From a@example.org Wed Sep 30 23:00:00 2026\nSubject: =?iso-8859-2?Q?a=E4?=\nX-Status: D\n\nHello\n\nFrom \nTo: b\nc\n\n",
		"Content-Type: multipart/digest (a; b); boundary==\n\n--=\n\nFrom: a@example.org\n\nHello\n--=--\n",
		"Content-Type: text/plain; charset=utf-16; name*=latin1''%E4\nContent-Transfer-Encoding: base64\n\n//5h!AA==\n",
		"Content-Type: text/plain; format=flowed; delsp=yes\nContent-Transfer-Encoding: quoted-printable\n\n> a=20\n>> b \n c\n",
		"Content-Type: text/html\n\n<blockquote><table><tr><td><pre>a\n&amp;</pre><td>b<br></table><style>c",
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		size := 0
		for raw := range Split(file) {
			size += len(raw)
			m, err := Decode(raw)
			if err != nil {
				continue
			}
			for _, p := range m.Parts {
				if p.IsText && bytes.IndexByte(p.Content, 0) >= 0 && !m.IsGarbled {
					t.Fatalf("%q: got the text %q", file, p.Content)
				}
			}
		}
		if size > len(file) {
			t.Fatalf("%q: got %d bytes of messages", file, size)
		}
	})
}
