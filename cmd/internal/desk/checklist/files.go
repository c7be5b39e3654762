package checklist

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const filesTopic, diskTopic = "files", "disk"

// File is one that the configuration names.
type File struct {
	Key, Path string
	Setup     string // the topic of flowhound setup that makes it, "" for none
	Err       error  // why it cannot be read, without the path
	Exposed   bool   // it is a secret, and other users may read it
	// NeedsReload and NeedsRestart say that it has changed since it was read.
	NeedsReload, NeedsRestart bool
}

func (l *list) checkFiles() {
	for _, f := range l.Files {
		name := f.Path + " (" + f.Key + ")"
		switch {
		case f.Err != nil:
			e := entry{title: "Restore a file", text: fmt.Sprintf("%s cannot be read: %v.", name, f.Err)}
			if f.Setup != "" {
				e.command = l.Node.Command("setup " + f.Setup)
			} else {
				e.text += " Put it back or correct the path, and reload."
				e.command = l.Node.Reload()
			}
			l.fault(filesTopic, e)
		case f.Exposed:
			l.fault(filesTopic, entry{title: "Protect a secret", text: name + " is readable by other users.", command: "chmod 600 " + quote(f.Path)})
		case f.NeedsRestart:
			l.setup(filesTopic, entry{title: "Restart FlowHound", text: name + " has changed, and is read only at a start.", command: l.Node.Restart()})
		case f.NeedsReload:
			l.setup(filesTopic, entry{title: "Reload FlowHound", text: name + " has changed since it was read.", command: l.Node.Reload()})
		}
	}
}

// isOfUnreadableFile reports whether a text repeats the error of a file, which has an entry of its own.
func (l *list) isOfUnreadableFile(text string) bool {
	return slices.ContainsFunc(l.Files, func(f File) bool { return f.Err != nil && strings.Contains(text, f.Path+": ") })
}

// Disk is the file system of the state directory. Its sizes are bytes, and 0 if they are unknown.
type Disk struct {
	Path       string
	Free, Size uint64
}

func (l *list) checkDisk() {
	const (
		least  = 128 << 20 // twice what the contact log needs to go on
		enough = 2 << 30   // however large the disk is
	)
	d := l.Disk
	if d.Size == 0 || d.Free >= min(max(d.Size/10, least), enough) {
		return
	}
	l.fault(diskTopic, entry{
		title: "Free disk space", command: "df -h " + quote(d.Path),
		text: fmt.Sprintf("The disk of %s is nearly full: %d MiB are free. A full disk stores no flows, accounting or verdicts.", d.Path, d.Free>>20),
	})
}

// Web is how the console lets people in.
type Web struct {
	Err      error     // of http.web_config
	Expires  time.Time // when its certificate does, zero without one
	Withheld string    // why it serves no page, "" if it does
	IsOpen   bool      // it asks for no login, and the configuration does not say that a proxy does
}

// renewWithin is less than the 30 days at which ACME clients renew.
const renewWithin = 21 * 24 * time.Hour

func (l *list) checkWeb() {
	const topic = "console"
	w := l.Web
	e := entry{title: "Renew the console's certificate", command: l.Node.Command("setup console")}
	day := w.Expires.UTC().Format(time.DateOnly)
	switch {
	case w.Err != nil:
		e.title = "Repair the access to the console"
		e.text = sentence(withoutValues(w.Err))
		l.fault(topic, e)
	case w.Withheld != "":
		e.title = "Secure the console"
		e.text = sentence(w.Withheld)
		l.setup(topic, e)
	case w.Expires.IsZero():
	case w.Expires.Before(l.Now):
		e.text = "The TLS certificate expired on " + day + "."
		l.fault(topic, e)
	case w.Expires.Sub(l.Now) < renewWithin:
		e.text = "The TLS certificate expires on " + day + "."
		l.setup(topic, e)
	}
}
