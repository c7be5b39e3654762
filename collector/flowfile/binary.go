package flowfile

import (
	"bytes"
	"fmt"
	"strings"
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
