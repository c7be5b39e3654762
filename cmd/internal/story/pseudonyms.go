package story

import (
	"net/netip"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
)

var (
	printedPseudonym = regexp.MustCompile(`\bp1\.\d+\.[a-zA-Z0-9]{26}\b`)
	// bracketedName stands for a pseudonym in a story: <alice> or <100.64.0.1>.
	bracketedName = regexp.MustCompile(`<[\w.:@-]+>`)
)

// register tells whose a pseudonym is, as the key holder can.
type register struct {
	keys  *pseudonym.Keys // nil before the first start
	names map[netip.Addr]string
}

func (w *world) register() register {
	file, err := pseudonym.ReadKeyFile(app.KeyFileIn(filepath.Join(w.dir, stateFolder)))
	if err != nil {
		return register{}
	}
	r := register{keys: file.Keys, names: map[netip.Addr]string{}}
	namer := file.Namer()
	for name := range w.network.lines {
		r.names[namer.Subscriber(name).NetIP()] = name
	}
	return r
}

// address returns the zero Addr for a pseudonym that the keys do not reveal.
func (r register) address(printed string) netip.Addr {
	p, generation, err := flow.ParsePseudonym(printed)
	if err != nil || r.keys == nil {
		return netip.Addr{}
	}
	address, _ := r.keys.Reveal(p, generation)
	return address
}

// name returns the subscriber or the address behind a pseudonym, or else the pseudonym.
func (r register) name(printed string) string {
	address := r.address(printed)
	if !address.IsValid() {
		return printed
	}
	if name, isSubscriber := r.names[address]; isSubscriber {
		return name
	}
	return address.String()
}

// readable replaces what a story cannot know: pseudonyms, and the path of its folder.
func (w *world) readable(text string) string {
	text = strings.ReplaceAll(text, w.dir+"/", "")
	if !printedPseudonym.MatchString(text) {
		return text
	}
	r := w.register()
	return printedPseudonym.ReplaceAllStringFunc(text, func(printed string) string { return "<" + r.name(printed) + ">" })
}

// withPseudonyms is the reverse of readable, by the newest key.
func (w *world) withPseudonyms(text string) string {
	return bracketedName.ReplaceAllStringFunc(text, func(bracketed string) string {
		keys := w.register().keys
		if keys == nil {
			return bracketed
		}
		permuter, err := keys.Permuter(keys.Newest())
		if err != nil {
			return bracketed
		}
		name := strings.Trim(bracketed, "<>")
		host := keys.Namer().Subscriber(name)
		if address, err := netip.ParseAddr(name); err == nil {
			host = flow.AddrFrom(address)
		}
		return permuter.Host(host).Pseudonym.Text(keys.Newest())
	})
}
