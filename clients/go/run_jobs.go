package postrider

import (
	"context"
	"encoding/json"
	"fmt"
	"time"
)

const (
	defaultMaxRuns = 10_000
	maxSnoozes     = 1000
)

// RunOptions changes what Client.RunJobs does.
type RunOptions struct {
	// Advance moves time on by this much, and runs whatever falls due on the way, retries included. It
	// does so by moving the due times of all waiting jobs back.
	Advance time.Duration
	// Queues limits the jobs that run. By default those of all queues do.
	Queues []string
	// StopOnError ends the call with the first error for which Worker.OnError would be called.
	StopOnError bool
	// MaxRuns ends the call with an error if jobs keep falling due. The default is 10,000.
	MaxRuns int
}

// RunJobs runs the due jobs that tx can see, one at a time and on the calling goroutine, until none is
// due. It is meant for tests; see the package postridertest. It needs no postrider program and never
// commits: Inbox, SagaStep and InTransaction use a savepoint of tx.
//
// It follows the worker's rules for priorities, serial keys, retries, snoozes, timeouts, checkpoints and
// results. It writes no hook events, fires no schedule, and ignores jitter, pauses and rate limits. A
// job without a handler is an error. Subscribers get each event once.
func (c *Client[Tx]) RunJobs(ctx context.Context, tx Tx, worker *Worker, options RunOptions) ([]JobRun, error) {
	return (&testRunner{context.WithValue(ctx, testTxKey{}, tx), worker, options, func(step func(*statements)) error {
		sql := c.statements(ctx, tx)
		step(sql)
		return sql.err
	}}).run()
}

// RunCommittedJobs is like RunJobs for a test that commits, so that handlers can use any connection.
// No worker may use the database meanwhile.
func (c *Client[Tx]) RunCommittedJobs(ctx context.Context, worker *Worker, options RunOptions) ([]JobRun, error) {
	return (&testRunner{ctx, worker, options, func(step func(*statements)) error {
		return c.InTransaction(ctx, func(tx Tx) error {
			sql := c.statements(ctx, tx)
			step(sql)
			return sql.err
		})
	}}).run()
}

// testRunner implements "Running jobs in a test" of docs/internals/job-contracts.md.
type testRunner struct {
	ctx     context.Context
	worker  *Worker
	options RunOptions
	withSQL func(step func(*statements)) error
}

// dueJob is the next attempt of a job, and what decides about the one after it.
type dueJob struct {
	run           *frame
	rowID         string // It differs from the job's ID after an operator's retry.
	retryDelaysMs []int64
	snoozes       int
	timeoutLimit  time.Duration
}

func (r *testRunner) run() (runs []JobRun, err error) {
	if r.worker == nil || r.options.Advance < 0 || r.options.Advance > maxDelay || r.options.MaxRuns < 0 {
		return nil, invalid("RunJobs needs a worker, an Advance from 0 to 10 years, and a MaxRuns that is not negative")
	}
	for routedSeq := 0; ; {
		var job *dueJob
		if err := r.withSQL(func(sql *statements) {
			routedSeq = sql.routeEvents(r.worker.subscribed(), routedSeq)
			job = r.startNext(sql, len(runs))
		}); err != nil || job == nil {
			return runs, err
		}
		run, err := r.worker.runLocally(r.ctx, job.run, job.timeoutLimit)
		if err == nil {
			err = r.withSQL(func(sql *statements) { sql.recordRun(job, &run) })
		}
		if runs = append(runs, run); err != nil {
			return runs, fmt.Errorf("postrider: cannot record the job %s, whose handler has returned %v: %w", run.Name, run.Err, err)
		} else if r.options.StopOnError && run.isFailure {
			return runs, fmt.Errorf("postrider: the job %s has failed in attempt %d: %w", run.Name, run.Attempt, run.Err)
		}
	}
}

