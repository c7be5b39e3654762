package console

import (
	"html/template"
	"regexp"
)

// This package knows no name. These functions write marks with a short pseudonym, and web/names.js fills
// them in from the key holder's route.

// pseudonyms matches a whole pseudonym. Its group is the short form, as in web/words.js.
var pseudonyms = regexp.MustCompile(`(p1\.\d+\.[a-z2-7]{6})[a-z2-7]{20}`)

// who marks a link to a host's page, with its name and address.
func who(pseudonym string) template.HTML {
	return markEach(pseudonym, `<span class="who" data-reveal="$0" data-as="who"><a href="host?pseudonym=$0" id="$0"><span class="code">$1</span></a></span>`)
}

// ownerOf marks the owner and the autonomous system of a server.
func ownerOf(pseudonym string) template.HTML {
	return markEach(pseudonym, `<span data-reveal="$0" data-as="owner"></span>`)
}

// named marks each host in a text, for its name or else its address.
func named(text string) template.HTML {
	return markEach(text, `<span data-reveal="$0" data-as="name"><span class="code">$1</span></span>`)
}

// markEach escapes a text, and replaces its pseudonyms, which have no character that HTML reads.
func markEach(text, markup string) template.HTML {
	return template.HTML(pseudonyms.ReplaceAllString(template.HTMLEscapeString(text), markup))
}
