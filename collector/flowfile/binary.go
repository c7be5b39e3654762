package flowfile

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/flowhound/flowhound/internal/textfile"
)

// binaryFormats are the storage formats of other collectors, which only their own tools read.
var binaryFormats = []struct {
	magic   string
	name    string
	command string // prints FILE as text that this package reads, with TCP flags
}{
	{"\xde\xad\xbe\xef", "a SiLK file", "rwcut --fields=sIP,dIP,sPort,dPort,protocol,packets,bytes,flags,sTime,duration,eTime,in FILE"},
	{"\xcf\x10", "a flow-tools file", "flow-export -f2 < FILE"},
}

// textOrBinary reads a file as text, which may begin with the zeros of a crash. If a binary file gives
// no flow, the error says what it is, and quotes nothing.
func (f *File) textOrBinary() error {
	binary := textfile.WhyNotText(f.Begin())
	err := f.text()
	isText := binary == nil || f.read > 0 || len(f.columns.of) > 0
	if err == nil || isText {
		return err
	}
	f.faults = faults{}
	return fmt.Errorf("%s: %w: %w", f.name, ErrFormat, binary)
}

// needsConverter returns an error that names the converter if a file has one of the binary formats.
func needsConverter(begin []byte, name string) error {
	for _, format := range binaryFormats {
		if !bytes.HasPrefix(begin, []byte(format.magic)) {
			continue
		}
		command := format.command
		if name != "-" {
			command = strings.Replace(command, "FILE", name, 1)
		}
		return fmt.Errorf("%s: %s: convert it with %s", name, format.name, command)
	}
	return nil
}
