package output

import (
	"context"
	"time"

	"github.com/flowhound/flowhound/internal/again"
)

// Grace is how long [Output.Send] waits for the answer to an event after its context has ended. The
// receiver may have that event already, and would otherwise get it again after each restart or reload.
const Grace = 5 * time.Second

// withGrace sends one event unless ctx has ended. The context of send ends [Grace] later than ctx.
func withGrace(ctx context.Context, send func(context.Context) error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	stop := context.AfterFunc(ctx, func() {
		_ = again.Sleep(longer, Grace)
		cancel()
	})
	defer stop()
	return send(longer)
}
