package ring

import (
	"io"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// What a collector writes while the ring's log is away arrives once, and the comparison
// notices what does not, or comes again.
func TestOutage(t *testing.T) {
	peer.Slow(t, "waits for a backlog to arrive")
	p, err := startPOP(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer p.stop()
	o, err := p.measure(t.Context(), 40, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	if o.Lost != 0 || o.Doubled != 0 || o.Contacts < 3*flushContacts || o.Megabytes < 40 {
		t.Errorf("got %+v, want all contacts of 40 MB, once", o)
	}

	p.spool.flushes[digest{1}] = 7
	newest, err := p.ring.Last(t.Context(), wire.CommitKey(collectorName))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.ring.Append(t.Context(), newest.Seq, newest.Message); err != nil {
		t.Fatal(err)
	}
	if o, err = p.spool.compare(t.Context(), p.ring); err != nil || o.Lost != 7 || o.Doubled != flushContacts {
		t.Errorf("one flush is missing, another's commit there twice: got %+v, %v", o, err)
	}
}
