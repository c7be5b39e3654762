package inbox

import "testing"

func TestFileWithAnUnknownTypeClosesNoTicket(t *testing.T) {
	w := watch(t)
	w.write("a.csv", "timestamp,type,ip\n2026-03-02 10:00:00,bot,192.0.2.1\n2026-03-02 10:00:00,implant,192.0.2.2\n")
	w.after(settle, "1 unread:a.csv")
	if issues := w.reported().Feeds[0].Issues; len(issues) > 0 {
		t.Errorf("got the issues %v, want none", issues)
	}
}
