package peer

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// axeFinds runs axe-core in the page, and says what it finds.
const axeFinds = `axe.run({resultTypes: ["violations"]}).then((r) => {
	if (!r.passes.length) throw new Error("axe has checked nothing");
	return r.violations.map((v) => v.help + ": " + v.nodes.map((n) => n.html.slice(0, 200))).join("\n");
})`

// Axe returns what axe-core finds on the page that hinders people, "" if nothing. Where npm
// cannot get it, the test says so and goes on without.
func (b *Browser) Axe() string {
	b.t.Helper()
	if b.axe == nil {
		source := b.fetchAxe()
		b.axe = &source
	}
	if *b.axe == "" {
		return ""
	}
	if isLoaded := b.Eval("'axe' in window") == true; !isLoaded {
		b.Eval(*b.axe)
	}
	return b.Eval(axeFinds).(string)
}

func (b *Browser) fetchAxe() string {
	dir := b.t.TempDir()
	ctx, cancel := context.WithTimeout(b.t.Context(), time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, "npm", "install", "--prefix", dir, "--ignore-scripts", "--no-audit", "--prefer-offline", "axe-core@4.14.1").CombinedOutput()
	if err != nil {
		b.t.Logf("without axe-core, which npm did not get: %v\n%s", err, out)
		return ""
	}
	source, err := os.ReadFile(filepath.Join(dir, "node_modules", "axe-core", "axe.min.js"))
	if err != nil {
		b.t.Fatal(err)
	}
	return string(source)
}
