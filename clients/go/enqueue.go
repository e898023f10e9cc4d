package postrider

import (
	"context"
	"time"
)

const isOpen = "status IN ('pending', 'dispatched')"

// Enqueued says what has become of a NewJob.
type Enqueued struct {
	ID string
	// Skipped is true if nothing was written because of the UniqueKey or the IdempotencyKey. ID is then
	// that of the job which has the key.
	Skipped bool
}

// Enqueue writes a job and returns its ID.
func (c *Client[Tx]) Enqueue(ctx context.Context, tx Tx, job NewJob) (string, error) {
	enqueued, err := c.enqueue(ctx, tx, &job, false)
	return enqueued.ID, err
}

// TryEnqueue is like Enqueue, but also says whether the job was skipped.
func (c *Client[Tx]) TryEnqueue(ctx context.Context, tx Tx, job NewJob) (Enqueued, error) {
	return c.enqueue(ctx, tx, &job, true)
}

func (c *Client[Tx]) enqueue(ctx context.Context, tx Tx, given *NewJob, needsSkipped bool) (Enqueued, error) {
	job, err := given.prepare()
	if err != nil {
		return Enqueued{}, err
	}
	sql := c.statements(ctx, tx)
	key := sql.keyOf(job.IdempotencyScope, job.IdempotencyKey, job.event)
	job.event.Headers = job.withJitter(withCause(c.traced(ctx, causeOf(ctx), job.Headers), inheritedCause(ctx)))
	if err := checkHeaders(job.event.Headers); err != nil {
		return Enqueued{}, err
	}
	enqueued := sql.enqueue(job, key, needsSkipped)
	if sql.err != nil {
		return Enqueued{}, sql.err
	}
	return enqueued, nil
}

// preparedJob is a job that has passed all checks.
type preparedJob struct {
	*NewJob
	event *Event
	when  *due
}

func (job *NewJob) prepare() (preparedJob, error) {
	if err := job.check(); err != nil {
		return preparedJob{}, err
	} else if err := job.checkKeys(); err != nil {
		return preparedJob{}, err
	}
	body, err := encodeValue("payload", job.Payload)
	if len(body) > maxPayloadBytes {
		err = errLargePayload
	}
	when, _ := dueOf(job.At, job.Delay) // check has reported its error.
	return preparedJob{job, &Event{ID: newID(), Type: job.Name, ContentType: jsonType, Headers: job.Headers, Body: body},
		when}, err
}

// jobFields has the options of docs/reference/job-options.md. A field that is left out has its default.
type jobFields struct {
	Job            string            `json:"job,omitempty"`
	Queue          string            `json:"queue,omitempty"`
	Priority       int               `json:"priority,omitempty"`
	RunAt          string            `json:"run_at,omitempty"`
	DelayMs        int64             `json:"delay_ms,omitempty"`
	RetryDelays    *[]int64          `json:"retry_delays,omitempty"`
	TimeoutMs      int64             `json:"timeout_ms,omitempty"`
	TimeoutLimitMs int64             `json:"timeout_limit_ms,omitempty"`
	OnWorkerDeath  string            `json:"on_worker_death,omitempty"`
	MaxDeaths      int               `json:"max_deaths,omitempty"`
	SerialKey      string            `json:"serial_key,omitempty"`
	SerialLimit    int               `json:"serial_limit,omitempty"`
	UniqueKey      string            `json:"unique_key,omitempty"`
	Replace        bool              `json:"replace,omitempty"`
	Hooks          map[string]string `json:"hooks,omitempty"`
	Headers        map[string]string `json:"headers,omitempty"`
	FairnessKey    string            `json:"fairness_key,omitempty"`
	ExpiresAfterMs int64             `json:"expires_after_ms,omitempty"`
	OnFailed       FailurePolicy     `json:"on_failed,omitempty"`
}

