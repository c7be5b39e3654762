package story

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// verbs has all steps. docs/stories.md describes each.
var verbs = map[string]func(*world, *call) error{
	"wait": (*world).wait,

	"write":   (*world).write,
	"replace": (*world).replace,
	"show":    (*world).show,

	"start":    (*world).start,
	"shutdown": (*world).shutdown,
	"restart":  (*world).restart,
	"crash":    (*world).crash,
	"reload":   (*world).reload,
	"output":   (*world).output,

	"session":    (*world).session,
	"update":     (*world).update,
	"disconnect": (*world).disconnect,
	"router":     (*world).router,

	"browse":  (*world).browse,
	"scan":    (*world).scan,
	"gossip":  (*world).gossip,
	"connect": (*world).connect,
	"hold":    (*world).hold,
	"fetch":   (*world).fetchPages,
	"relay":   (*world).relay,
	"play":    (*world).playKind,
	"move":    (*world).move,
	"stop":    (*world).stop,
	"clean":   (*world).clean,

	"sinkhole": (*world).sinkhole,

	"garden": (*world).addGarden,
	"walled": (*world).walled,

	"flowhound": (*world).flowhound,
	"get":       (*world).get,
	"post":      (*world).post,
	"confirm":   (*world).confirm,
	"triage":    (*world).triage,
	"portal":    (*world).portal,
	"claim":     (*world).claim,
	"unclaim":   (*world).unclaim,

	"infected":  (*world).infected,
	"watched":   (*world).watched,
	"cases":     (*world).cases,
	"tickets":   (*world).tickets,
	"ticket":    (*world).ticket,
	"events":    (*world).allEvents,
	"log":       (*world).log,
	"innocents": (*world).innocents,
	"truth":     (*world).truth,
}

func (w *world) do(c *call) error {
	do, isKnown := verbs[c.verb]
	if !isKnown {
		return fmt.Errorf("step %q: want one of %s", c.verb, strings.Join(slices.Sorted(maps.Keys(verbs)), ", "))
	}
	takesInput := c.verb == "write" || c.verb == "post" || c.verb == "portal"
	if c.input != "" && !takesInput {
		return fmt.Errorf("%s takes no input", c.verb)
	}
	return do(w, c)
}

// wait lets whole minutes pass.
func (w *world) wait(c *call) error {
	words, err := c.rest("TIME")
	if err != nil {
		return err
	}
	length, err := parseMinutes(words[0])
	if err != nil {
		return err
	}
	return w.pass(length)
}

func (w *world) pass(length time.Duration) error {
	for range length / time.Minute {
		if err := w.finishMinute(); err != nil {
			return err
		}
	}
	return nil
}

// finishMinute waits for the next whole minute. Then the routers export the one that has ended, and the
// BNG sends what is due.
func (w *world) finishMinute() error {
	now := time.Now().Truncate(time.Minute).Add(time.Minute)
	time.Sleep(time.Until(now))
	if err := w.simulateMinute(now); err != nil {
		return err
	}
	for _, r := range w.traffic.routers {
		if err := r.export(now, w.appliance.sendFlows); err != nil {
			return err
		}
	}
	w.followClaims(now)
	return w.sendAccounting()
}

// simulateMinute makes the flow records and the accounting of the minute that ends at a time. It sends nothing.
func (w *world) simulateMinute(end time.Time) error {
	w.traffic.generate(end, w.rng)
	w.traffic.meter(end)
	if err := w.network.advance(end, w.rng); err != nil {
		return err
	}
	return w.enforceGarden(end)
}

func (w *world) write(c *call) error {
	words, err := c.rest("FILE")
	if err != nil {
		return err
	}
	return w.writeFile(words[0], c.input)
}

func (w *world) replace(c *call) error {
	words, err := c.rest("FILE", "OLD", "NEW")
	if err != nil {
		return err
	}
	text, err := os.ReadFile(words[0])
	if err != nil {
		return err
	}
	if !strings.Contains(string(text), words[1]) {
		return fmt.Errorf("%s does not have %q", words[0], words[1])
	}
	return w.writeFile(words[0], strings.Replace(string(text), words[1], words[2], 1))
}

func (w *world) show(c *call) error {
	words, err := c.rest("FILE")
	if err != nil {
		return err
	}
	text, err := os.ReadFile(words[0])
	w.out.Write(text)
	return err
}

// writeFile writes a file with the date of the story. A name that ends in a slash makes a folder.
func (w *world) writeFile(name, text string) error {
	if !filepath.IsLocal(name) {
		return errors.New("want a path within the story's folder")
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		return err
	}
	if strings.HasSuffix(name, "/") {
		return nil
	}
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		return err
	}
	return os.Chtimes(name, time.Now(), time.Now())
}
