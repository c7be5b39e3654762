package checklist

// Extract returns the command that writes a member of a tar archive to a file, which keeps its owner and mode.
func Extract(archive, member, file string) string {
	return "tar -xOf " + quote(archive) + " " + quote(member) + " > " + quote(file)
}
