package subscribers

import (
	"fmt"
	"slices"
	"testing"
)

func (d *disk) readTopic(topic Topic) *Table {
	d.t.Helper()
	table, err := ReadTopic(d.path, d.keys.Keys, topic)
	if err != nil {
		d.t.Fatal(err)
	}
	return table
}

func TestReadTopic(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	d.save(store, slices.Concat(online("anna", "0s", "20m", home, delegated), online("Ben", "0s", "20m", elsewhere))...)

	table := d.readTopic(Topic{Prefix: prefix("2001:db8:100:7::1")})
	wantTenures(t, table, "2001:db8:100:7::1", "10m", "anna")
	if table.Size() != 1 {
		t.Errorf("got %d leases, want 1", table.Size())
	}
	if table = d.readTopic(Topic{Name: "BEN"}); table.Name(table.Subscriber("BEN")) != "Ben" {
		t.Error("Ben is not known")
	}

	// Only the records of later sessions say that a login is shared.
	for n := range 2 * maxLines {
		address := fmt.Sprint("198.51.100.", n+1)
		d.save(store, accounting(Start, "default", address, "0s", address), accounting(Interim, "default", address, "10m", address))
	}
	wantTenures(t, d.readTopic(Topic{Prefix: prefix("198.51.100.1")}), "198.51.100.1", "5m", nobody)
}
