package subscribers

import "fmt"

// FullError occurs when a table has no room for some updates. The others are stored.
type FullError struct {
	// Refused has the indexes of the updates that are not stored whole, in ascending order.
	Refused []int
}

func (e *FullError) Error() string {
	return fmt.Sprintf("the table of subscribers has reached a limit: %d updates refused", len(e.Refused))
}

// Save takes updates, and returns nil when all of them are on disk. The error is a [*FullError], or
// that of [Store.Sync].
func (s *Store) Save(updates ...Update) error {
	refused := s.applyCounting(s.dates.redate(updates))
	if err := s.Sync(); err != nil {
		return err
	}
	if len(refused) > 0 {
		return &FullError{refused}
	}
	return nil
}

// applyCounting is [Table.Apply] that returns the indexes of the refused updates.
func (t *Table) applyCounting(updates []Update) (refused []int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range updates {
		before := t.Refused()
		t.apply(&updates[i])
		if t.Refused() > before {
			refused = append(refused, i)
		}
	}
	return refused
}