// startNext moves time on until a job is due, and marks it as running. It returns nil if there is none.
func (r *testRunner) startNext(sql *statements, runs int) *dueJob {
	for sql.err == nil {
		now := parseTime(sql.queryRow("SELECT " + sql.timeText(sql.now()))[0])
		sql.updateExpiring("finished_at = "+sql.now()+", failure_code = 'expired', status = 'cancelled',"+
			" failure_detail = 'no attempt could start before the expiry time'", "<= "+sql.now())
		job := sql.nextDueJob(now, r.options.Queues)
		switch {
		case job == nil && r.options.Advance <= 0:
			return nil
		case job == nil:
			r.options.Advance -= sql.advance(now, r.options.Advance)
		case r.worker.find(job.run) == nil:
			sql.fail(noHandler(job.run.Job))
		case runs == orDefault(r.options.MaxRuns, defaultMaxRuns):
			sql.fail(fmt.Errorf("postrider: the job %s is still due after %d attempts have run; see MaxRuns", job.run.Job, runs))
		default:
			sql.exec("UPDATE @outbox_deliveries SET dispatch_id = id, dispatched_at = "+sql.now()+", delivery_timeout_at = "+
				sql.now()+", serial_slot = CASE WHEN serial_key IS NOT NULL THEN 0 END, status = 'dispatched'"+
				" WHERE id = "+sql.cast("uuid"), job.rowID)
			return job
		}
	}
	return nil
}

func (s *statements) nextDueJob(now time.Time, queues []string) *dueJob {
	condition, timeValue := s.time(&due{at: now})
	args := []any{timeValue}
	if len(queues) > 0 {
		condition += " AND d.queue IN (" + repeated("?", len(queues)) + ")"
	}
	for _, queue := range queues {
		args = append(args, queue)
	}
	rows := s.query("SELECT "+s.text("d.id")+", d.job, d.queue, d.attempts, d.retry_delays, d.timeout_ms, d.timeout_limit_ms,"+
		" d.snoozes, d.checkpoint, "+s.text("e.id")+", e.type, e.aggregate_type, e.aggregate_id, e.content_type, e.headers,"+
		" e.payload, e.payload_bytes, "+s.text(firstID)+
		" FROM @outbox_deliveries AS d JOIN @outbox_events AS e ON e.seq = d.event_seq"+
		" WHERE d.kind = 'job' AND d.status = 'pending' AND d.available_at <= "+condition+
		" AND (d.serial_key IS NULL OR d.serial_limit > (SELECT count(*) FROM @outbox_deliveries AS o"+
		" WHERE o.queue = d.queue AND o.serial_key = d.serial_key AND o.event_seq < d.event_seq AND o."+isOpen+"))"+
		" AND NOT EXISTS (SELECT 1 FROM @outbox_deliveries AS h WHERE h.queue = d.queue AND h.serial_key = d.serial_key"+
		" AND h.event_seq < d.event_seq AND h.status = 'failed' AND h.current AND h.on_failed = 'halt')"+
		" ORDER BY d.priority, d.available_at, d.id LIMIT 1", args...)
	if len(rows) == 0 {
		return nil
	}
	row := rows[0]
	run := &frame{DeliveryID: row[17], Job: row[1], Queue: row[2], Attempt: integer(row[3]) + 1,
		TimeoutMs: int64(integer(row[5])), Checkpoint: row[8]}
	event := &run.Event
	event.ID, event.Type, event.AggregateType, event.AggregateID = row[9], row[10], row[11], row[12]
	event.ContentType, event.Payload = row[13], row[15]+row[16]
	job := &dueJob{run: run, rowID: row[0], snoozes: integer(row[7]),
		timeoutLimit: time.Duration(integer(row[6])) * time.Millisecond}
	s.fail(json.Unmarshal([]byte(orDefault(row[14], "{}")), &event.Headers))
	s.fail(json.Unmarshal([]byte(row[4]), &job.retryDelaysMs))
	run.LastAttempt = run.Attempt > len(job.retryDelaysMs)
	return job
}

