package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRepeats(t *testing.T) {
	f := func(want string, packages ...string) {
		t.Helper()
		var input strings.Builder
		for _, source := range packages {
			folder := t.TempDir()
			if err := os.WriteFile(filepath.Join(folder, "a_test.go"), []byte("package a;"+source), 0o600); err != nil {
				t.Fatal(err)
			}
			fmt.Fprintln(&input, folder, "long")
		}
		got, err := repeats(strings.NewReader(input.String()))
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%q: got %q, %v, want %q", packages, got, err, want)
		}
	}
	f("TestB", "func TestA() { long() }; func TestB() { b() }; func b() { b() }")
	f("", "func TestA() { a() }; func a() { x.b() }; func (T) b() { long() }")
	f("", "func TestA() { a() }; var a = func() { long() }")
	f("", "func TestA() { run(U{}) }; type U struct{ T }; func (*T) Read() { long() }")
	f("", "func TestA() {}; func TestMain() { long() }")
	f("", "func TestA() {}; func init() { long() }")
	f("TestB", "func TestA() { long() }", "func TestA() {}; func TestB() {}")
}
