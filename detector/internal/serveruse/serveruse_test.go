package serveruse

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/group"
)

// links returns so many alike.
func links(n int, facts Fact) Traces { return slices.Repeat(Traces{{Facts: facts, Pause: 300}}, n) }

// uneven gives each link a pace of its own.
func uneven(all Traces) Traces {
	for i := range all {
		all[i].Pause = uint16(30 * (i + 1))
		all[i].Flows = uint16(i + 1)
	}
	return all
}

func TestUse(t *testing.T) {
	f := func(name string, want group.Use, parts ...Traces) {
		t.Helper()
		if got := slices.Concat(parts...).Use(); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
	const upload = mayUpload | sentData | uploaded
	const poll = public | lasting | polled
	const sample = public | sampled

	f("no link", group.UseUnknown)
	f("held connections, some of them new", group.UseStays, links(3, lasting|held), links(5, brief))
	f("a victim", group.UseOnce, links(20, brief), links(2, lasting))
	f("a site that only its readers return to", group.UseOnce, links(5, ByKnownBot|brief), links(10, lasting))
	f("a gateway with idle bots", group.UseUploads, links(4, ByRelay|public|upload), links(6, public|lasting))
	f("a gateway in samples", group.UseUploads, links(5, ByRelay|sample|sentData|lasting), links(3, sample))
	f("long requests in samples", group.UseUnknown, links(3, ByRelay|sample|sentData))
	f("a gateway for API calls", group.UseStays, links(9, ByRelay|poll|tunnel|held))
	f("the API", group.UseUnknown, links(6, ByRelay|poll|tunnel|held), links(3, ByRelay|poll))
	f("a site that takes posts", group.UseUnknown, links(10, ByRelay|poll|upload), links(4, public|gotData))
	f("large downloads, outbound", group.UseUnknown, links(20, sample|lasting|held|onlyAcks))
	f("a peer", group.UseDownloads, links(5, upload), links(5, gotData))

	f("polls", group.UseReturns, uneven(links(20, poll)))
	f("polls in samples, with certificates", group.UseReturns, links(4, sample|lasting), links(8, sample|gotData), links(18, sample))
	f("samples that show no return", group.UseUnknown, links(30, sample), links(1, sample|lasting))
	f("polls with large replies", group.UseReturns, links(20, poll|gotData))
	f("a web site", group.UseDownloads, uneven(links(20, poll|gotData)))
	f("pages without a pause", group.UseDownloads, links(20, poll|held|gotData))
	f("a stream", group.UseDownloads, links(20, lasting|held|gotData))

	f("proxies download", group.UseDownloads, links(20, ByRelay|poll|heard|gotData))
	f("proxies return, outbound", group.UseUnknown, links(20, ByRelay|poll))
	f("proxies among many shoppers", group.UseUnknown, links(4, ByRelay|ByKnownBot|poll), links(40, poll))
	f("proxies fetch small pages", group.UseUnknown, uneven(links(20, ByRelay|poll|heard)))
	f("proxies fetch a large page now and then", group.UseUnknown, links(16, ByRelay|poll|heard), links(4, ByRelay|poll|heard|gotData))
	f("proxies in few samples", group.UseUnknown, links(5, ByRelay|sample|heard|lasting))
	f("proxies call an API in samples", group.UseUnknown, uneven(links(20, ByRelay|sample|heard|lasting)))
	f("proxies poll", group.UseReturns, links(20, ByRelay|poll|heard))
	f("proxies poll in samples", group.UseReturns, links(20, ByRelay|sample|heard|lasting))
	f("proxies poll a rare port, outbound", group.UseReturns, links(20, ByRelay|lasting))
}