// advance moves time on to the next job that is not due, but by at most limit. It returns by how much.
func (s *statements) advance(now time.Time, limit time.Duration) time.Duration {
	const waiting = " WHERE kind = 'job' AND status = 'pending'"
	after, timeValue := s.time(&due{at: now})
	next := s.queryRow("SELECT "+s.timeText("min(available_at)")+" FROM @outbox_deliveries"+waiting+
		" AND available_at > "+after, timeValue)[0]
	if next != "" {
		limit = clamp(parseTime(next).Sub(now), 1, limit)
	}
	step := (limit + time.Millisecond - 1).Truncate(time.Millisecond)
	earlier := s.pick("%[1]s = %[1]s - interval '%[2]d ms'", "%[1]s = %[1]s - INTERVAL %[2]d * 1000 MICROSECOND",
		"%[1]s = strftime('%%Y-%%m-%%dT%%H:%%M:%%f', %[1]s, (-%[2]d / 1000.0) || ' seconds') || '000Z'")
	s.exec("UPDATE @outbox_deliveries SET " + fmt.Sprintf(earlier, "available_at", step.Milliseconds()) + waiting)
	s.updateExpiring(fmt.Sprintf(earlier, "expires_at", step.Milliseconds()), "IS NOT NULL")
	return step
}

func (s *statements) updateExpiring(changes, condition string) {
	s.exec("UPDATE @outbox_deliveries SET " + changes + " WHERE status = 'pending' AND expires_at " + condition)
}

// verdictOn is the counterpart of the worker's judge_job. It also sets the run's Delay.
func (job *dueJob) verdictOn(run *JobRun, isCancelRequested bool) (status JobStatus, attempts int) {
	failed := run.Attempt - 1
	switch {
	case run.Outcome == OutcomeDone:
		return JobCompleted, failed
	case run.Outcome == OutcomeCancelled || isCancelRequested:
		run.Code, run.Detail = "cancelled", ""
		return JobCancelled, failed
	case run.Outcome == OutcomeSnooze && job.snoozes >= maxSnoozes:
		run.Code, run.Detail = "snoozed_too_often", fmt.Sprintf("%d times; use retry, or longer delays", job.snoozes)
		return JobFailed, failed + 1
	case run.Outcome == OutcomeSnooze:
		job.snoozes++
		run.Delay = clamp(run.Delay, time.Millisecond, maxRetryDelay)
		return JobPending, failed
	case run.Outcome == OutcomeFail || run.IsLast:
		return JobFailed, failed + 1
	}
	run.Delay = clamp(orDefault(run.Delay, time.Duration(job.retryDelaysMs[failed])*time.Millisecond), time.Millisecond, maxRetryDelay)
	return JobPending, failed + 1
}

func (s *statements) recordRun(job *dueJob, run *JobRun) {
	isJob := " WHERE id = " + s.cast("uuid")
	isCancelRequested := len(s.query("SELECT 1 FROM @outbox_deliveries"+isJob+" AND cancel_requested_at IS NOT NULL", job.rowID)) > 0
	status, attempts := job.verdictOn(run, isCancelRequested)
	times, args := "finished_at = "+s.now(), []any{}
	if status == JobPending {
		availableAt, timeValue := s.time(&due{delay: run.Delay})
		times, args = "dispatched_at = NULL, available_at = "+availableAt, append(args, timeValue)
	}
	s.exec("UPDATE @outbox_deliveries SET "+times+", attempts = ?, snoozes = ?, failure_code = ?, failure_detail = ?,"+
		" delivery_timeout_at = NULL, serial_slot = NULL, status = ?"+isJob,
		append(args, attempts, job.snoozes, run.Code, run.Detail, string(status), job.rowID)...)
	for _, update := range run.Updates {
		if update.Checkpoint != "" {
			s.exec("UPDATE @outbox_deliveries SET checkpoint = ?"+isJob, []byte(update.Checkpoint), job.rowID)
		}
	}
	if run.Result != nil {
		s.exec("INSERT INTO @outbox_job_results (delivery_id, result) VALUES ("+s.cast("uuid")+", ?)", job.rowID, string(run.Result))
	}
}
