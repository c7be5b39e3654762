package backup

import (
	"os"
	"path/filepath"
	"testing"
)

// systemd.exec(5): the directory belongs to nobody, and to the dynamic user in the service's mounts.
func TestMappedOwner(t *testing.T) {
	const service, stranger = 64984, 1000
	host := directory{device: 1, inode: 2, owner: nobody}
	f := func(name string, user uint32, view directory, want bool) {
		t.Helper()
		if got := host.isMappedTo(user, view); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
	f("the service", service, directory{device: 1, inode: 2, owner: service}, true)
	f("a stranger in the host's mounts", stranger, host, false)
	f("nobody in the host's mounts", nobody, host, false)
	f("a stranger in the service's mounts", stranger, directory{device: 1, inode: 2, owner: service}, false)
	f("a stranger's own directory at that path", stranger, directory{device: 1, inode: 3, owner: stranger}, false)
	f("a stranger's own file system at that path", stranger, directory{device: 9, inode: 2, owner: stranger}, false)
}

// A process of nobody is the appliance only if it can reach the directory.
func TestOwnerNobody(t *testing.T) {
	parent := t.TempDir()
	state := directory{path: filepath.Join(parent, "flowhound"), owner: nobody}
	must(t, os.Chmod(parent, 0o755))
	if !state.isRunBy(nobody) {
		t.Error("nobody is refused in a directory that it can reach")
	}
	if os.Geteuid() != 0 {
		return // only root can make a directory like /var/lib/private
	}
	must(t, os.Chmod(parent, 0o700))
	if state.isRunBy(nobody) || !state.isRunBy(0) {
		t.Error("below a directory of root: want root, and not nobody")
	}
}

// systemd's state directory is a link. An absolute one would lead out of the peer's mounts.
func TestViewOfAProcess(t *testing.T) {
	dir := t.TempDir()
	link := filepath.Join(t.TempDir(), "flowhound")
	must(t, os.Symlink(dir, link))
	want, err := statDirectory(dir)
	must(t, err)
	linked, err := statDirectory(link)
	must(t, err)
	view, err := statBelow("/proc/self/root", linked.path)
	must(t, err)
	if view != want {
		t.Errorf("got %+v, want %+v", view, want)
	}
}
