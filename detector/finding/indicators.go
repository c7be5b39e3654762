package finding

import "math"

// Indicators that several kinds use.
var (
	KnownBots = Indicator{
		ID: "known-bots", Topic: AboutKnown, Weigh: (*Facts).botPoints, Always: "the group includes feed matches or known bots",
		Holds: func(f *Facts) bool { return f.Accusing() > 0 },
		Text: func(f *Facts) string {
			return English.Sprintf("feed matches in the group: %d of %d", f.Accusing(), f.Hosts)
		},
	}
	ClientsScan = Indicator{
		ID: "clients-scan", Topic: AboutAbuse, Points: 1, Always: "most clients also scan",
		Holds: func(f *Facts) bool { return 2*f.Scanners >= f.Callers && f.Scanners > 0 },
		Text: func(f *Facts) string {
			return English.Sprintf("%d of %d clients also scan: 100 or more targets, no reply", f.Scanners, f.Callers)
		},
	}
	ClientsSpam = Indicator{
		ID: "clients-spam", Topic: AboutAbuse, Points: 1, Always: "most clients also send spam",
		Holds: func(f *Facts) bool { return 2*f.Mailers >= f.Callers && f.Mailers > 0 },
		Text: func(f *Facts) string {
			return English.Sprintf("%d of %d clients also send spam", f.Mailers, f.Callers)
		},
	}
	MostShareFiles = Indicator{
		ID: "most-share-files", Topic: AboutContent, Points: -2, Always: "most hosts transfer large files",
		Holds: (*Facts).Shares,
		Text: func(f *Facts) string {
			return English.Sprintf("looks like file sharing: %s of the hosts transferred 1 MB or more on a high port, against %s of all other hosts", Percent(f.Bulk), Percent(f.Others))
		},
	}
	SomeShareFiles = Indicator{
		ID: "some-share-files", Topic: AboutContent, Points: -1, Always: "some hosts transfer large files",
		Holds: func(f *Facts) bool { return f.bulky() && !f.Shares() },
		Text: func(f *Facts) string {
			return English.Sprintf("some hosts share files: %s transferred 1 MB or more on a high port, against %s of all other hosts", Percent(f.Bulk), Percent(f.Others))
		},
	}
	SharingPorts = Indicator{
		ID: "file-sharing-ports", Topic: AboutContent, Points: -1, Always: "many links use file-sharing ports",
		Holds: func(f *Facts) bool { return !f.bulky() && sharingOneIn*f.Sharing >= f.Pairs && f.Sharing > 0 },
		Text: func(f *Facts) string {
			return Part(f.Sharing, f.Pairs) + " of the links use file-sharing ports"
		},
	}
	Chance = Indicator{
		ID: "may-be-chance", Topic: AboutCompany, Always: "the group may be a coincidence",
		Holds: (*Facts).accident,
		Text: func(f *Facts) string {
			return English.Sprintf("may be a coincidence: up to 1 in %.0f networks has such a group by chance", math.Exp(f.Gain))
		},
	}
)

// leastSure is the gain from which no accident is left: the 105,120 epochs of a year have one group
// like it by chance, or fewer.
const leastSure = 11.56

// accident reports whether chance may have made the group, and no known bot speaks against that.
func (f *Facts) accident() bool { return f.Gain > 0 && f.Gain < leastSure && f.Accusing() == 0 }

// Accusing returns the number of known bots that speak against the whole group.
func (f *Facts) Accusing() int { return max(0, f.Seeds-f.LoneSeeds) }

// The points of known bots, and of those that are one in infectedOneIn of the hosts or more.
const someBotsPoints, manyBotsPoints, infectedOneIn = 3, 5, 50

// sharingOneIn is the share of the links from which file-sharing ports count: one in so many.
const sharingOneIn = 3

// botPoints returns what known bots count that chance does not explain. One is enough alone. In a large swarm of file
// sharers somebody is always infected, so that one outweighs everything else only where
// there are few hosts.
func (f *Facts) botPoints() int {
	if Infected(f.Accusing(), f.Hosts) {
		return manyBotsPoints
	}
	return someBotsPoints
}

// Infected reports whether the known bots among some hosts say what all of them are: one of 50 does.
func Infected(bots, hosts int) bool { return infectedOneIn*bots >= hosts }

// Bulky reports whether the hosts of a group have moved much data on high ports at least twice as
// often as all other hosts, and a tenth of them more. It is a hint: a botnet may share
// files too.
func Bulky(inside, others float64) bool { return inside >= max(2*others, others+0.1) }

func (f *Facts) bulky() bool { return Bulky(f.Bulk, f.Others) }

// Shares reports whether most hosts share files. If only some do, a botnet may have
// grown together with them.
func (f *Facts) Shares() bool { return f.bulky() && f.Bulk >= 0.5 }

// sharesFiles says whether the hosts share files. That they moved no large file means "no"
// only if the flows show such transfers of other hosts.
func (f *Facts) sharesFiles(looks Looks) string {
	switch {
	case f.FileSharing || looks == Sharing:
		return "yes"
	case f.Pairs == 0 || f.Others == 0:
		return "unknown"
	}
	return "no"
}
