package postrider

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync/atomic"
)

// Middleware wraps every handler of a worker. It can pass on another context, and return another
// error, such as that of Retry. It cannot turn the handler's error into a success, because the work
// was not done. A handler's panic reaches it as a *PanicError.
type Middleware func(next Handler) Handler

// Use adds middleware to all handlers of jobs and messages. The first one is the outermost. Call Use
// before Work or Receive.
func (w *Worker) Use(middleware ...Middleware) {
	for _, each := range middleware {
		if each == nil {
			panic("postrider: Use was given nil")
		}
	}
	w.middleware = append(w.middleware, middleware...)
}

// PanicError is the error of a handler that has panicked.
type PanicError struct {
	Value any
	Stack []byte
}

func (e *PanicError) Error() string { return fmt.Sprintf("panic: %v", e.Value) }

// invoke calls a handler through the middleware, and turns a panic into an error.
func (w *Worker) invoke(ctx context.Context, attempt *Attempt, handler Handler) (err error) {
	attempt.worker = w
	if len(w.middleware) == 0 {
		return w.callReporting(ctx, attempt, handler)
	}
	defer func() {
		if value := recover(); value != nil {
			err = &PanicError{value, debug.Stack()}
			w.report(ctx, attempt, err)
		}
	}()
	var failure atomic.Pointer[error] // Middleware may call the handler on another goroutine.
	var wrapped Handler = func(ctx context.Context, attempt *Attempt) error {
		err := w.callReporting(ctx, attempt, handler)
		failure.Store(&err)
		return err
	}
	for _, wrap := range slices.Backward(w.middleware) {
		wrapped = wrap(wrapped)
	}
	err = wrapped(ctx, attempt)
	if own := failure.Load(); own == nil || *own == nil {
		w.report(ctx, attempt, err)
	} else if err == nil {
		return *own
	}
	return err
}

// callReporting calls OnError for a panic before the stack unwinds, so that an error tracker records
// the line that has panicked.
func (w *Worker) callReporting(ctx context.Context, attempt *Attempt, handler Handler) (err error) {
	hasReturned := false
	defer func() {
		if !hasReturned {
			err = &PanicError{recover(), debug.Stack()}
		}
		w.report(ctx, attempt, err)
	}()
	if err = handler(ctx, attempt); err == nil && attempt.hasSeenStop() {
		err = attempt.context.Err()
	}
	hasReturned = true
	return err
}

func (w *Worker) report(ctx context.Context, attempt *Attempt, err error) {
	if w.OnError == nil || !attempt.IsFailure(err) {
		return
	}
	defer func() {
		if value := recover(); value != nil {
			w.logf("OnError panicked for %s: %v\n\n%s", attempt.describe(), value, debug.Stack())
		}
	}()
	w.OnError(ctx, attempt, err)
}

// Outcome says how an attempt has ended.
type Outcome string

// OutcomeRetry uses an attempt, so it makes a dead letter if the attempt is the last one.
const (
	OutcomeDone      Outcome = "done"
	OutcomeRetry     Outcome = "retry"
	OutcomeFail      Outcome = "fail"
	OutcomeSnooze    Outcome = "snooze"
	OutcomeCancelled Outcome = "cancelled"
)

// OutcomeOf returns what a handler's error asks for, and the code that is stored with it. The code
// quotes no error message, so middleware can use it in a metric or a trace.
func (a *Attempt) OutcomeOf(err error) (kind Outcome, code string) {
	var chosen *outcome
	switch {
	case err == nil:
		return OutcomeDone, ""
	case errors.As(err, &chosen):
		return Outcome(chosen.kind), chosen.code
	case a.hasStopped() && a.hasTimedOut():
		return OutcomeRetry, "timed_out"
	case a.hasStopped():
		return OutcomeCancelled, ""
	case errors.Is(err, ErrContentConflict):
		return OutcomeFail, "content_conflict"
	}
	return OutcomeRetry, "exception"
}

// IsFailure reports whether a handler's error deserves attention, and so goes to Worker.OnError. That
// holds for every error except Snooze, a Retry before the last attempt, and a cancellation.
func (a *Attempt) IsFailure(err error) bool {
	if err == nil {
		return false
	}
	var chosen *outcome
	kind, _ := a.OutcomeOf(err)
	return kind == OutcomeFail || kind == OutcomeRetry && (a.IsLast || !errors.As(err, &chosen))
}

// hasStopped returns true if the attempt's context has ended. Any error may then follow from that.
func (a *Attempt) hasStopped() bool {
	return a.context != nil && a.context.current().Err() != nil
}

// hasSeenStop returns true if the handler may have returned in the middle of its work.
func (a *Attempt) hasSeenStop() bool {
	return a.hasStopped() && a.context.isWatched.Load()
}

func (a *Attempt) hasTimedOut() bool {
	return a.context != nil && errors.Is(a.context.current().Err(), context.DeadlineExceeded)
}
