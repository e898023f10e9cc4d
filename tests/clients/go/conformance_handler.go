package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"postrider"
)

// serveConformance is the conformance handler of docs/internals/handler-protocol.md.
func serveConformance(ctx context.Context) error {
	var worker postrider.Worker
	returning := func(err error) postrider.Handler {
		return func(context.Context, *postrider.Attempt) error { return err }
	}
	echo := func(_ context.Context, attempt *postrider.Attempt) error {
		return os.WriteFile(filepath.Join(os.Getenv("CONFORMANCE_DIR"), attempt.ID), attempt.Body, 0o600)
	}
	later := postrider.Retry("later", "", 10*time.Millisecond)
	worker.Job("noop", returning(nil))
	worker.Job("echo", echo)
	worker.Message("echo", echo)
	worker.Job("fail", returning(fmt.Errorf("wrapped: %w", postrider.Fail("refused", "on purpose"))))
	worker.Job("snooze", returning(postrider.Snooze(time.Hour)))
	worker.Job("retry", func(_ context.Context, job *postrider.Attempt) error {
		if job.Number == 1 {
			return later
		}
		return nil
	})
	worker.Job("throw", func(context.Context, *postrider.Attempt) error { panic("conformance boom") })
	worker.Job("print", func(context.Context, *postrider.Attempt) error {
		_, err := fmt.Print("conformance noise")
		return err
	})
	worker.Job("steps", func(_ context.Context, job *postrider.Attempt) error {
		if job.Checkpoint == "page-2" {
			return nil
		}
		for _, update := range []postrider.Update{{Percent: 50, Note: "half"}, {Extend: time.Hour}, {Checkpoint: "page-2"}} {
			if err := job.Update(update); err != nil {
				return err
			}
		}
		return later
	})
	worker.Job("wait", func(ctx context.Context, job *postrider.Attempt) error {
		if err := echo(ctx, job); err != nil {
			return err
		}
		<-ctx.Done()
		return ctx.Err()
	})
	var gathered atomic.Int32
	allGathered := make(chan struct{})
	worker.Job("gather", func(context.Context, *postrider.Attempt) error {
		if gathered.Add(1) == 4 {
			close(allGathered)
		}
		<-allGathered
		return nil
	})
	worker.Job("crash", func(context.Context, *postrider.Attempt) error {
		os.Exit(3)
		return nil
	})
	return worker.Work(ctx, "conformance")
}
