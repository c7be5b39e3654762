package seeds

import (
	"archive/zip"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/flowhound/flowhound/federation/wire"
)

// corpus is the content of testdata/shapes.
type corpus []*archive

// archive is a txtar file, in which each shape is followed by its readings.
type archive struct {
	*txtar.Archive
	notes
	path   string
	ways   []string // in which its shapes are read
	shapes []*shape
}

type shape struct {
	notes
	archive  *archive
	name     string
	text     []byte
	written  time.Time
	readings map[string]map[string]reading // by way and release
}

// notes are the lines that people write. They begin with #.
type notes []string

// after returns the rest of the note that begins with some words, "" if there is none.
func (n notes) after(words string) string {
	for _, line := range n {
		if rest, ok := strings.CutPrefix(line, "# "+words); ok {
			return rest
		}
	}
	return ""
}

var wrongNote = regexp.MustCompile(`^# wrong (?:as (\w+) )?until (\S+): \S`)

// lastWrong returns the place of the last release that was wrong for a stated reason, -1 if none was.
func (n notes) lastWrong(way string) int {
	last := -1
	for _, line := range n {
		if m := wrongNote.FindStringSubmatch(line); m != nil && (m[1] == "" || m[1] == way) {
			last = max(last, slices.Index(releaseNames(), m[2]))
		}
	}
	return last
}

func readCorpus(t *testing.T) (all corpus) {
	paths, _ := filepath.Glob("testdata/shapes/*.txtar")
	if len(paths) == 0 {
		t.Fatal("no shapes")
	}
	for _, path := range paths {
		content, err := txtar.ParseFile(path)
		if err != nil {
			t.Fatal(err)
		}
		a := &archive{Archive: content, path: path, notes: strings.Split(string(content.Comment), "\n")}
		a.ways = strings.Fields(a.after("read as:"))
		for pair := range slices.Chunk(content.Files, 2) {
			if len(pair) < 2 || pair[1].Name != "read" || len(a.ways) == 0 {
				t.Fatalf(`%s: %s: want "# read as:" at the top, and a file "read" after each shape`, path, pair[0].Name)
			}
			a.shapes = append(a.shapes, a.parseShape(t, pair[0], string(pair[1].Data)))
		}
		all = append(all, a)
	}
	return all
}

func (a *archive) parseShape(t *testing.T, file txtar.File, read string) *shape {
	s := &shape{archive: a, name: file.Name, text: file.Data, written: shapesWritten, readings: map[string]map[string]reading{}}
	for _, way := range a.ways {
		s.readings[way] = map[string]reading{}
	}
	names := releaseNames()
	for line := range strings.Lines(read) {
		if strings.HasPrefix(line, "#") {
			s.notes = append(s.notes, strings.TrimSpace(line))
			continue
		}
		words := strings.Fields(line)
		if len(words) < 3 {
			continue
		}
		ends := strings.Split(words[1], "..")
		first, last := slices.Index(names, ends[0]), slices.Index(names, ends[len(ends)-1])
		byRelease := s.readings[words[0]]
		if first < 0 || last < first || byRelease == nil {
			t.Fatalf("%s: %s: an unknown way or release in %q", a.path, s.name, line)
		}
		for _, name := range names[first : last+1] {
			byRelease[name] = append(byRelease[name], strings.Join(words[2:], " "))
			slices.Sort(byRelease[name])
		}
	}
	if written, err := time.Parse(time.RFC3339, s.after("written at ")); err == nil {
		s.written = written
	}
	return s
}

func (c corpus) write(t *testing.T) {
	for _, a := range c {
		for i, s := range a.shapes {
			lines := slices.Clone(s.notes)
			for _, way := range a.ways {
				lines = append(lines, s.linesOf(way)...)
			}
			a.Files[2*i+1].Data = []byte(strings.Join(lines, "\n") + "\n\n")
		}
		writeFile(t, a.path, string(txtar.Format(a.Archive)))
	}
}

// linesOf returns each line of the readings once for the consecutive releases that have it.
func (s *shape) linesOf(way string) (lines []string) {
	names := releaseNames()
	has := func(i int, line string) bool {
		return i >= 0 && i < len(names) && slices.Contains(s.readings[way][names[i]], line)
	}
	for first, name := range names {
		for _, line := range s.readings[way][name] {
			if has(first-1, line) {
				continue
			}
			span := name
			for last := first + 1; has(last, line); last++ {
				span = name + ".." + names[last]
			}
			lines = append(lines, fmt.Sprintf("%-6s %-16s %s", way, span, line))
		}
	}
	return lines
}

// trials writes each shape into a folder of its own.
func (c corpus) trials(t *testing.T) (all []trial) {
	for _, a := range c {
		for _, s := range a.shapes {
			folder := t.TempDir()
			path := filepath.Join(folder, s.fileName())
			writeFile(t, path, s.packed(t))
			if err := os.Chtimes(path, s.written, s.written); err != nil {
				t.Fatal(err)
			}
			for _, way := range a.ways {
				x := trial{shape: s, way: way, Path: path, Role: wire.Infected, Now: shapesRead}
				switch way {
				case "folder":
					x.Path = folder
				case "c2":
					x.Role = wire.C2
				}
				all = append(all, x)
			}
		}
	}
	return all
}

// fileName returns a name that says nothing of the rows, unless a note gives one.
func (s *shape) fileName() string {
	_, ending, _ := strings.Cut(s.name, ".")
	return cmp.Or(s.after("named "), "file."+ending)
}

// packed returns the text, packed as the name of the shape says.
func (s *shape) packed(t *testing.T) string {
	var packed bytes.Buffer
	var err error
	switch filepath.Ext(s.name) {
	case ".gz":
		w := gzip.NewWriter(&packed)
		_, err = w.Write(s.text)
		err = errors.Join(err, w.Close())
	case ".zip":
		w := zip.NewWriter(&packed)
		member, _ := w.Create(strings.TrimSuffix(s.fileName(), ".zip")) // a buffer does not fail
		_, err = member.Write(s.text)
		err = errors.Join(err, w.Close())
	default:
		return string(s.text)
	}
	if err != nil {
		t.Fatal(err)
	}
	return packed.String()
}
