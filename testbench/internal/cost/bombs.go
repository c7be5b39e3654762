package main

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/internal/flow"
)

// bombs are the hostile datagrams of the decoder's TestBombs, which checks all but their instructions.
type bombs struct {
	Exporter   netip.Addr
	ReceivedMS int64
	Sequences  [][][]byte // each for a decoder of its own
}

// drawBombs lets the decoder's tests write their datagrams, so that there is one list of them.
func drawBombs(ctx context.Context) (any, error) {
	dir, err := os.MkdirTemp("", "flowhound-bombs-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "bombs.gob")
	test := exec.CommandContext(ctx, "go", "test", "-vet=off", "-run", "^TestWriteBombs$", "./collector/decode", "-bombs", path)
	if output, err := test.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%v: %w\n%s", test, err, output)
	}
	var b bombs
	err = load(path, &b)
	return b, err
}

// setUpBombs returns one stage, which decodes all datagrams. The tolerance on their sum is far less than
// a decoder spends on one datagram that makes it loop.
func setUpBombs(input, _ string) ([]stage, error) {
	var b bombs
	if err := load(input, &b); err != nil {
		return nil, err
	}
	decoders := make([]*decode.Decoder, len(b.Sequences))
	for i := range decoders {
		decoders[i] = decode.New(decode.Config{})
	}
	records := make([]flow.Record, 0, 2400) // more than a datagram holds
	decodeAll := func() (datagrams int, err error) {
		for i, sequence := range b.Sequences {
			for _, datagram := range sequence {
				records = decoders[i].Decode(records[:0], b.Exporter, datagram, b.ReceivedMS)
				datagrams++
			}
		}
		return datagrams, nil
	}
	return []stage{decodeAll}, nil
}
