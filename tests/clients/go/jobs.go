package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"time"

	"postrider"
)

// jobRequest has the fields of the requests that jobs_test.py describes.
type jobRequest struct {
	Job, Cron      string
	Filter         postrider.JobFilter
	Payloads       []json.RawMessage
	Replace        bool
	Hooks          map[string]string
	TimeZone       string                `json:"time_zone"`
	TimeoutMs      int64                 `json:"timeout_ms"`
	TimeoutLimitMs int64                 `json:"timeout_limit_ms"`
	AdvanceMs      int64                 `json:"advance_ms"`
	RetryDelaysMs  []int64               `json:"retry_delays_ms"`
	SerialLimit    int                   `json:"serial_limit"`
	OnWorkerDeath  postrider.DeathPolicy `json:"on_worker_death"`
	MaxDeaths      int                   `json:"max_deaths"`
	FairnessKey    string                `json:"fairness_key"`
	ExpiresAfterMs int64                 `json:"expires_after_ms"`
	Backoff        *struct {
		Factor    float64
		Jitter    *float64
		InitialMs int64 `json:"initial_ms"`
		MaximumMs int64 `json:"maximum_ms"`
	}
}

func milliseconds(count int64) time.Duration { return time.Duration(count) * time.Millisecond }

func (r request) newJob(name string, payload any) postrider.NewJob {
	job := postrider.NewJob{Name: name, Payload: payload, Queue: r.Queue, Priority: r.Priority, MaxAttempts: r.MaxAttempts,
		UniqueKey: r.UniqueKey, SerialKey: r.SerialKey, Headers: r.Headers, Delay: milliseconds(r.DelayMs), At: r.At,
		IdempotencyKey: r.IdempotencyKey, Replace: r.Replace, SerialLimit: r.SerialLimit, Timeout: milliseconds(r.TimeoutMs),
		TimeoutLimit: milliseconds(r.TimeoutLimitMs), MaxDeaths: r.MaxDeaths, OnWorkerDeath: r.OnWorkerDeath,
		CompletedEvent: r.Hooks["completed_event"], RetryEvent: r.Hooks["retry_event"],
		FailedEvent: r.Hooks["failed_event"], DeathEvent: r.Hooks["death_event"],
		FairnessKey: r.FairnessKey, ExpiresAfter: milliseconds(r.ExpiresAfterMs),
		OnFailed: postrider.FailurePolicy(r.OnFailed)}
	if r.RetryDelaysMs != nil {
		job.RetryDelays = []time.Duration{}
	}
	for _, delay := range r.RetryDelaysMs {
		job.RetryDelays = append(job.RetryDelays, milliseconds(delay))
	}
	if b := r.Backoff; b != nil {
		job.Backoff = &postrider.Backoff{Initial: milliseconds(b.InitialMs), Factor: b.Factor, Maximum: milliseconds(b.MaximumMs)}
		if b.Jitter != nil && *b.Jitter == 0 {
			job.Backoff.Jitter = postrider.NoJitter
		} else if b.Jitter != nil {
			job.Backoff.Jitter = *b.Jitter
		}
	}
	return job
}

var errUnknownOperation = errors.New("unknown operation")

