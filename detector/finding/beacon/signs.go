package beacon

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
)

var starSigns = []finding.Indicator{
	finding.KnownBots, finding.ClientsScan, finding.ClientsSpam, unanswered,
	{
		ID: "rare-server", Topic: finding.AboutCompany, Points: 1, Hint: true, Always: "the server is rarely used otherwise",
		Holds: hasRareServer,
		Text: func(f *finding.Facts) string {
			return finding.English.Sprintf("the server is rarely used otherwise: %s", finding.Plural(f.Strangers, "other peer"))
		},
	},
	finding.MostShareFiles, finding.SomeShareFiles, finding.SharingPorts, finding.Chance,
	{
		ID: "brute-force-target", Topic: finding.AboutService, Points: -2, Looks: finding.Guessing, Always: "the clients connect to a login service",
		Holds: guesses,
		Text: func(f *finding.Facts) string {
			return "the clients connect to a login service (" + f.Service.String() + "), which suggests a brute-force attack on the server"
		},
	},
}

var fanSigns = []finding.Indicator{
	finding.KnownBots,
	{
		ID: "client-scans", Topic: finding.AboutAbuse, Points: 1, Always: "the client also scans",
		Holds: func(f *finding.Facts) bool { return f.Scanners > 0 },
		Text:  func(*finding.Facts) string { return "the client also scans: 100 or more targets, no reply" },
	},
	finding.ClientsSpam, unanswered,
	{
		ID: "server-list", Topic: finding.AboutPace, Points: 1, Always: "one small request goes to several rare servers, round after round",
		Holds: func(f *finding.Facts) bool { return f.List == group.PortList || f.List == group.SteadyList },
		Text: func(f *finding.Facts) string {
			if f.List == group.PortList {
				return "one small request goes to rare servers on different ports, some uncommon"
			}
			return "one small request goes to rare servers for hours, at an interval that is no usual schedule"
		},
	},
	{
		ID: "peer-list", Topic: finding.AboutPace, Points: 1, Always: "the client asks the same UDP peers in each round, each on a port of its own",
		Holds: func(f *finding.Facts) bool { return f.List == group.PeerList },
	},
	{
		ID: "same-interval", Topic: finding.AboutPace, Points: 1, Hint: true, Always: "one host beacons to servers of common services at the same interval",
		Holds: func(f *finding.Facts) bool { return f.Most(f.Ordinary) },
		Text: func(f *finding.Facts) string {
			return finding.English.Sprintf("one host beacons to %d servers of common services at the same interval", f.Hosts-1)
		},
	},
	finding.MostShareFiles,
	{
		ID: "client-shares-files", Topic: finding.AboutContent, Points: -1, Always: "the client transfers large files",
		Holds: func(f *finding.Facts) bool { return f.Movers > 0 && !f.Most(f.Ordinary) && !f.List.IsSmall() },
		Text: func(*finding.Facts) string {
			return "the client transferred 1 MB or more on a high port, which suggests file sharing"
		},
	},
	finding.SomeShareFiles, finding.SharingPorts, finding.Chance,
}

var unanswered = finding.Indicator{
	ID: "unanswered", Topic: finding.AboutAbuse, Points: 1, Hint: true, Always: "most connections get no reply",
	Holds: func(f *finding.Facts) bool { return f.Most(f.Dead) },
	Text: func(f *finding.Facts) string {
		return finding.Part(f.Dead, f.Pairs) + " of the links get no reply"
	},
}

// hasRareServer reports whether few hosts outside a star use its server.
func hasRareServer(f *finding.Facts) bool { return !guesses(f) && 2*f.Strangers <= f.Hosts }

// watchesStar implements [finding.Kind.Watches]. Where sampling hides the interval, the most frequent visitors
// of a popular site look like a star, so that it takes a second reason.
func watchesStar(f *finding.Facts) bool {
	isAccused := finding.KnownBots.Holds(f) || finding.ClientsScan.Holds(f) || finding.ClientsSpam.Holds(f)
	return isRegular(f.Jitter) || hasRareServer(f) || isAccused
}

// guesses reports whether hosts call one server to log in.
func guesses(f *finding.Facts) bool { return f.Most(f.Logins) }
