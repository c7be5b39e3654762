package backup

import (
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"strconv"
	"syscall"
)

// nobody is the user to whom systemd gives the directories that it ID-maps.
const nobody = 65534

// directory is a state directory as one process sees it.
type directory struct {
	path          string // absolute, without links
	device, inode uint64
	owner         uint32
}

func statDirectory(dir string) (directory, error) {
	path, err := filepath.Abs(dir)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil {
		return directory{}, fmt.Errorf("state directory %s: %w", dir, err)
	}
	return statBelow("/", path)
}

// statBelow returns the directory at path for a process whose root directory is root.
func statBelow(root, path string) (directory, error) {
	var st syscall.Stat_t
	if err := syscall.Stat(filepath.Join(root, path), &st); err != nil {
		return directory{}, fmt.Errorf("state directory %s: %w", path, err)
	}
	return directory{path: path, device: st.Dev, inode: st.Ino, owner: st.Uid}, nil
}

// socket returns the address of the directory's appliance. The socket is an abstract one, unix(7):
// a crash leaves nothing behind, and the directory has nothing that copying trips over. It has no
// permissions either, so both ends check the other's user.
func (d directory) socket() string {
	return fmt.Sprintf("@flowhound/backup/%d/%d", d.device, d.inode)
}

// checkClient refuses a connection unless its other end is a process of root or of the owner.
func (d directory) checkClient(conn net.Conn) error {
	peer, err := credentials(conn)
	if err != nil {
		return err
	}
	if !admits(peer.Uid, d.owner) {
		return errStranger(peer.Uid)
	}
	return nil
}

// checkAppliance is checkClient for the other direction: any user can listen on the socket.
//
// Since version 257, systemd gives the directory of a dynamic user to nobody, and maps it to that
// user in the service's own mounts (systemd.exec(5)). So the owner that the peer sees counts too.
// Only root can make such a mapping.
func (d directory) checkAppliance(conn net.Conn) error {
	peer, err := credentials(conn)
	if err != nil {
		return err
	}
	if d.isRunBy(peer.Uid) {
		return nil
	}
	peerRoot := filepath.Join("/proc", strconv.Itoa(int(peer.Pid)), "root")
	view, err := statBelow(peerRoot, d.path)
	if err != nil || !d.isMappedTo(peer.Uid, view) {
		return errStranger(peer.Uid)
	}
	return nil
}

// isRunBy reports whether user may run the appliance without an ID mapping.
func (d directory) isRunBy(user uint32) bool {
	// Other daemons run as nobody, and systemd keeps them out of the directories that it maps.
	isPlaceholder := user == nobody && isForRootOnly(filepath.Dir(d.path))
	return admits(user, d.owner) && !isPlaceholder
}

// isMappedTo reports whether view is the same directory, with user in place of its owner.
func (d directory) isMappedTo(user uint32, view directory) bool {
	isSame := view.device == d.device && view.inode == d.inode
	return isSame && view.owner != d.owner && view.owner == user
}

// isForRootOnly reports whether no user but root can enter dir.
func isForRootOnly(dir string) bool {
	var st syscall.Stat_t
	if err := syscall.Stat(dir, &st); err != nil {
		return false
	}
	return st.Uid == 0 && st.Mode&(syscall.S_IXGRP|syscall.S_IXOTH) == 0
}

func admits(user, owner uint32) bool { return user == 0 || user == owner }

func errStranger(user uint32) error {
	return fmt.Errorf("user %d is neither root nor the owner of the state directory", user)
}

// credentials returns the process at the other end of a Unix socket.
func credentials(conn net.Conn) (*syscall.Ucred, error) {
	raw, err := conn.(*net.UnixConn).SyscallConn()
	if err != nil {
		return nil, err
	}
	var peer *syscall.Ucred
	var failed error
	err = raw.Control(func(fd uintptr) {
		peer, failed = syscall.GetsockoptUcred(int(fd), syscall.SOL_SOCKET, syscall.SO_PEERCRED)
	})
	return peer, errors.Join(err, failed)
}
