package config

import (
	"regexp"
	"slices"
	"strings"
)

// masked stands for a secret. Errors reach the log and the console, which more people read than the file.
const masked = "***"

var (
	// assignment matches a key up to its value, also if the colon was forgotten.
	assignment = regexp.MustCompile(`([\w./-]+)["']?(?:\s*[:=]\s*|\s+)`)
	// location matches a URL. Without a scheme, it needs a login or a path.
	location = regexp.MustCompile(`(^|[\s"'\[,:])(?:(\w+://)([^\s"]+)|([^\s"'\[:]+:[^\s"]+@[^\s"]+|[\w.-]+\.[a-z]{2,}(?::\d+)?/[^\s"]+))`)
	hostPort = regexp.MustCompile(`^(?:[\w.-]+|\[[\w:.]+\])(?::\d+)?(?:[/?#]|$)`)
	quoted   = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
)

// mask returns a line without what may be a secret: all of a URL but its server, and all that follows
// a key such as password. In a line with a mistake, the end of a value is not known.
func mask(line string) string {
	line = location.ReplaceAllStringFunc(line, maskURL)
	for _, at := range assignment.FindAllStringSubmatchIndex(line, -1) {
		key, value := line[at[2]:at[3]], line[at[1]:]
		if isSecret(strings.ToLower(key), strings.TrimLeft(value, `"'`)) {
			return line[:at[1]] + masked
		}
	}
	return line
}

func maskURL(match string) string {
	parts := location.FindStringSubmatch(match)
	start, rest := parts[1]+parts[2], parts[3]+parts[4]
	address := strings.TrimRight(rest, "',]}")
	server := hostPort.FindString(address)
	if server == address {
		return match
	}
	if strings.Contains(address, "@") {
		server = ""
	}
	return start + server + masked + rest[len(address):]
}

// isSecret reports whether a key, which may be mistyped, announces a secret value.
func isSecret(key, value string) bool {
	if value == "" || strings.Contains(key, "/") {
		return false
	}
	takesPath := key == "key" || strings.HasSuffix(key, "file")
	if takesPath && strings.ContainsAny(value[:1], "/$") {
		return false
	}
	words := strings.FieldsFunc(key, func(r rune) bool { return r == '_' || r == '-' || r == '.' })
	return slices.ContainsFunc(words, namesSecret)
}

func namesSecret(word string) bool {
	if slices.Contains([]string{"key", "pass", "pw", "pwd", "psk", "auth"}, word) {
		return true
	}
	long := []string{"password", "passphrase", "secret", "token", "apikey", "authkey", "authorization", "credential"}
	return slices.ContainsFunc(long, func(name string) bool {
		return strings.Contains(word, name) || distance(word, name) <= len(name)/3
	})
}

// maskQuotes masks what a message quotes of a source line.
func maskQuotes(message, source string) string {
	shown := mask(source)
	return quoted.ReplaceAllStringFunc(message, func(quote string) string {
		text := quote[1 : len(quote)-1]
		isKey := strings.Contains(source, text+": ")
		if !isKey && strings.Contains(source, text) && !strings.Contains(shown, text) {
			return `"` + masked + `"`
		}
		return `"` + mask(text) + `"`
	})
}
