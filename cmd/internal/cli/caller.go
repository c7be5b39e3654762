package cli

import (
	"os"
	"path/filepath"
	"strings"
)

// AsCaller words a command as the user has called this one: by its path in a checkout, and with sudo.
func AsCaller(command string) string {
	program := os.Args[0]
	isByPath := strings.HasSuffix(program, "/flowhound") && program != "/usr/bin/flowhound" && !strings.Contains(program, " ")
	if rest, isOurs := strings.CutPrefix(command, "flowhound "); isOurs && isByPath {
		command = program + " " + rest
	}
	bySudo, _, _ := strings.Cut(os.Getenv("SUDO_COMMAND"), " ")
	if command != "" && filepath.Base(bySudo) == "flowhound" && os.Geteuid() == 0 {
		command = "sudo " + strings.ReplaceAll(command, " && ", " && sudo ")
	}
	return command
}
