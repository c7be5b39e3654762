package advice

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/score"
)

const relaying = "relays traffic for strangers"

func TestOnlyANameTellsOfAProxy(t *testing.T) {
	texts := english(t)
	f := func(want bool, p score.Part) {
		t.Helper()
		in := InfectionOf(p)
		if text := texts.Render(in); in.IsProxy != want || strings.Contains(text, relaying) != want {
			t.Errorf("%+v: got proxy %t, want %t, in\n%s", p, in.IsProxy, want, text)
		}
	}
	for _, family := range []string{
		"android.badbox2", "BADBOX 2.0", "android-vo1d2", "popa", "apk.kimwolf", "IPIDEA", "win.socks5_systemz", "socks5systemz",
		"elf.ngioweb", "bunitu", "911-socks5-proxy",
	} {
		f(true, score.Part{FeedFamily: family})
		f(true, score.Part{Family: family})
	}
	for _, family := range []string{"", "lumma", "mirai", "android.hummer", "proxylogon", "popads"} {
		f(false, score.Part{FeedFamily: family})
	}
	const reported = "listed by shadowserver for android-vo1d"
	f(true, score.Part{CampaignSource: reported})
	f(true, score.Part{CampaignSource: reported, Family: "tv-boxes"})
	f(true, score.Part{Family: "acme-proxy"})
	f(true, score.Part{Feeds: []string{"popa-gateways"}})
	f(false, score.Part{CampaignSource: reported, Family: "lumma"})
	f(false, score.Part{CampaignSource: reported, FeedFamily: "lumma"})
	f(false, score.Part{CampaignSource: "listed by badbox for lumma"})
	f(false, score.Part{Feeds: []string{"proxy-log"}})
	f(false, score.Part{Feeds: []string{"badbox"}, Text: "was reported by badbox as the source of an attack (spam, 2026-12-17)"})
}

func TestProxyAdvice(t *testing.T) {
	texts := english(t)
	of := func(kind, family string) Infection { return InfectionOf(score.Part{Kind: kind, FeedFamily: family}) }
	f := func(got string, wanted ...string) {
		t.Helper()
		for _, want := range append(wanted, relaying, "installed an app") {
			if !strings.Contains(got, want) {
				t.Errorf("want %q in\n%s", want, got)
			}
		}
	}
	const tvBox = "not even by a factory reset"
	f(texts.Render(of("listed", "vo1d")), "appears to relay", "has told us", "rents out", "Android TV box", tvBox)
	f(texts.Render(of("c2", "bunitu")), "Windows computer", "browser extensions", "Full scan")
	f(texts.Render(of("c2", "ngioweb")), "probably your router", "power plug")
	f(texts.Render(of("c2", "proxy")), "cannot tell which device", tvBox)
	f(texts.Devices(of("c2", "popa"))[0].Activity, "rents out") // all that an agent reads of what happened

	// A second finding loses nothing.
	f(texts.Render(of("flood", ""), of("listed", "kimwolf")), "appears to be infected", "overload", tvBox)
	f(texts.Render(of("c2", "lumma"), of("listed", "bunitu")), "criminals use to control", "important passwords")
	f(texts.Render(of("c2", "mirai"), of("listed", "proxy")), "marked Reset", "Device 2", tvBox)
}

func TestTranslationWithoutProxyTexts(t *testing.T) {
	texts, err := load(t, german)
	if err != nil {
		t.Fatal(err)
	}
	got := texts.Render(Infection{Kind: "c2", IsProxy: true})
	if want := texts.Render(Infection{Kind: "c2"}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWrongProxyTexts(t *testing.T) {
	for section, want := range map[string]string{
		"{opening: '{time}'}":                     "proxy.opening: unknown placeholder",
		"{explanation: '{time}'}":                 "proxy.explanation: unknown placeholder",
		"{activities: [{kinds: [c2], text: Oh}]}": "proxy.activities[0].text: has {time} 0 times",
		"{steps: {alle: box}}":                    `proxy.steps "box"`,
		"{steps: {any: alle}}":                    `proxy.steps "any"`,
	} {
		if _, err := load(t, german+"proxy: "+section); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", section, err, want)
		}
	}
}
