// Package edit changes single values of a YAML file, and leaves its other bytes as they are. An
// encoder would drop blank lines and move comments, so the parser only tells where to splice the text.
//
// A path has keys and list indexes, separated by dots: collector.exporters.0.uplinks. A value is YAML
// on one line.
package edit

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Document is a YAML file with a mapping at its top, or with only comments. An edit that fails
// leaves it as it was.
type Document struct {
	text    string // each line ends in LF
	hasCRLF bool
}

// Parse returns the document of a text in UTF-8, without a byte order mark.
func Parse(text string) (Document, error) {
	d := Document{text: strings.ReplaceAll(text, "\r\n", "\n"), hasCRLF: strings.Contains(text, "\r\n")}
	if d.text != "" && !strings.HasSuffix(d.text, "\n") {
		d.text += "\n"
	}
	_, err := parse(d.text)
	return d, err
}

// String returns the text, with the line ends that it came with.
func (d Document) String() string {
	if d.hasCRLF {
		return strings.ReplaceAll(d.text, "\n", "\r\n")
	}
	return d.text
}

// Has reports whether a path has a value other than null.
func (d Document) Has(path string) bool {
	p := d.find(path)
	return len(p.missing) == 0 && !isNull(p.node)
}

// Set gives a path a value, and adds the sections that lead to it. The index after a list's last
// item appends to it.
func (d *Document) Set(path, value string) error {
	p := d.find(path)
	added, err := parse(nest(p.missing, value))
	if err != nil {
		return fmt.Errorf("set %s: %w", path, err)
	}
	if len(p.missing) == 0 && isEqual(p.node, added) {
		return nil
	}
	text := source(d.text).set(p, value)
	if len(p.missing) == 0 || isNull(p.node) {
		*p.node = *added
	} else {
		p.node.Content = append(p.node.Content, added.Content...)
	}
	return d.accept(text, p.root, path)
}

// Delete removes a key or an item, if it is there.
func (d *Document) Delete(path string) error {
	p := d.find(path)
	if len(p.missing) > 0 {
		return nil
	}
	text := source(d.text).remove(p)
	p.parent.Content = slices.DeleteFunc(p.parent.Content, func(n *yaml.Node) bool { return n == p.key || n == p.node })
	if len(p.parent.Content) == 0 && !isFlow(p.parent) {
		*p.parent = *null()
	}
	return d.accept(text, p.root, path)
}

// accept takes a spliced text only if it means the same as the edited tree.
func (d *Document) accept(text source, want *yaml.Node, path string) error {
	got, err := parse(string(text))
	if err != nil || !isEqual(got, want) {
		return fmt.Errorf("%s is written in a form that cannot be changed safely; edit it by hand", path)
	}
	d.text = string(text)
	return nil
}

// place is how far a path leads into a fresh tree of the document.
type place struct {
	root    *yaml.Node
	parent  *yaml.Node // nil at the root
	key     *yaml.Node // nil at the root and in a list
	node    *yaml.Node
	missing []string // the rest of the path
}

func (d Document) find(path string) place {
	root := d.tree()
	p := place{root: root, node: root, missing: strings.Split(path, ".")}
	for len(p.missing) > 0 {
		key, next := child(p.node, p.missing[0])
		if next == nil {
			break
		}
		p = place{root: root, parent: p.node, key: key, node: next, missing: p.missing[1:]}
	}
	return p
}

func (d Document) tree() *yaml.Node {
	root, _ := parse(d.text) // Parse or accept has checked it
	return root
}

func child(n *yaml.Node, name string) (key, value *yaml.Node) {
	for i, c := range n.Content {
		isKey := n.Kind == yaml.MappingNode && i%2 == 0
		if isKey && c.Value == name {
			return c, n.Content[i+1]
		}
		if n.Kind == yaml.SequenceNode && strconv.Itoa(i) == name {
			return nil, c
		}
	}
	return nil, nil
}

func parse(text string) (*yaml.Node, error) {
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		return nil, err
	}
	if len(document.Content) == 0 {
		return null(), nil
	}
	return document.Content[0], nil
}

func null() *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"} }

func isNull(n *yaml.Node) bool { return n.Tag == "!!null" }

func isFlow(n *yaml.Node) bool { return n.Style&yaml.FlowStyle != 0 }

func isEqual(a, b *yaml.Node) bool { return slices.Equal(settings("", a), settings("", b)) }
