package postrider

import (
	"context"
	"fmt"
	"reflect"
	"sort"
	"strings"
)

const (
	maxBatchRows = 100_000
	// These limit one INSERT on MySQL and SQLite.
	maxChunkRows  = 500
	maxChunkBytes = 1 << 20
)

// EnqueueMany writes up to 100,000 jobs with up to 64 MiB, all or none, and returns their IDs in order.
// It is fastest for jobs that have the same options and no UniqueKey. None may have an IdempotencyKey.
//
// On MySQL and SQLite it uses a savepoint, so no other goroutine may use tx meanwhile.
func (c *Client[Tx]) EnqueueMany(ctx context.Context, tx Tx, jobs []NewJob) ([]Enqueued, error) {
	batch, prepared := c.newBatch(ctx), make([]preparedJob, len(jobs))
	cause := inheritedCause(ctx)
	for i := range jobs {
		job, err := jobs[i].prepare()
		if err == nil {
			job.event.Headers = job.withJitter(withCause(job.event.Headers, cause))
			err = batch.add(job.event, job.IdempotencyKey)
		}
		if err != nil {
			return nil, fmt.Errorf("%w (in the job at index %d)", err, i)
		}
		prepared[i] = job
	}
	sql := c.statements(ctx, tx)
	var enqueued []Enqueued
	if len(jobs) > 0 && sql.dialect == Postgres {
		enqueued = sql.callEnqueueJobs(prepared, nil)
	} else if len(jobs) > 0 {
		sql.atomically(func() { enqueued = sql.insertManyJobs(prepared) })
	}
	if sql.err != nil {
		return nil, sql.err
	}
	return enqueued, nil
}

// EmitMany writes events in order, and returns their IDs. It has the rules and limits of EnqueueMany.
func (c *Client[Tx]) EmitMany(ctx context.Context, tx Tx, events []NewEvent) ([]string, error) {
	batch, prepared, ids := c.newBatch(ctx), make([]preparedEvent, len(events)), make([]string, len(events))
	for i := range events {
		event, when, err := events[i].prepare()
		if err == nil {
			err = batch.add(event, events[i].IdempotencyKey)
		}
		if err != nil {
			return nil, fmt.Errorf("%w (in the event at index %d)", err, i)
		}
		prepared[i], ids[i] = preparedEvent{event, events[i].Version, when}, event.ID
	}
	sql := c.statements(ctx, tx)
	if len(events) > 0 && sql.dialect == Postgres {
		sql.callEmitEvents(prepared)
	} else if len(events) > 0 {
		sql.atomically(func() { sql.insertManyEvents(prepared) })
	}
	if c.registerAfterWrite(sql); sql.err != nil {
		return nil, sql.err
	}
	return ids, nil
}

// batch adds the trace context to the events of one call, and enforces its limits.
type batch struct {
	traced      func(headers map[string]string) map[string]string
	trace       map[string]string // is shared by the events that have no headers of their own
	rows, bytes int
}

func (c *Client[Tx]) newBatch(ctx context.Context) *batch {
	traced := func(headers map[string]string) map[string]string { return c.traced(ctx, causeOf(ctx), headers) }
	return &batch{traced: traced, trace: traced(nil)}
}

func (b *batch) add(event *Event, idempotencyKey string) error {
	if len(event.Headers) == 0 {
		event.Headers = b.trace
	} else {
		event.Headers = b.traced(event.Headers)
	}
	if b.rows, b.bytes = b.rows+1, b.bytes+event.size(); b.rows > maxBatchRows || b.bytes > maxPayloadBytes {
		return invalid("a batch can have up to 100,000 rows and 64 MiB, so split it")
	} else if idempotencyKey != "" {
		return invalid("a batch cannot have an IdempotencyKey; write that row alone")
	}
	return checkHeaders(event.Headers)
}

func (e *Event) size() int {
	size := len(e.Body)
	for name, value := range e.Headers {
		size += len(name) + len(value)
	}
	return size
}

// callEnqueueJobs is for PostgreSQL. It returns nothing if the idempotency key exists.
func (s *statements) callEnqueueJobs(jobs []preparedJob, key *idempotencyKey) []Enqueued {
	type element struct {
		ID      string `json:"id"`
		Payload string `json:"payload"`
		*jobFields
	}
	shared, areAlike := jobs[0].fields(), true
	for i := 1; i < len(jobs) && areAlike; i++ {
		areAlike = jobs[i].hasOptionsOf(jobs[0]) && equalHeaders(jobs[i].event.Headers, shared.Headers)
	}
	elements := make([]element, len(jobs))
	for i, job := range jobs {
		if elements[i] = (element{ID: job.event.ID, Payload: string(job.event.Body)}); !areAlike {
			own := job.fields()
			elements[i].jobFields, shared = &own, jobFields{}
		}
	}
	rows := s.queryIfNew(key, jobs[0].event.ID, "SELECT id::text, outcome FROM @postrider_enqueue_jobs("+s.cast("jsonb")+
		", "+s.cast("jsonb")+")", "", []any{s.json(elements), s.json(shared)})
	enqueued := make([]Enqueued, len(rows))
	for i, row := range rows {
		enqueued[i] = Enqueued{row[0], row[1] == "skipped"}
	}
	return enqueued
}

