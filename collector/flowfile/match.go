package flowfile

import (
	"slices"
	"strings"
)

// joined takes out what people put between the words of a name.
var joined = strings.NewReplacer(" ", "", "_", "", "-", "", ".", "")

// word returns a name as it is looked up. In IoT-23 the last column is three, with spaces
// between them.
func word(name string) string {
	name = strings.ToLower(strings.Trim(name, " \"'\r\n#:%"))
	if strings.HasPrefix(name, "tunnel_parents ") {
		return "label"
	}
	return joined.Replace(name)
}

// words are the names of each program, and those that all may use, as word has them. objects
// are the keys of JSON below which there are names.
var words, shared, objects = index()

func index() (words map[*program]map[string]column, shared map[string]column, objects map[string]bool) {
	words, shared, objects = map[*program]map[string]column{}, map[string]column{"": ignored}, map[string]bool{}
	for _, p := range slices.Backward(programs) {
		words[p] = map[string]column{}
		for of, list := range p.names {
			for name := range strings.SplitSeq(list, ",") {
				if words[p][word(name)] = of; of > ignored && of < private {
					shared[word(name)] = of
				}
				if object, _, nested := strings.Cut(name, "."); nested {
					objects[object] = true
				}
			}
		}
	}
	delete(shared, "received") // elsewhere it counts bytes
	return words, shared, objects
}

// meaning is what the names of a file's columns tell.
type meaning struct {
	program *program
	of      []column // by the place of the name; several may tell the same
	has     [numColumns]bool
	known   int // names that the program has
}

// match looks names up in the table.
func match(names []string) meaning {
	m := meaning{program: anyTable, of: make([]column, len(names))}
	for i, name := range names {
		names[i] = word(name)
	}
	for _, p := range programs {
		known := 0
		for _, name := range names {
			if words[p][name] != other {
				known++
			}
		}
		if known > m.known {
			m.program, m.known = p, known
		}
	}
	for i, name := range names {
		m.of[i] = words[m.program][name]
		m.has[m.of[i]] = true
	}
	own := m.has
	for i, name := range names {
		if of := shared[name]; m.of[i] == other && (of == ignored || !own[of]) {
			m.of[i], m.has[of] = of, true
		}
	}
	return m
}

// usable reports whether there are columns for both hosts.
func (m *meaning) usable() bool { return m.has[source] && m.has[destination] }

// missing lists what a flow needs and no column tells.
func (m *meaning) missing() string {
	var all []string
	for _, need := range []struct {
		what string
		has  bool
	}{
		{"source and destination address", m.has[source] || m.has[destination]},
		{"source address", m.has[source] || !m.has[destination]},
		{"destination address", m.has[destination] || !m.has[source]},
		{"source port", m.has[sourcePort]},
		{"destination port", m.has[destinationPort]},
		{"protocol", m.has[protocol]},
		{"time", m.has[begin] || m.has[end] || m.has[logged] || m.has[received] || m.has[eventTime]},
	} {
		if !need.has {
			all = append(all, need.what)
		}
	}
	return strings.Join(all, ", ")
}
