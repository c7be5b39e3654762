package wire

// GardenKey is the key of all changes to the walled garden.
const GardenKey = "garden"

// MaxWalled bounds the customers in the walled garden, and each list of a [Garden], which then stays below the
// log's message limit.
const MaxWalled = 1 << 16

// Garden says which customers have entered the walled garden, and which have left it.
type Garden struct {
	Walled   []Name `json:"walled,omitempty"`
	Released []Name `json:"released,omitempty"`
}

// Message implements Control.
func (g Garden) Message() Message { return encode(GardenKey, g) }

// Len returns the number of customers in both lists.
func (g Garden) Len() int { return len(g.Walled) + len(g.Released) }

func (g Garden) valid() bool { return len(g.Walled) <= MaxWalled && len(g.Released) <= MaxWalled }
