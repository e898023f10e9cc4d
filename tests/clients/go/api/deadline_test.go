package api

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"postrider"
)

func TestTheContextHasTheDeadlineAndSaysWhyItHasEnded(t *testing.T) {
	db, worker := open(t), quietWorker()
	left, ended, reported := make(chan time.Duration, 2), make(chan error, 2), make(chan string, 2)
	worker.OnError = func(_ context.Context, job *postrider.Attempt, _ error) { reported <- job.JobID }
	worker.Job("wait", func(ctx context.Context, job *postrider.Attempt) error {
		var extend time.Duration
		deadline, _ := ctx.Deadline()
		left <- time.Until(deadline)
		if err := errors.Join(job.Decode(&extend), job.Update(postrider.Update{Extend: extend})); err != nil {
			return err
		}
		deadline, _ = ctx.Deadline()
		left <- time.Until(deadline)
		child, cancel := context.WithCancel(ctx)
		defer cancel()
		<-child.Done()
		ended <- child.Err()
		return child.Err()
	})
	t.Setenv("POSTRIDER_WORKER_HEARTBEAT", "200ms")
	db.work(worker)

	cancelled := db.commit(postrider.NewJob{Name: "wait", Payload: 5 * time.Hour, Timeout: time.Hour})
	equal(t, []time.Duration{receive(t, left).Round(time.Hour), receive(t, left).Round(time.Hour)},
		[]time.Duration{time.Hour, 5 * time.Hour})
	is(t, db.client.InTransaction(ctx, func(tx *sql.Tx) error {
		_, err := db.client.CancelJob(ctx, tx, cancelled)
		return err
	}), nil)
	equal(t, receive(t, ended), context.Canceled)
	equal(t, db.waitForEnd(cancelled).Status, postrider.JobCancelled)

	late := db.commit(postrider.NewJob{Name: "wait", Payload: 0, Timeout: 6 * time.Second, MaxAttempts: 1})
	equal(t, receive(t, ended), context.DeadlineExceeded)
	equal(t, []string{db.waitForEnd(late).ErrorCode, receive(t, reported)}, []string{"timed_out", late})
}

func TestATransactionThatEndsWithTheContextIsNoFailure(t *testing.T) {
	db, worker := open(t), quietWorker()
	started := make(chan bool, 1)
	worker.OnError = func(_ context.Context, _ *postrider.Attempt, err error) { t.Error(err) }
	worker.Job("wait", func(own context.Context, _ *postrider.Attempt) error {
		started <- true
		<-own.Done()
		// database/sql rolls back when a transaction's context ends, and Commit then reports only that.
		return db.client.InTransaction(ctx, (*sql.Tx).Rollback)
	})
	t.Setenv("POSTRIDER_WORKER_HEARTBEAT", "200ms")
	db.work(worker)
	id := db.commit(postrider.NewJob{Name: "wait", MaxAttempts: 1})
	receive(t, started)
	is(t, db.client.InTransaction(ctx, func(tx *sql.Tx) error {
		_, err := db.client.CancelJob(ctx, tx, id)
		return err
	}), nil)
	equal(t, db.waitForEnd(id).Status, postrider.JobCancelled)
}

func (db *database) waitForEnd(id string) *postrider.JobInfo {
	db.t.Helper()
	waiting, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	job, err := db.client.WaitForJob(waiting, id)
	if !errors.Is(err, postrider.ErrJobFailed) {
		is(db.t, err, nil)
	}
	return job
}
