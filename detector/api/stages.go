package api

// The stages of a customer on the way from infected to verified. Each on the left is the sum of the one
// below it and those to its right:
//
//	infected ─► review, accounting, unsent, discarded
//	notified ─► open, quiet
//	cleaned  ─► unverified, returned
//	verified
//
// Walled and probation count the lines in the garden, whatever their other stage.
const (
	StageInfected   = "infected"
	StageReview     = "review"
	StageAccounting = "accounting"
	StageUnsent     = "unsent"
	StageDiscarded  = "discarded"
	StageNotified   = "notified"
	StageOpen       = "open"
	StageQuiet      = "quiet"
	StageCleaned    = "cleaned"
	StageUnverified = "unverified"
	StageReturned   = "returned"
	StageVerified   = "verified"
	StageWalled     = GardenWalled
	StageProbation  = GardenProbation
)

// Stages lists all stages.
var Stages = []string{
	StageInfected, StageReview, StageAccounting, StageUnsent, StageDiscarded,
	StageNotified, StageOpen, StageQuiet,
	StageCleaned, StageUnverified, StageReturned, StageVerified,
	StageWalled, StageProbation,
}

// StageDays is for how many days a closed ticket keeps its stage.
const StageDays = 30

var stageTable = map[string]struct{ parent, title string }{
	StageInfected:   {"", "Infected in the last 30 days"},
	StageReview:     {StageInfected, "Not notified: waiting for review"},
	StageAccounting: {StageInfected, "Not notified: waiting for accounting"},
	StageUnsent:     {StageInfected, "Notice not delivered yet"},
	StageDiscarded:  {StageInfected, "Notice discarded"},
	StageNotified:   {StageInfected, "Notified"},
	StageOpen:       {StageNotified, "Notified, and still open"},
	StageQuiet:      {StageNotified, "Closed as quiet"},
	StageCleaned:    {StageNotified, "Cleaned"},
	StageUnverified: {StageCleaned, "Cleaned, but not verified yet"},
	StageReturned:   {StageCleaned, "Returned after a cleanup"},
	StageVerified:   {StageCleaned, "Cleanup verified"},
	StageWalled:     {"", "In the walled garden"},
	StageProbation:  {"", "On probation"},
}

// StageTitle returns the heading of a list of a stage's customers, "" for an unknown stage.
func StageTitle(stage string) string { return stageTable[stage].title }

// StageParent returns the stage that includes a stage, "" if none does.
func StageParent(stage string) string { return stageTable[stage].parent }

// IsVerified returns what [Tickets.Describe] sets as Verified.
func (t *Ticket) IsVerified() bool {
	_, allStopped := t.stoppedShare()
	return allStopped
}
