// Package thresholds writes docs/thresholds.md. Its template has the text, and takes every number from a
// constant of the source. No command links it: `make generate` runs its test.
package thresholds

import (
	"bytes"
	_ "embed"
	"fmt"
	"io/fs"
	"strings"
	"text/template"

	"github.com/flowhound/flowhound/detector/finding/all"
)

//go:embed thresholds.md.tmpl
var pageTemplate string

// Page returns the page for the module whose root is source.
func Page(source fs.FS) ([]byte, error) { return render(pageTemplate, source) }

// render fills in a template. There, `$scan := constants "detector/finding/scan"` loads a package, and
// `$scan.few` is its constant few. A name that the package lacks, or declares twice, is an error.
func render(text string, source fs.FS) ([]byte, error) {
	funcs := template.FuncMap{
		"constants": newModule(source).constants,
		"points":    points,
		"plain":     number.plain,
		"bytes":     number.bytes,
		"percent":   number.percent,
		"oneIn":     number.oneIn,
		"toOne":     number.toOne,
		"duration":  number.duration,
		"ms":        number.milliseconds,
	}
	t, err := template.New("thresholds").Funcs(funcs).Option("missingkey=error").Parse(text)
	if err != nil {
		return nil, err
	}
	var page bytes.Buffer
	if err := t.Execute(&page, nil); err != nil {
		return nil, err
	}
	return page.Bytes(), nil
}

// points returns the points of an indicator of a kind of case, and says if the indicator is weak.
func points(kind, id string) (string, error) {
	for _, indicator := range all.KindOf(kind).Signs {
		hasFixedPoints := indicator.Weigh == nil
		if indicator.ID != id || !hasFixedPoints {
			continue
		}
		text := "0"
		if indicator.Points != 0 {
			text = strings.Replace(fmt.Sprintf("%+d", indicator.Points), "-", "−", 1)
		}
		if indicator.Hint {
			text += ", weak"
		}
		return text, nil
	}
	return "", fmt.Errorf("kind %q has no indicator %q with fixed points", kind, id)
}
