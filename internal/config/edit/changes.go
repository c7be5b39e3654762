package edit

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Setting is a key with a scalar, or with one item of its list.
type Setting struct {
	Path  string
	Value string // for people: on one line, without quotes
}

// Compare returns the settings that only one of two documents has, in the order of its file.
func Compare(before, after Document) (removed, added []Setting) {
	old, current := settings("", before.tree()), settings("", after.tree())
	return without(old, current), without(current, old)
}

func without(all, others []Setting) []Setting {
	return slices.DeleteFunc(slices.Clone(all), func(s Setting) bool { return slices.Contains(others, s) })
}

func settings(path string, n *yaml.Node) (all []Setting) {
	switch {
	case isNull(n):
	case len(n.Content) == 0:
		all = append(all, Setting{path, show(n)})
	case n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			all = append(all, Setting{path + "[]", show(item)})
		}
	default:
		for pair := range slices.Chunk(n.Content, 2) {
			inner := strings.TrimPrefix(path+"."+pair[0].Value, ".")
			all = append(all, settings(inner, pair[len(pair)-1])...)
		}
	}
	return all
}

func show(n *yaml.Node) string {
	var parts []string
	switch n.Kind {
	case yaml.SequenceNode:
		for _, item := range n.Content {
			parts = append(parts, show(item))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case yaml.MappingNode:
		for pair := range slices.Chunk(n.Content, 2) {
			parts = append(parts, pair[0].Value+": "+show(pair[len(pair)-1]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return n.Value
}
