package peer

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"
)

// Browser is a page of a real Chromium, driven by the DevTools protocol
// (chromedevtools.github.io/devtools-protocol). One goroutine may use it.
type Browser struct {
	// Faults are what the page wrote to the console as an error: exceptions, refused
	// files, breaches of the content security policy.
	Faults []string

	t       testing.TB
	in      *os.File
	out     *os.File
	answers *bufio.Reader
	session string
	calls   int
	axe     *string // source of axe-core, "" if there is none; nil before anybody asked
}

// patience bounds every wait: the machine may be busy.
const patience = time.Minute

// Browse starts a Chromium that ends with the test.
func Browse(t testing.TB) *Browser {
	t.Helper()
	program := findChromium(t)
	theirIn, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	out, theirOut, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--hide-scrollbars",
		"--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-extensions",
		"--enable-bfcache", // Back restores a page as a user's browser does
		"--remote-debugging-pipe", "--user-data-dir="+t.TempDir())
	// Chromium sets this while its threads run. A new variable moves the environment, which can crash a getenv.
	cmd.Env = append(os.Environ(), "FC_FONTATIONS=1")
	cmd.ExtraFiles = []*os.File{theirIn, theirOut} // 3 and 4, where Chromium expects them
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	theirIn.Close()
	theirOut.Close()
	b := &Browser{t: t, in: in, out: out, answers: bufio.NewReader(out)}
	t.Cleanup(func() {
		b.session = ""
		b.Call("Browser.close", nil, nil)
		_ = cmd.Wait()
		in.Close()
		out.Close()
	})
	var target struct{ TargetID, SessionID string }
	b.Call("Target.createTarget", map[string]any{"url": "about:blank"}, &target)
	b.Call("Target.attachToTarget", map[string]any{"targetId": target.TargetID, "flatten": true}, &target)
	b.session = target.SessionID
	for _, domain := range []string{"Page", "Runtime", "Log"} {
		b.Call(domain+".enable", nil, nil)
	}
	return b
}

// findChromium prefers the build without a user interface, which needs far less CPU time.
func findChromium(t testing.TB) string {
	t.Helper()
	const shell = "chromium-headless-shell"
	if _, err := exec.LookPath(shell); err == nil {
		return Need(t, shell)
	}
	return Need(t, "chromium")
}

// message is an answer or an event.
type message struct {
	ID     int
	Method string
	Params json.RawMessage
	Result json.RawMessage
	Error  *struct{ Message string }
}

// pageLeft is what Chromium answers for a page that another one has just replaced.
var pageLeft = []string{"Inspected target navigated or closed", "Execution context was destroyed."}

// Call calls a method of the DevTools protocol, and decodes its result unless it is nil.
func (b *Browser) Call(method string, params, result any) {
	b.t.Helper()
	b.calls++
	call := map[string]any{"id": b.calls, "method": method}
	if params != nil {
		call["params"] = params
	}
	if b.session != "" {
		call["sessionId"] = b.session
	}
	text, err := json.Marshal(call)
	if err != nil {
		b.t.Fatal(err)
	}
	if _, err := b.in.Write(append(text, 0)); err != nil {
		b.t.Fatalf("%s: %v", method, err)
	}
	for {
		m := b.read(method)
		if m.ID != b.calls {
			b.note(m)
			continue
		}
		if m.Error != nil && method == "Runtime.evaluate" && slices.Contains(pageLeft, m.Error.Message) {
			return
		}
		if m.Error != nil {
			b.t.Fatalf("%s: %s", method, m.Error.Message)
		}
		if result != nil {
			if err := json.Unmarshal(m.Result, result); err != nil {
				b.t.Fatalf("%s: %v", method, err)
			}
		}
		return
	}
}

func (b *Browser) read(method string) (m message) {
	b.t.Helper()
	_ = b.out.SetReadDeadline(time.Now().Add(patience))
	text, err := b.answers.ReadBytes(0)
	if err != nil {
		b.t.Fatalf("%s: %v", method, err)
	}
	if err := json.Unmarshal(bytes.TrimSuffix(text, []byte{0}), &m); err != nil {
		b.t.Fatalf("%s: %v", method, err)
	}
	return m
}

// note remembers an event that tells of a fault.
func (b *Browser) note(m message) {
	var event struct {
		Type  string
		Entry struct{ Level, Text, URL string }
	}
	if json.Unmarshal(m.Params, &event) != nil {
		return
	}
	if m.Method == "Runtime.exceptionThrown" || m.Method == "Runtime.consoleAPICalled" && event.Type == "error" {
		b.Faults = append(b.Faults, string(m.Params))
	}
	if m.Method == "Log.entryAdded" && event.Entry.Level == "error" {
		b.Faults = append(b.Faults, event.Entry.Text+" "+event.Entry.URL)
	}
}

// Eval returns the value of an expression, which is awaited if it is a promise; nil if the
// page was left meanwhile.
func (b *Browser) Eval(expression string) any {
	b.t.Helper()
	var answer struct {
		Result           struct{ Value any }
		ExceptionDetails *struct{ Exception struct{ Description string } }
	}
	b.Call("Runtime.evaluate", map[string]any{"expression": expression, "awaitPromise": true, "returnByValue": true, "userGesture": true}, &answer)
	if e := answer.ExceptionDetails; e != nil {
		b.t.Fatalf("%.200s: %s", expression, e.Exception.Description)
	}
	return answer.Result.Value
}

// Await waits until an expression is true.
func (b *Browser) Await(expression string) {
	b.t.Helper()
	for until := time.Now().Add(patience); b.Eval("Boolean("+expression+")") != true; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(until) {
			b.t.Fatalf("%s is not true after %s; the page says:\n%v", expression, patience, b.Eval("document.body.innerText"))
		}
	}
}

// Open goes to an address, and returns when the page is loaded.
func (b *Browser) Open(url string) {
	b.t.Helper()
	b.Eval("window.left = true")
	b.Call("Page.navigate", map[string]any{"url": url}, nil)
	b.Await("!window.left && document.readyState === 'complete'")
}

// Screen sets the size in CSS pixels and the colour scheme, light or dark.
func (b *Browser) Screen(width, height int, scheme string) {
	b.t.Helper()
	b.Call("Emulation.setDeviceMetricsOverride", map[string]any{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600}, nil)
	b.Call("Emulation.setEmulatedMedia", map[string]any{"features": []any{map[string]any{"name": "prefers-color-scheme", "value": scheme}}}, nil)
}

// Shoot writes what the screen shows into a PNG file.
func (b *Browser) Shoot(file string) {
	b.t.Helper()
	var shot struct{ Data []byte }
	b.Call("Page.captureScreenshot", map[string]any{"format": "png", "optimizeForSpeed": false}, &shot)
	if err := os.WriteFile(file, shot.Data, 0o644); err != nil {
		b.t.Fatal(fmt.Errorf("screenshot: %w", err))
	}
}
