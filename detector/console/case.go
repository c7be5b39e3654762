package console

import (
	"errors"
	"net/http"
	"strconv"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/console/internal/caseview"
	"github.com/flowhound/flowhound/internal/route"
)

// serveCase answers the scripts of a case's page and of the verdict's dialog. Its path must not be below
// /console/, which a support login reaches.
func serveCase(routes http.Handler) http.Handler {
	return api.Handle(api.Read, func(r *http.Request) (any, error) {
		answer, err := readCase(source{routes, r})
		if refusal, ok := errors.AsType[*route.Error](err); ok {
			return nil, api.WithStatus(refusal.Status, err)
		}
		return answer, err
	})
}

func readCase(s source) (any, error) {
	query := s.by.URL.Query()
	number, err := strconv.ParseUint(query.Get("number"), 10, 32)
	if err != nil {
		return nil, api.WithStatus(http.StatusBadRequest, errors.New("case: want a number"))
	}
	asked := caseview.Selection{Case: uint32(number), View: query.Get("view"), EachServer: query.Has("each")}
	asked.Offset, _ = strconv.Atoi(query.Get("offset")) // anything else is the first page
	asked.ServerOffset, _ = strconv.Atoi(query.Get("servers"))
	switch query.Get("part") {
	case "choice":
		return caseview.ReadChoice(s.get, asked)
	case "export":
		return caseview.ReadExport(s.get, asked)
	}
	return caseview.Read(s.get, asked)
}
