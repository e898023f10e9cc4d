package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"postrider"
)

type faultPayload struct {
	Until, Error string
	Reason       any
}

// queryError does not mention its cause in its message.
type queryError struct{ cause error }

func (queryError) Error() string   { return "the query failed" }
func (e queryError) Unwrap() error { return e.cause }

func faultOf(attempt *postrider.Attempt) (payload faultPayload) {
	if err := json.Unmarshal(attempt.Body, &payload); err != nil {
		panic(err)
	}
	return payload
}

func block(_ context.Context, attempt *postrider.Attempt) error {
	folder := os.Getenv("CONFORMANCE_DIR")
	started, err := os.OpenFile(filepath.Join(folder, "started"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer started.Close()
	fmt.Fprintln(started, attempt.ID)
	for {
		if _, err := os.Stat(filepath.Join(folder, faultOf(attempt).Until)); err == nil {
			return nil
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// serveFaults is the application of faults_test.py, which describes its handlers.
func serveFaults(ctx context.Context) error {
	concurrency, _ := strconv.Atoi(os.Getenv("FAULTS_CONCURRENCY"))
	worker := postrider.Worker{Concurrency: concurrency}
	after := func(fault func()) postrider.Handler {
		return func(ctx context.Context, attempt *postrider.Attempt) error {
			err := block(ctx, attempt)
			go fault()
			time.Sleep(time.Hour)
			return err
		}
	}
	crash := after(func() { panic("nobody recovers from this") })
	worker.Job("block", block)
	worker.Message("block", block)
	worker.Job("crash", crash)
	worker.Message("crash", crash)
	for pattern, code := range map[string]string{"bill.*": "short", "bill.tax.*": "long", "bill.tax.due": "exact"} {
		failure := postrider.Fail(code, "")
		worker.Message(pattern, func(context.Context, *postrider.Attempt) error { return failure })
	}
	worker.Job("freeze", after(func() { _ = syscall.Kill(os.Getpid(), syscall.SIGSTOP) }))
	worker.Job("retry", func(_ context.Context, job *postrider.Attempt) error {
		if payload := faultOf(job); payload.Error != "" {
			return fmt.Errorf("%w: %s", postrider.Retry("exception", "", 0), payload.Error)
		}
		return postrider.Retry(fmt.Sprint(faultOf(job).Reason), "", 0)
	})
	worker.Job("throw", func(_ context.Context, job *postrider.Attempt) error {
		return queryError{errors.New(faultOf(job).Error)}
	})
	return worker.Work(ctx, "conformance")
}
