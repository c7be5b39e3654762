package peer

import (
	"slices"
	"strings"
)

// LogIn fills in the console's login page, and returns when the page behind it is loaded, or the login is refused.
func (b *Browser) LogIn(name, password string) {
	b.t.Helper()
	b.Await("document.querySelector('#log-in') && document.readyState === 'complete'")
	for field, text := range map[string]string{"#username": name, "#password": password} {
		b.Eval("{ const field = document.querySelector('" + field + "'); field.focus(); field.select() }")
		b.Call("Input.insertText", map[string]any{"text": text}, nil)
	}
	b.Eval("window.left = true; document.querySelector('#log-in button').click()")
	const isRefused = "document.querySelector('#log-in [role=alert]')?.textContent"
	b.Await(isRefused + " || !window.left && document.readyState === 'complete'")
	b.Faults = slices.DeleteFunc(b.Faults, func(fault string) bool {
		return strings.Contains(fault, "status of 401") // which the login page has
	})
}
