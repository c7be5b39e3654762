package setup

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/smallfile"
	"github.com/flowhound/flowhound/internal/textfile"
)

// none is the answer that declines a topic, or turns it off.
const none = "none"

// flag answers a question without a terminal.
type flag struct{ name, usage string }

type question struct {
	flag     flag
	prompt   string
	fallback string             // the answer of Enter, and without the flag
	check    func(string) error // nil accepts anything
	// A secret is not echoed, and its flag names a file.
	isSecret bool
}

// dialog gets answers from flags, or else from a terminal. It keeps its first error, after which it
// is silent, each answer is empty, and each confirmation is no.
type dialog struct {
	out      io.Writer
	answers  map[flag]string
	terminal *term.Terminal // nil with flags
	fd       int            // of the terminal
	err      error
}

func newDialog(in io.Reader, out io.Writer, answers map[flag]string) (*dialog, error) {
	d := &dialog{out: out, answers: answers}
	if len(answers) > 0 {
		return d, nil
	}
	file, isFile := in.(*os.File)
	if !isFile || !term.IsTerminal(int(file.Fd())) {
		return nil, errors.New("want a terminal for the questions, or flags that answer them: see flowhound setup --help")
	}
	d.fd = int(file.Fd())
	d.terminal = term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{in, out}, "")
	return d, nil
}

func (d *dialog) isInteractive() bool { return d.terminal != nil }

func (d *dialog) isAnswered(f flag) bool {
	_, found := d.answers[f]
	return found
}

// fail ends the dialog, unless err is nil.
func (d *dialog) fail(err error) { d.err = cmp.Or(d.err, err) }

// say prints paragraphs. An indented line stays unbroken.
func (d *dialog) say(format string, args ...any) {
	if d.err != nil {
		return
	}
	for line := range strings.SplitSeq(escape.Lines(fmt.Sprintf(format, args...)), "\n") {
		if !strings.HasPrefix(line, " ") {
			line = cli.Paragraph(line, 0)
		}
		fmt.Fprintln(d.out, line)
	}
}

// bullet prints an item of a list. A second line is a command, a path or a URL.
func (d *dialog) bullet(item string) {
	text, literal, hasLiteral := strings.Cut(item, "\n")
	fmt.Fprintln(d.out, cli.Paragraph("- "+text, 2))
	if hasLiteral {
		d.list("  " + literal)
	}
}

// list prints lines indented and unbroken, so that they can be copied.
func (d *dialog) list(lines ...string) {
	for _, line := range lines {
		fmt.Fprintln(d.out, " ", escape.Line(line))
	}
}

// explain introduces questions.
func (d *dialog) explain(format string, args ...any) {
	if d.isInteractive() {
		d.say("\n"+format, args...)
	}
}

// ask returns an answer that passes the question's check.
func (d *dialog) ask(q question) string {
	for d.err == nil {
		answer, err := d.read(q)
		if err != nil {
			d.fail(err)
			break
		}
		if !q.isSecret {
			answer = strings.TrimSpace(answer)
		}
		answer = cmp.Or(answer, q.fallback)
		if q.check != nil {
			err = q.check(answer)
		}
		switch {
		case err == nil:
			return answer
		case d.isInteractive():
			d.say("  %v", err)
		default:
			d.fail(fmt.Errorf("--%s: %w", q.flag.name, err))
		}
	}
	return ""
}

// confirm asks a person for yes or no. Flags confirm nothing.
func (d *dialog) confirm(prompt string, fallback bool) bool {
	choice := " [y/N]"
	if fallback {
		choice = " [Y/n]"
	}
	for d.isInteractive() && d.err == nil {
		switch strings.ToLower(d.ask(question{prompt: prompt + choice})) {
		case "":
			return fallback && d.err == nil
		case "y", "yes":
			return true
		case "n", "no":
			return false
		}
	}
	return false
}

func (d *dialog) read(q question) (string, error) {
	switch {
	case d.isInteractive():
		return d.readTerminal(q)
	case q.isSecret && d.isAnswered(q.flag):
		return readSecret(q.flag, d.answers[q.flag])
	}
	return d.answers[q.flag], nil
}

func (d *dialog) readTerminal(q question) (line string, err error) {
	before, err := term.MakeRaw(d.fd)
	if err != nil {
		return "", err
	}
	defer term.Restore(d.fd, before)
	if width, height, _ := term.GetSize(d.fd); width > 0 {
		_ = d.terminal.SetSize(width, height) // it fails only if the prompt does
	}
	prompt := "  " + q.prompt
	if q.fallback != "" {
		prompt += " [" + escape.Line(maskURLs(q.fallback)) + "]"
	}
	if q.isSecret {
		line, err = d.terminal.ReadPassword(prompt + ": ")
	} else {
		d.terminal.SetPrompt(prompt + ": ")
		line, err = d.terminal.ReadLine()
	}
	if errors.Is(err, io.EOF) { // Ctrl-C or Ctrl-D
		fmt.Fprint(d.out, "\r\n")
		return "", errors.New("interrupted")
	}
	return line, err
}

// readSecret drops what editors add to a file. Its errors lack the path, which may be the secret itself.
func readSecret(f flag, path string) (string, error) {
	text, err := smallfile.Read(path, smallfile.MaxSettings)
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	if err == nil {
		text, err = io.ReadAll(textfile.Text(bytes.NewReader(text)))
	}
	if err != nil {
		return "", fmt.Errorf("--%s: %w", f.name, err)
	}
	if len(bytes.TrimSpace(text)) == 0 {
		return "", fmt.Errorf("--%s: the file is empty", f.name)
	}
	return strings.TrimRight(string(text), "\r\n"), nil
}
