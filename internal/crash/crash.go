// Package crash keeps addresses out of what a dying Go process prints. The stacks of a
// panic, of a fatal error or of SIGABRT show the arguments and registers of functions,
// and a collector's are full of subscribers' addresses; under systemd they would go to
// the journal. So a second process reads what the runtime prints, and passes on where
// it happened, but no values.
package crash

import (
	"bufio"
	"errors"
	"io"
	"net/netip"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"syscall"
)

// Command is the argument with which the program is called to filter its own crash.
const Command = "crash-filter"

// longest bounds a line, in bytes; the rest of it is dropped.
const longest = 64 << 10

var (
	// begins says that the runtime speaks: all that follows is a crash.
	begins = regexp.MustCompile(`^(panic: |fatal error: |runtime: |unexpected fault|SIG[A-Z]+: |\[signal )`)
	// register is a line such as "rax    0x7ffd1".
	register = regexp.MustCompile(`^[a-z][a-z0-9]{1,7} +0x[0-9a-f]+$`)
	// arguments are the last parentheses of a function's line.
	arguments = regexp.MustCompile(`\([^()]*\)$`)
	// values are hexadecimal numbers but for offsets into code, and long decimal ones.
	values = regexp.MustCompile(`(^|[^+])\b(0x[0-9a-f]+|[0-9]{8,})\b`)
	// words may be addresses in a message.
	words = regexp.MustCompile(`[0-9a-fA-F.:]{3,}`)
)

// Run is the filter's process. What ends the program must not end it before it has
// told why, so it ignores signals and ends with the pipe. An empty line on standard
// error tells [Guard] that it does.
func Run(out io.Writer, in io.Reader) error {
	signal.Ignore(syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGABRT)
	_, _ = os.Stderr.WriteString("\n")
	return Filter(out, in)
}

// Filter copies lines, and from the first one of a crash on leaves out all that may be
// data: arguments, registers, numbers, addresses.
func Filter(out io.Writer, in io.Reader) error {
	crashed := false
	r := bufio.NewReaderSize(in, longest)
	for {
		line, more, err := r.ReadLine()
		for more && err == nil {
			_, more, err = r.ReadLine()
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		crashed = crashed || begins.Match(line)
		text := string(line)
		if crashed {
			if register.MatchString(text) {
				continue
			}
			text = redact(text)
		}
		if _, err := io.WriteString(out, text+"\n"); err != nil {
			return err
		}
	}
}

// redact returns a line of a crash without data.
func redact(line string) string {
	if !strings.HasPrefix(line, "\t") { // those name file and line
		line = arguments.ReplaceAllString(line, "(...)")
		line = words.ReplaceAllStringFunc(line, func(word string) string {
			if _, err := netip.ParseAddr(strings.TrimRight(word, ".:")); err != nil {
				if _, err := netip.ParseAddrPort(word); err != nil {
					return word
				}
			}
			return "[address]"
		})
	}
	return values.ReplaceAllString(line, "$1…")
}