func (job preparedJob) fields() jobFields {
	fields := jobFields{Job: job.Name, Queue: job.Queue, Priority: job.Priority,
		DelayMs:   clamp(job.Delay, 0, maxDelay).Milliseconds(),
		TimeoutMs: job.Timeout.Milliseconds(), TimeoutLimitMs: job.TimeoutLimit.Milliseconds(), MaxDeaths: job.MaxDeaths,
		SerialKey: job.SerialKey, UniqueKey: job.UniqueKey, Replace: job.Replace, Hooks: job.hooks(),
		OnWorkerDeath: string(job.OnWorkerDeath), Headers: job.event.Headers,
		FairnessKey: job.FairnessKey, ExpiresAfterMs: job.ExpiresAfter.Milliseconds(), OnFailed: job.OnFailed}
	if !job.At.IsZero() {
		fields.RunAt = timestamp(job.At)
	}
	if job.MaxAttempts != 0 || job.RetryDelays != nil || job.Backoff != nil {
		delays := job.retryDelaysMs()
		fields.RetryDelays = &delays
	}
	if job.SerialKey != "" {
		fields.SerialLimit = job.SerialLimit
	}
	return fields
}

func timestamp(at time.Time) string {
	return at.UTC().Format("2006-01-02T15:04:05.000000Z")
}

// isPlain returns true if PostgreSQL's postrider_enqueue, which is the faster function, can write the job.
func (job *NewJob) isPlain() bool {
	return !job.Replace && job.SerialLimit <= 1 && job.Timeout == 0 && job.TimeoutLimit == 0 && job.RetryDelays == nil &&
		job.Backoff == nil && job.MaxDeaths == 0 && job.OnWorkerDeath != FailAfterDeath && job.hooks() == nil &&
		job.FairnessKey == "" && job.ExpiresAfter == 0 && job.OnFailed == ""
}

// enqueue sets Skipped for a unique key on PostgreSQL only if needsSkipped is true, as that takes a query.
func (s *statements) enqueue(job preparedJob, key *idempotencyKey, needsSkipped bool) (enqueued Enqueued) {
	var written []Enqueued
	switch {
	case s.dialect != Postgres:
		if s.writeIfNew(key, job.event.ID, func() { enqueued = s.insertEventAndJob(job) }) {
			return enqueued
		}
	case job.isPlain():
		written = s.callEnqueue(job, key, needsSkipped)
	default:
		written = s.callEnqueueJobs([]preparedJob{job}, key)
	}
	if len(written) > 0 {
		return written[0]
	} else if key == nil {
		s.fail(errRowDisappeared)
	}
	return Enqueued{s.findJob(s.earlierEvent(key)), true}
}

// callEnqueue returns nothing if the idempotency key exists.
func (s *statements) callEnqueue(job preparedJob, key *idempotencyKey, needsSkipped bool) []Enqueued {
	runAt, timeValue := s.time(job.when)
	rows := s.queryIfNew(key, job.event.ID, "SELECT @postrider_enqueue(?, ?, ?, "+runAt+", ?, ?, CAST(? AS integer),"+
		" CAST(? AS integer), "+s.cast("jsonb")+", "+s.cast("uuid")+")::text", "",
		[]any{orDefault(job.Queue, "default"), job.Name, string(job.event.Body), timeValue, orNull(job.UniqueKey),
			orNull(job.SerialKey), job.Priority, orNull(job.MaxAttempts), headersColumn(job.event), job.event.ID})
	if len(rows) == 0 {
		return nil
	}
	id := rows[0][0]
	return []Enqueued{{id, needsSkipped && job.UniqueKey != "" && len(s.query("SELECT 1 FROM @outbox_deliveries WHERE id = "+
		s.cast("uuid")+" AND event_id = "+s.cast("uuid"), id, job.event.ID)) == 0}}
}

// findJob returns the ID of an event's job, or the event's ID if the job is not visible or was purged.
func (s *statements) findJob(eventID string) string {
	rows := s.query("SELECT "+s.text("d.id")+" FROM @outbox_deliveries AS d JOIN @outbox_events AS e"+
		" ON e.seq = d.event_seq WHERE e.id = "+s.cast("uuid")+" ORDER BY d.generation", eventID)
	if len(rows) == 0 {
		return eventID
	}
	return rows[0][0]
}
