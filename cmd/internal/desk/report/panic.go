package report

import (
	"context"
	"errors"
	"log/slog"
	"runtime/debug"
	"strings"

	"github.com/flowhound/flowhound/internal/crash"
)

var errPanic = errors.New("the sender has crashed; please report this bug with the stack from the program log")

// spawn starts a goroutine of the service. Inside the appliance, its panic must not end the collection
// of flows. The next service shares no memory with this one, and reads the store again.
func (s *Service) spawn(name string, f func(context.Context) error) {
	if !s.isInAppliance {
		s.group.Go(name, f)
		return
	}
	s.group.Go(name, func(ctx context.Context) error {
		return catchPanic(s.deps.Logger, func() error { return f(ctx) })
	})
}

// catchPanic calls f, and logs where it panics. It drops the panic's value and the arguments on the
// stack, which may be a subscriber's address.
func catchPanic(logger *slog.Logger, f func() error) (err error) {
	defer func() {
		if recover() == nil {
			return
		}
		trace := "panic: \n" + string(debug.Stack()) // the filter begins at that word
		var stack strings.Builder
		_ = crash.Filter(&stack, strings.NewReader(trace)) // both are in memory
		logger.Error("sender of notices crashed", "stack", stack.String())
		err = errPanic
	}()
	return f()
}
