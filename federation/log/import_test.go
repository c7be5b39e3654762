package log

import (
	"errors"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

// A server on a full disk does not answer, so an import that fails looks at the disk itself.
func TestImportNamesFullDisk(t *testing.T) {
	l := open(t, testConfig(t.TempDir()))
	full := &Log{cfg: testConfig("/proc"), conn: l.conn, stream: l.stream} // which has no free blocks
	err := full.Import(limit(t), Extent{First: 1, Last: 1}, func(yield func(wire.Entry, error) bool) {
		l.Close()
		yield(wire.Entry{Seq: 1, Message: messagesOf("close 1")[0]}, nil)
	})
	if !errors.Is(err, errDiskFull) {
		t.Errorf("got %v, want a full disk", err)
	}
}
