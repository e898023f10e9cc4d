package postrider

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// attemptContext is the context of a handler. Unlike that of context.WithDeadline, its deadline moves
// when the handler extends its timeout. It has no timer, because Postrider decides when the time is up.
type attemptContext struct {
	attempt *Attempt
	done    chan struct{}
	// isWatched is set once the handler, or anything that it has called, can learn of the stop.
	isWatched atomic.Bool

	mutex sync.Mutex
	// inner supplies Err and Value. It is a context of the standard library in the same state as this
	// one, so that context.Cause works.
	inner       context.Context
	cancelInner context.CancelFunc
	deadline    time.Time
	timeout     time.Duration
}

type attemptKey struct{}

// AttemptFrom returns the attempt whose handler was given ctx or a parent of ctx. It returns nil
// outside of a handler.
func AttemptFrom(ctx context.Context) *Attempt {
	attempt, _ := ctx.Value(attemptKey{}).(*Attempt)
	return attempt
}

// newAttemptContext takes the values of a context, but not its cancellation.
func newAttemptContext(values context.Context, attempt *Attempt) *attemptContext {
	c := &attemptContext{attempt: attempt, done: make(chan struct{})}
	c.inner, c.cancelInner = context.WithCancel(valuesOnly{values})
	c.setTimeout(attempt.run.TimeoutMs)
	return c
}

func (c *attemptContext) Deadline() (time.Time, bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.deadline, !c.deadline.IsZero()
}

func (c *attemptContext) Done() <-chan struct{} {
	c.isWatched.Store(true)
	return c.done
}

func (c *attemptContext) Err() error {
	err := c.current().Err()
	if err != nil {
		c.isWatched.Store(true)
	}
	return err
}

func (c *attemptContext) Value(key any) any {
	if key == (attemptKey{}) {
		return c.attempt
	}
	return c.current().Value(key)
}

func (c *attemptContext) String() string { return "postrider: " + c.attempt.describe() }

func (c *attemptContext) current() context.Context {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.inner
}

func (c *attemptContext) setTimeout(milliseconds int64) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if milliseconds > 0 && c.inner.Err() == nil {
		c.timeout = time.Duration(milliseconds) * time.Millisecond
		c.deadline = time.Now().Add(c.timeout)
	}
}

// restart lets the timeout count from now, unless the handler has extended it beyond that.
func (c *attemptContext) restart() {
	timeout := c.attempt.run.TimeoutMs
	if deadline, _ := c.Deadline(); time.Until(deadline).Milliseconds() < timeout {
		c.setTimeout(timeout)
	}
}

// stop ends the context, with DeadlineExceeded if its deadline has come and otherwise with Canceled.
// Postrider has started its clock before it fetched the job, so its deadline is a little earlier.
func (c *attemptContext) stop() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.inner.Err() != nil {
		return
	}
	if !c.deadline.IsZero() && time.Until(c.deadline) <= clamp(c.timeout/2, 0, 5*time.Second) {
		c.cancelInner()
		c.inner, c.cancelInner = context.WithDeadline(valuesOnly{c.inner}, time.Time{})
	}
	c.cancelInner()
	close(c.done)
}

// valuesOnly keeps a context's values, but not its cancellation: a graceful stop lets handlers finish.
type valuesOnly struct{ context.Context }

func (valuesOnly) Deadline() (time.Time, bool) { return time.Time{}, false }
func (valuesOnly) Done() <-chan struct{}       { return nil }
func (valuesOnly) Err() error                  { return nil }

func clamp(value, low, high time.Duration) time.Duration {
	if value < low {
		return low
	} else if value > high {
		return high
	}
	return value
}
