package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"postrider"
	"postrider/postriderslog"
	"postrider/postridertest"
)

var errBoom = errors.New("boom " + secret)

func call(t *testing.T, worker *postrider.Worker, handler postrider.Handler, attempt ...postridertest.Attempt) postrider.JobRun {
	t.Helper()
	worker.Job("a", handler)
	return postridertest.Call(t, worker, postrider.NewJob{Name: "a"}, attempt...)
}

func returning(err error) postrider.Handler {
	return func(context.Context, *postrider.Attempt) error { return err }
}

func TestTheFirstMiddlewareIsTheOutermostAndTheHookRunsInside(t *testing.T) {
	type key struct{}
	var seen []string
	named := func(name string) postrider.Middleware {
		return func(next postrider.Handler) postrider.Handler {
			return func(ctx context.Context, attempt *postrider.Attempt) error {
				seen = append(seen, "enter "+name)
				err := next(context.WithValue(ctx, key{}, name), attempt)
				seen = append(seen, fmt.Sprintf("leave %s %T", name, err))
				return err
			}
		}
	}
	worker := quietWorker()
	worker.Use(named("a"), named("b"))
	worker.OnError = func(ctx context.Context, _ *postrider.Attempt, _ error) {
		seen = append(seen, fmt.Sprint("hook in ", ctx.Value(key{})))
		panic("the hook is broken")
	}
	run := call(t, worker, func(context.Context, *postrider.Attempt) error { panic(secret) })
	equal(t, seen, []string{"enter a", "enter b", "hook in b", "leave b *postrider.PanicError", "leave a *postrider.PanicError"})
	equal(t, []any{run.Outcome, run.Code, run.Detail}, []any{postrider.OutcomeRetry, "exception", "panic"})
}

func TestMiddlewareCanReplaceAnErrorButNotSwallowIt(t *testing.T) {
	for replacement, outcome := range map[error]postrider.Outcome{nil: "retry", postrider.Snooze(time.Hour): "snooze"} {
		worker := quietWorker()
		worker.Use(func(next postrider.Handler) postrider.Handler {
			return func(ctx context.Context, attempt *postrider.Attempt) error {
				_ = next(ctx, attempt)
				return replacement
			}
		})
		equal(t, call(t, worker, returning(errBoom)).Outcome, outcome)
	}
}

func TestTheHookGetsOnlyFailures(t *testing.T) {
	retry := postrider.Retry("busy", "", 0)
	for _, each := range []struct {
		err    error
		isLast bool
		calls  int
	}{{nil, true, 0}, {errBoom, false, 1}, {postrider.Fail("no", ""), false, 1}, {retry, false, 0}, {retry, true, 1},
		{postrider.Snooze(time.Hour), true, 0}, {context.Canceled, false, 1}} {
		worker, calls := quietWorker(), 0
		worker.Use(func(next postrider.Handler) postrider.Handler { return next })
		worker.OnError = func(context.Context, *postrider.Attempt, error) { calls++ }
		call(t, worker, returning(each.err), postridertest.Attempt{IsLast: each.isLast})
		equal(t, []any{each.err, calls}, []any{each.err, each.calls})
	}
}

// [log]
func addJobToLogs(worker *postrider.Worker, handler slog.Handler) *slog.Logger {
	logger := slog.New(postriderslog.NewHandler(handler)) // Log with logger.InfoContext(ctx, ...).
	worker.Use(postriderslog.Middleware(logger))          // This also logs the outcome of each attempt.
	return logger
}

// [log]

func TestLogRecordsNameTheJobOnceAndQuoteNoError(t *testing.T) {
	var output bytes.Buffer
	worker := quietWorker()
	logger := addJobToLogs(worker, slog.NewTextHandler(&output, nil))
	call(t, worker, func(ctx context.Context, _ *postrider.Attempt) error {
		logger.With("a", 1).InfoContext(ctx, "first")
		postriderslog.Logger(ctx).Info("second")
		return errBoom
	}, postridertest.Attempt{JobID: "17", Number: 2})
	lines := strings.Split(strings.TrimSpace(output.String()), "\n")
	equal(t, len(lines), 3)
	equal(t, strings.Count(output.String(), "job=a job_id=17 queue=default attempt=2"), 3)
	equal(t, strings.Contains(lines[2], "level=ERROR") && strings.Contains(lines[2], "outcome=retry code=exception"), true)
	equal(t, strings.Contains(output.String(), secret), false)
}

func TestAMadeUpAttemptRecordsUpdatesAndTheResult(t *testing.T) {
	run := call(t, quietWorker(), func(_ context.Context, job *postrider.Attempt) error {
		is(t, job.SetResult(strings.Repeat("x", 256<<10)), postrider.ErrInvalid)
		is(t, job.SetResult(func() {}), postrider.ErrInvalid)
		is(t, job.SetResult([]any{job.Number, job.IsLast, job.Checkpoint}), nil)
		return job.Update(postrider.Update{Percent: 50, Checkpoint: "page-3"})
	}, postridertest.Attempt{Number: 31, Checkpoint: "page-2"})
	equal(t, string(run.Result), `[31,true,"page-2"]`)
	equal(t, run.Updates, []postrider.Update{{Percent: 50, Checkpoint: "page-3"}})
	_, err := quietWorker().Call(context.Background(), postrider.NewJob{Name: "misspelt"}, postrider.CallOptions{})
	is(t, err, postrider.ErrInvalid)
}

func TestAMadeUpAttemptTimesOut(t *testing.T) {
	worker := quietWorker()
	worker.Job("a", func(ctx context.Context, _ *postrider.Attempt) error {
		child, cancel := context.WithTimeout(ctx, time.Hour)
		defer cancel()
		<-child.Done()
		is(t, context.Cause(ctx), context.DeadlineExceeded)
		return child.Err()
	})
	run := postridertest.Call(t, worker, postrider.NewJob{Name: "a", Timeout: 100 * time.Millisecond})
	equal(t, []any{run.Outcome, run.Code, run.Err}, []any{postrider.OutcomeRetry, "timed_out", context.DeadlineExceeded})
}