func (a actor[Tx]) performOnJobs(ctx context.Context, tx Tx, r request, payload any) (any, error) {
	switch r.Op {
	case "enqueue":
		return a.client.Enqueue(ctx, tx, r.newJob(r.Name, payload))
	case "try_enqueue":
		enqueued, err := a.client.TryEnqueue(ctx, tx, r.newJob(r.Name, payload))
		return map[string]any{"id": enqueued.ID, "skipped": enqueued.Skipped}, err
	case "enqueue_many":
		return a.enqueueMany(ctx, tx, r)
	case "emit_many":
		events := make([]postrider.NewEvent, len(r.Payloads))
		for i, payload := range r.Payloads {
			events[i] = postrider.NewEvent{Type: r.Name, Payload: payload, Headers: r.Headers,
				Aggregate: postrider.Aggregate{Type: r.Aggregate[0], ID: r.Aggregate[1]}}
		}
		return a.client.EmitMany(ctx, tx, events)
	case "get_job":
		return a.getJob(ctx, tx, r.ID)
	case "list_jobs":
		page, err := a.client.ListJobs(ctx, tx, r.Filter)
		ids := []string{}
		for _, job := range page.Jobs {
			ids = append(ids, job.ID)
		}
		return map[string]any{"ids": ids, "next": page.Next}, err
	case "cancel_job":
		return a.client.CancelJob(ctx, tx, r.ID)
	case "reschedule_job":
		if r.At.IsZero() {
			return a.client.RescheduleJob(ctx, tx, r.ID, milliseconds(r.DelayMs))
		}
		return a.client.RescheduleJobAt(ctx, tx, r.ID, r.At)
	case "wait_for_job":
		waiting, cancel := context.WithTimeout(ctx, milliseconds(r.TimeoutMs))
		defer cancel()
		job, err := a.client.WaitForJob(waiting, r.ID)
		if err != nil {
			return nil, err
		}
		return job.Result, nil
	case "set_schedule":
		return nil, a.client.SetSchedule(ctx, tx, postrider.Schedule{Name: r.Name, Cron: r.Cron, TimeZone: r.TimeZone,
			Job: r.newJob(r.Job, payload)})
	case "delete_schedule":
		return a.client.DeleteSchedule(ctx, tx, r.Name)
	case "run_jobs":
		runs, err := a.client.RunJobs(ctx, tx, a.newWorker(), postrider.RunOptions{Advance: milliseconds(r.AdvanceMs)})
		described := [][]any{}
		for _, run := range runs {
			described = append(described, []any{run.Name, run.Attempt, run.Outcome})
		}
		return described, err
	}
	return nil, errUnknownOperation
}

func (a actor[Tx]) enqueueMany(ctx context.Context, tx Tx, r request) ([]string, error) {
	jobs, ids := make([]postrider.NewJob, len(r.Payloads)), []string{}
	for i, payload := range r.Payloads {
		jobs[i] = r.newJob(r.Name, payload)
	}
	enqueued, err := a.client.EnqueueMany(ctx, tx, jobs)
	for _, each := range enqueued {
		ids = append(ids, each.ID)
	}
	return ids, err
}

func (a actor[Tx]) getJob(ctx context.Context, tx Tx, id string) (any, error) {
	job, err := a.client.GetJob(ctx, tx, id)
	if errors.Is(err, postrider.ErrNoTransaction) {
		err = a.client.InTransaction(ctx, func(tx Tx) (err error) {
			job, err = a.client.GetJob(ctx, tx, id)
			return err
		})
	}
	if errors.Is(err, postrider.ErrJobNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	failures := [][]any{}
	for _, each := range job.Errors {
		failures = append(failures, []any{each.Attempt, each.Code, each.Type, each.Message, each.Stack})
	}
	return map[string]any{"id": job.ID, "name": job.Name, "queue": job.Queue, "status": job.Status,
		"attempts": job.Attempts, "result": job.Result, "error_code": job.ErrorCode, "percent": job.Percent,
		"note": job.Note, "errors": failures}, nil
}

type valueOrder struct {
	Name, Log, Gate string
	Fail            bool
	Size            int
	Result          json.RawMessage
	FailUntil       int  `json:"fail_until"`
	NotJSON         bool `json:"not_json"`
	OwnID           bool `json:"own_id"`
}

var valueJob = postrider.Define[valueOrder]("app.tasks:value")

func handleValue(ctx context.Context, job *postrider.Job[valueOrder]) error {
	order := job.Payload
	if order.Log != "" {
		file, err := os.OpenFile(order.Log, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
		if err != nil {
			return err
		}
		_, err = file.WriteString(order.Name + "\n")
		if err := errors.Join(err, file.Close()); err != nil {
			return err
		}
	}
	for order.Gate != "" {
		if _, err := os.Stat(order.Gate); err == nil {
			break
		} else if ctx.Err() != nil {
			return ctx.Err()
		}
		time.Sleep(10 * time.Millisecond)
	}
	var result any = order.Result
	switch {
	case job.Number < order.FailUntil:
		return postrider.Retry("later", "", 0)
	case order.Fail:
		return postrider.Fail("refused", "")
	case order.OwnID:
		result = job.JobID
	case order.Size > 0:
		result = strings.Repeat("x", order.Size)
	case order.NotJSON:
		result = func() {}
	}
	_ = job.SetResult(result) // The suite expects that a result which cannot be stored is dropped.
	return nil
}