func (s *statements) json(value any) string {
	encoded, err := encodeJSON(value)
	s.fail(err)
	return string(encoded)
}

// hasOptionsOf compares everything but the payloads and the headers.
func (job preparedJob) hasOptionsOf(other preparedJob) bool {
	own, others := job.fields(), other.fields()
	own.Headers, others.Headers = nil, nil
	return reflect.DeepEqual(&own, &others)
}

func equalHeaders(a, b map[string]string) bool {
	return len(a) == 0 && len(b) == 0 || reflect.DeepEqual(a, b)
}

// insertManyJobs is for MySQL and SQLite.
func (s *statements) insertManyJobs(jobs []preparedJob) (enqueued []Enqueued) {
	for len(jobs) > 0 && s.err == nil {
		count := 1
		if jobs[0].UniqueKey != "" {
			enqueued = append(enqueued, s.insertEventAndJob(jobs[0]))
		} else {
			for size := jobs[0].event.size(); count < len(jobs) && count < maxChunkRows; count++ {
				if size += jobs[count].event.size(); size > maxChunkBytes || !jobs[count].hasOptionsOf(jobs[0]) {
					break
				}
			}
			s.insertJobEvents(jobs[:count])
			s.insertJobs(jobs[:count], jobs[0].SerialKey)
			for _, job := range jobs[:count] {
				enqueued = append(enqueued, Enqueued{ID: job.event.ID})
			}
		}
		jobs = jobs[count:]
	}
	return enqueued
}

type preparedEvent struct {
	*Event
	version *int64
	when    *due
}

// callEmitEvents is for PostgreSQL.
func (s *statements) callEmitEvents(events []preparedEvent) {
	elements := make([]map[string]any, len(events))
	for i, event := range events {
		element := map[string]any{"id": event.ID, "type": event.Type, "content_type": event.ContentType,
			"aggregate_type": orNull(event.Aggregate.Type), "aggregate_id": orNull(event.Aggregate.ID),
			"aggregate_version": event.version, "headers": headersColumn(event.Event)}
		if event.ContentType == jsonType {
			element["payload"] = string(event.Body)
		} else {
			element["payload_base64"] = event.Body
		}
		if when := event.when; when != nil && when.at.IsZero() {
			element["delay_ms"] = when.delay.Milliseconds()
		} else if when != nil {
			element["available_at"] = timestamp(when.at)
		}
		elements[i] = element
	}
	s.query("SELECT @postrider_emit_events("+s.cast("jsonb")+")"+s.mayAddWork(), s.json(elements))
}

// insertManyEvents is for MySQL and SQLite.
func (s *statements) insertManyEvents(events []preparedEvent) {
	if s.dialect == MySQL {
		s.lockAggregatesOf(events)
	}
	var rows []string
	var args []any
	size := 0
	for i, event := range events {
		text, bytes := any(string(event.Body)), any(nil)
		if event.ContentType != jsonType {
			text, bytes = nil, event.Body
		}
		availableAt, timeValue := s.time(event.when)
		rows = append(rows, "(?, ?, ?, ?, ?, ?, ?, ?, ?, "+availableAt+")")
		args = append(args, event.ID, event.Type, orNull(event.Aggregate.Type), orNull(event.Aggregate.ID), event.version,
			event.ContentType, headersColumn(event.Event), text, bytes, timeValue)
		if size += event.size(); i+1 == len(events) || len(rows) == maxChunkRows || size+events[i+1].size() > maxChunkBytes {
			s.exec("INSERT INTO @outbox_events (id, type, aggregate_type, aggregate_id, aggregate_version, content_type,"+
				" headers, payload, payload_bytes, available_at) VALUES "+strings.Join(rows, ", "), args...)
			rows, args, size = nil, nil, 0
		}
	}
}

// lockAggregatesOf locks in one order, so that two batches do not deadlock.
func (s *statements) lockAggregatesOf(events []preparedEvent) {
	var hashes []string
	isListed := map[Aggregate]bool{{}: true}
	for _, event := range events {
		if !isListed[event.Aggregate] {
			isListed[event.Aggregate] = true
			hashes = append(hashes, aggregateHash(event.Aggregate.Type+"/"+event.Aggregate.ID))
		}
	}
	sort.Strings(hashes)
	for len(hashes) > 0 {
		count := min(len(hashes), maxChunkRows)
		s.lockAggregates(hashes[:count])
		hashes = hashes[count:]
	}
}
