package postrider

import (
	"bytes"
	"context"
	"runtime"
	"runtime/debug"
	"time"
)

type stopKind int

const (
	stopSuspended   stopKind = iota // The saga waits, and has stored what for.
	stopTurnBack                    // It is cancelled or already compensating, so it starts no new work.
	stopInterrupted                 // The job ends with cause, and runs again.
	stopStuck
)

// sagaStop ends the function for this turn. The turn remembers it, so the function gains nothing by
// ignoring it. The note is stored, so it never quotes data.
type sagaStop struct {
	kind               stopKind
	reason, step, note string
	cause              error
	// trouble is the error of the database that has interrupted the turn.
	trouble error
}

var (
	errSuspended error = &sagaStop{kind: stopSuspended}
	errTurnBack  error = &sagaStop{kind: stopTurnBack}
)

func (s *sagaStop) Error() string {
	if s.note != "" {
		return ErrSagaSuspended.Error() + ". " + s.note
	}
	return ErrSagaSuspended.Error()
}

func (s *sagaStop) Is(target error) bool { return target == ErrSagaSuspended }

func stuck(reason, step, note string) *sagaStop {
	return &sagaStop{kind: stopStuck, reason: reason, step: step, note: note}
}

func (s *sagaStop) because(cause error) *sagaStop {
	s.cause = cause
	return s
}

func interrupted(cause error) error { return &sagaStop{kind: stopInterrupted, cause: cause} }

func snoozed(code string, delay time.Duration) error {
	return interrupted(&outcome{kind: "snooze", code: code, delay: delay})
}

// stopOf returns nil unless err is itself a stop, and of one of the kinds if any are given.
func stopOf(err error, kinds ...stopKind) *sagaStop {
	if stop, isStop := err.(*sagaStop); isStop && (len(kinds) == 0 || isOneOf(stop.kind, kinds...)) {
		return stop
	}
	return nil
}

// outcomeOfTurn turns the way in which a turn has stopped into what its job returns.
func outcomeOfTurn(err error) error {
	if stop := stopOf(err, stopSuspended, stopInterrupted); stop != nil {
		return stop.cause
	}
	return err
}

// protect turns a panic into an error.
func protect(body func() error) (err error) {
	hasReturned := false
	defer func() {
		if !hasReturned {
			err = &PanicError{recover(), debug.Stack()}
		}
	}()
	err = body()
	hasReturned = true
	return err
}

// currentGoroutine returns the number with which a stack trace starts. A lock would find only the steps
// that happen to overlap, and so let a saga pass its tests and fail later.
func currentGoroutine() string {
	var buffer [40]byte
	number, _, _ := bytes.Cut(bytes.TrimPrefix(buffer[:runtime.Stack(buffer[:], false)], []byte("goroutine ")), []byte(" "))
	return string(number)
}

// afterGrace returns a context that ends a little later than its parent, so that work which has begun
// can be recorded.
func afterGrace(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(valuesOnly{parent})
	go func() {
		select {
		case <-ctx.Done():
			return
		case <-parent.Done():
		}
		timer := time.NewTimer(undoTimeout)
		defer timer.Stop()
		select {
		case <-ctx.Done():
		case <-timer.C:
			cancel()
		}
	}()
	return ctx, cancel
}
