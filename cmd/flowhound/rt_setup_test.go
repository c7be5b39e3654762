package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// requestTracker is Debian's Request Tracker 5 on loopback, with four workers and the files that we ship.
type requestTracker struct {
	appliance
	dir string
}

func startRequestTracker(t *testing.T) *requestTracker {
	peer.OnlyForRelease(t, "needs Request Tracker")
	const shipped = "../../systemd/request-tracker/"
	rt := &requestTracker{appliance{t: t, http: peer.FreeTCP(t)}, t.TempDir()}
	config := filepath.Join(rt.dir, "site")
	writeText(t, config, textOf("testdata/mail/RT_SiteConfig.pm"))
	writeText(t, filepath.Join(rt.dir, "99-flowhound.pm"), textOf(shipped+"99-flowhound.pm"))
	t.Setenv("RT_SITE_CONFIG", config)
	t.Setenv("RT_SITE_CONFIG_DIR", rt.dir)
	runPeer(t, "", "rt-setup-database-5", "--action", "init", "--skip-create")
	rt.insert(shipped + "rights.data")

	host, port, _ := strings.Cut(rt.http, ":")
	const server = "/usr/share/request-tracker5/libexec/rt-server"
	rt.startGroup(exec.Command(server, "--server", "Starlet", "--host", host, "--port", port, "--max-workers", "4"), rt.http)
	return rt
}

func (rt *requestTracker) insert(file string) {
	runPeer(rt.t, "", "rt-setup-database-5", "--action", "insert", "--skip-create", "--datafile", file)
}

// mailgate returns the command that gives RT a mail.
func (rt *requestTracker) mailgate(queue, action string) *exec.Cmd {
	return exec.Command(peer.Need(rt.t, "rt-mailgate-5"), "--queue", queue, "--action", action, "--url", "http://"+rt.http)
}

// rtMail is a mail in the history of a ticket.
type rtMail struct {
	Ticket    int    // after all merges
	Status    string // of the ticket
	MessageID string // without angle brackets
	Content   string
}

const rtMailsQuery = `
SELECT ticket.id AS Ticket, ticket.Status, mail.MessageId, CAST(mail.Content AS TEXT) AS Content
FROM Attachments mail
JOIN Transactions entry ON entry.id = mail.TransactionId AND entry.ObjectType = 'RT::Ticket'
JOIN Tickets original ON original.id = entry.ObjectId
JOIN Tickets ticket ON ticket.id = original.EffectiveId
WHERE mail.Parent = 0
ORDER BY mail.id`

// mails returns what RT has received and sent, oldest first.
func (rt *requestTracker) mails() (mails []rtMail) {
	rt.t.Helper()
	wait := fmt.Sprint(".timeout ", hangTimeout.Milliseconds())
	rows := runPeer(rt.t, "", "sqlite3", "-readonly", "-json", "-cmd", wait, filepath.Join(rt.dir, "database"), rtMailsQuery)
	if len(rows) == 0 {
		return nil
	}
	if err := json.Unmarshal(rows, &mails); err != nil {
		rt.t.Fatal(err)
	}
	return mails
}

// change acts on a ticket as an agent does. The login is that of every new database.
func (rt *requestTracker) change(t *testing.T, ticket int, action, fields string) {
	t.Helper()
	form := url.Values{"user": {"root"}, "pass": {"password"}, "content": {fields}}
	resp, err := http.PostForm(fmt.Sprintf("http://%s/REST/1.0/ticket/%d/%s", rt.http, ticket, action), form)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	if err != nil || !strings.Contains(string(answer), "200 Ok") {
		t.Fatalf("%s of ticket %d: got %s, %v", action, ticket, answer, err)
	}
}
