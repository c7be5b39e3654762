package main

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

// Hosts of a Zeek log that call one server every 20 minutes are a star, those that call
// at random are nothing.
func TestDetectStar(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var log strings.Builder
	log.WriteString("#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tduration\torig_ip_bytes\tresp_ip_bytes\n")
	call := func(from, to string, port int, pause func() float64) {
		for at := pause() * rng.Float64(); at < 86400; at += pause() {
			fmt.Fprintf(&log, "%.6f\t%s\t%d\t%s\t%d\ttcp\t0.2\t400\t900\n", 1765800000+at, from, 40000+rng.IntN(9999), to, port)
		}
	}
	for i := range 600 {
		call(fmt.Sprintf("10.0.0.%d", 1+i/4), fmt.Sprintf("192.0.2.%d", 1+rng.IntN(30)), 443, func() float64 { return 2500 * rng.ExpFloat64() })
	}
	for i := range 9 {
		call(fmt.Sprintf("10.0.9.%d", 1+i), "203.0.113.7", 50001, func() float64 { return 1200 * math.Abs(1+.03*rng.NormFloat64()) })
	}
	path := filepath.Join(t.TempDir(), "conn.log")
	if err := os.WriteFile(path, []byte(log.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	var out, said strings.Builder
	if code := cli.Run(t.Context(), newRoot(), []string{"detect", path, "--output", "json"}, nil, &out, &said); code != 0 {
		t.Fatal(said.String())
	}
	var found struct {
		Groups []struct {
			Kind          string
			Members       []string
			Role, Level   string
			PeriodSeconds float64 `json:"period_seconds"`
			Jitter        float64
		}
	}
	if err := json.Unmarshal([]byte(out.String()), &found); err != nil {
		t.Fatal(err)
	}
	if len(found.Groups) != 1 || found.Groups[0].Kind != "star" || len(found.Groups[0].Members) != 10 ||
		found.Groups[0].Members[0] != "203.0.113.7" || found.Groups[0].Role != "server" || found.Groups[0].Level != "unclear" ||
		math.Abs(found.Groups[0].PeriodSeconds-1200) > 60 || found.Groups[0].Jitter > .05 {
		t.Errorf("got %+v, want a star of 9 hosts and their server, every 1200 s ± .03", found.Groups)
	}
}
