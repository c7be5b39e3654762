package report

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/textfile"
)

const (
	// pageSize is the most hosts that any release of the API lists at once. One answer is
	// of one epoch, however long it takes to read.
	pageSize = 1_000_000
	// maxPageBytes leaves each host of a full page eight times its usual size.
	maxPageBytes = 4 << 30
)

var errListChanged = errors.New("the infected list changed while it was read")

// readList returns all pages of one epoch's list, with the findings that have ended.
func readList(ctx context.Context, a Appliance) (api.Infected, error) {
	list, err := readPage(ctx, a, 0)
	if err != nil {
		return list, err
	}
	for len(list.Hosts) < list.Total {
		page, err := readPage(ctx, a, len(list.Hosts))
		if err != nil {
			return list, err
		}
		if page.Epoch.Seq != list.Epoch.Seq || page.Total != list.Total || len(page.Hosts) == 0 {
			return list, errListChanged
		}
		list.Hosts = append(list.Hosts, page.Hosts...)
	}
	return list, nil
}

func readPage(ctx context.Context, a Appliance, offset int) (page api.Infected, err error) {
	err = getLong(ctx, a, fmt.Sprintf("/api/v1/infected?top=%d&offset=%d&ended=%t", pageSize, offset, offset == 0), &page)
	return page, err
}

// getLong is [Appliance.Get] for an answer that grows with the network.
func getLong(ctx context.Context, a Appliance, path string, v any) error {
	answer, err := a.Open(ctx, http.MethodGet, path, nil)
	if err != nil {
		return err
	}
	defer answer.Close()
	if err := json.NewDecoder(textfile.Limit(answer, maxPageBytes)).Decode(v); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	return nil
}
