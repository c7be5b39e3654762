package main

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/internal/peer"
)

// A CoA with only a User-Name applies to all sessions of that login (RFC 5176 §3).
func TestGardenWallsOneLineOfALogin(t *testing.T) {
	t.Parallel()
	const name, respelled = "Bob' --", "bOB' --"
	g := startGarden(t)
	home, shop := g.bngs[0], g.bngs[1]
	g.account(acctStart, "shop", name, "shop1")
	shop.hold(name, "shop1", false)

	// The infected line is offline when the event comes.
	g.account(acctStart, "home", name, "home1")
	g.account(acctStop, "home", name, "home1")
	g.deliver(notice.Walled, "first", name, "home1")
	g.wantLoginAt("shop", name, "internet")
	g.wantLoginAt("home", respelled, "garden")
	g.account(acctStart, "home", respelled, "home2")
	home.hold(respelled, "home2", false)
	g.deliver(notice.Freed, "first", name, "home1")
	g.deliver(notice.Walled, "first", name, "home1") // a repetition
	home.want("internet home2")
	g.wantLoginAt("home", name, "internet")

	// A report names the line by its earlier session.
	g.round++
	g.deliver(notice.Walled, "first", name, "home1")
	g.deliver(notice.Freed, "unknown", name, "home2")
	home.want("internet home2", "garden home2")
	shop.want()

	// The bot shows up on the other line too. One release frees both, although a Start is lost.
	g.round++
	g.deliver(notice.Walled, "first", name, "shop1")
	g.wantLoginAt("shop", name, "garden")
	shop.hold(name, "shop2", false)
	g.deliver(notice.Freed, "first", name, "shop1")
	home.want("internet home2", "garden home2", "internet home2")
	shop.want("garden shop1", "internet shop2")
}

// The database and the login rule of release 0.7.0, which had no rule for accounting.
const (
	gardenDatabase070 = `CREATE TABLE incidents (id TEXT PRIMARY KEY, subscriber TEXT, open INTEGER, since REAL);
CREATE INDEX by_login ON incidents (subscriber COLLATE NOCASE);
INSERT INTO incidents VALUES ('old', 'Bob', 1, 0);`
	gardenRule070 = `if ("%{garden:SELECT count(*) > 0 FROM incidents WHERE open AND subscriber = CAST(x'%{hex:&User-Name}' AS TEXT) COLLATE NOCASE}" == "1") {
	update reply {
		&Filter-Id := "garden"
	}
}
`
)

func TestGardenKeepsAnEarlierSetup(t *testing.T) {
	t.Parallel()
	g := newGarden(t)
	const runSQL = "import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])"
	create := exec.Command(peer.Need(t, "python3"), "-c", runSQL, filepath.Join(g.dir, "garden.db"), gardenDatabase070)
	if said, err := create.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, said)
	}
	writeText(t, filepath.Join(g.dir, "post-auth"), gardenRule070)
	g.startLogin()
	g.wantLogin("bob", "garden")
	g.startReceiver()

	home, shop := g.bngs[0], g.bngs[1]
	home.hold("bob", "home2", false)
	g.deliver(notice.Freed, "old", "Bob", "home1")
	home.want("internet home2")
	g.wantLogin("bob", "internet")

	shop.hold("bob", "shop1", false)
	g.deliver(notice.Walled, "new", "bob", "home2")
	home.want("internet home2", "garden home2")
	shop.want()
	g.wantLogin("bob", "garden")
}
