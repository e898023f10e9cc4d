package postrider

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"
)

var retryDelaysMs = []int{1000, 5000, 30_000, 120_000, 600_000}

// statements runs the SQL of docs/reference/sql-contracts.md in one transaction. It keeps the first
// error in err, and from then on runs nothing and returns empty results.
type statements struct {
	dialect Dialect
	tables  string // the schema and the prefix that precede each table's name
	send    func(statement string, args ...any) ([][]string, error)
	err     error
}

// due is a point in time if at is set, and otherwise a delay from the database's now.
type due struct {
	at    time.Time
	delay time.Duration
}

type receipt struct {
	consumer, source, messageID string
	contentHash                 []byte
}

// query replaces each @ after a space with the tables' schema and prefix, and ? with
// the dialect's placeholders.
func (s *statements) query(statement string, args ...any) (rows [][]string) {
	statement = strings.ReplaceAll(statement, " @", " "+s.tables)
	if s.dialect == Postgres {
		for number := range args {
			statement = strings.Replace(statement, "?", "$"+strconv.Itoa(number+1), 1)
		}
	}
	if s.err == nil {
		rows, s.err = s.send(statement, args...)
	}
	return rows
}

// queryRow takes a statement that returns one row of at most four columns.
func (s *statements) queryRow(statement string, args ...any) (row [4]string) {
	if rows := s.query(statement, args...); len(rows) > 0 {
		copy(row[:], rows[0])
	} else {
		s.fail(errRowDisappeared)
	}
	return row
}

func (s *statements) fail(err error) {
	if s.err == nil {
		s.err = err
	}
}

// result returns the ID only if all statements have succeeded.
func (s *statements) result(id string) (string, error) {
	if s.err != nil {
		return "", s.err
	}
	return id, nil
}

func (s *statements) pick(postgres, mysql, sqlite string) string {
	return [...]string{postgres, mysql, sqlite}[s.dialect]
}

// cast returns a placeholder for a string that PostgreSQL converts to another type.
func (s *statements) cast(postgresType string) string {
	return s.pick("CAST(CAST(? AS text) AS "+postgresType+")", "?", "?")
}

// text returns a UUID column as a string.
func (s *statements) text(column string) string {
	return column + s.pick("::text", "", "")
}

// time returns an expression with one placeholder, and its value.
func (s *statements) time(when *due) (string, any) {
	switch {
	case when == nil:
		return s.cast("timestamptz"), nil
	case !when.at.IsZero():
		return s.cast("timestamptz"), when.at.UTC().Format("2006-01-02T15:04:05.000000") + s.pick("Z", "", "Z")
	case s.dialect == MySQL:
		return "utc_timestamp(6) + INTERVAL ? MICROSECOND", when.delay.Microseconds()
	}
	expression := s.pick("clock_timestamp() + "+s.cast("interval"), "", "strftime('%Y-%m-%dT%H:%M:%f', 'now', ?) || '000Z'")
	return expression, fmt.Sprintf("%.3f seconds", when.delay.Seconds())
}

// insertIfAbsent waits for an open transaction that has inserted the same key.
func (s *statements) insertIfAbsent(target string, args ...any) bool {
	if s.dialect != MySQL {
		return len(s.query("INSERT INTO @"+target+" ON CONFLICT DO NOTHING RETURNING 1", args...)) > 0 && s.err == nil
	}
	s.query("INSERT IGNORE INTO @"+target, args...)
	return s.queryRow("SELECT row_count()")[0] == "1" && s.err == nil
}

// selectLatest reads the row that prevented an insert. On MySQL it may be newer than the
// transaction's snapshot.
func (s *statements) selectLatest(statement string, args ...any) [4]string {
	return s.queryRow(statement+s.pick("", " LOCK IN SHARE MODE", ""), args...)
}

// claimKey returns the ID that an earlier call has stored under the key, if there is one.
func (s *statements) claimKey(scope, key string, event *Event) string {
	if key == "" {
		return ""
	}
	scope = orDefault(scope, "default")
	s.fail(checkNames("IdempotencyScope", scope, "IdempotencyKey", key))
	column, hash := s.pick("key", "`key`", "key"), event.contentHash(true)
	if s.insertIfAbsent("outbox_keys (scope, "+column+", content_hash, event_id) VALUES (?, ?, ?, "+s.cast("uuid")+")",
		scope, key, hash, event.ID) {
		return ""
	}
	row := s.selectLatest("SELECT "+s.text("event_id")+", content_hash FROM @outbox_keys"+
		" WHERE scope = ? AND "+column+" = ?", scope, key)
	if row[1] != string(hash) {
		s.fail(ErrKeyReused)
	}
	return row[0]
}

func (s *statements) insertEvent(event *Event, version *int64, when *due) {
	column, payload := "payload_bytes", any(event.Body)
	if event.ContentType == jsonType {
		column, payload = "payload", string(event.Body)
	}
	availableAt, timeValue := s.time(when)
	statement := "INSERT INTO @outbox_events (id, type, aggregate_type, aggregate_id, aggregate_version," +
		" content_type, headers, " + column + ", available_at)" +
		" SELECT " + s.cast("uuid") + ", ?, ?, ?, ?, ?, ?, ?, " + availableAt
	args := []any{event.ID, event.Type, orNull(event.Aggregate.Type), orNull(event.Aggregate.ID), version,
		event.ContentType, headersColumn(event), payload, timeValue}
	if name := event.Aggregate.Type + "/" + event.Aggregate.ID; name != "/" && s.dialect == Postgres {
		statement += " FROM @outbox_lock_aggregate(hashtext(?))"
		args = append(args, name)
	} else if name != "/" && s.dialect == MySQL {
		// MariaDB skips this comment, because its insert trigger takes the lock.
		digest := sha256.Sum256([]byte(name))
		s.query(fmt.Sprintf("/*!80000 INSERT INTO @outbox_aggregates (aggregate_hash) VALUES (x'%x')"+
			" ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash */", digest[:16]))
	}
	s.query(statement, args...)
}

// enqueue returns the ID of the new job, or of the open job that has the unique key.
func (s *statements) enqueue(event *Event, job *NewJob, when *due) string {
	if s.dialect == Postgres {
		runAt, timeValue := s.time(when)
		return s.queryRow("SELECT @postrider_enqueue(?, ?, ?, "+runAt+", ?, ?, CAST(? AS integer),"+
			" CAST(? AS integer), "+s.cast("jsonb")+", "+s.cast("uuid")+")::text",
			job.Queue, job.Name, string(event.Body), timeValue, orNull(job.UniqueKey), orNull(job.SerialKey),
			job.Priority, orNull(job.MaxAttempts), headersColumn(event), event.ID)[0]
	}
	if job.UniqueKey == "" {
		s.insertJob(event, job, when)
		return event.ID
	}
	s.query("SAVEPOINT postrider_job")
	id := event.ID
	if !s.insertJob(event, job, when) {
		isOpen := s.pick("", "open_unique_key = ?", "unique_key = ? AND status IN ('pending', 'dispatched')")
		id = s.selectLatest("SELECT id FROM @outbox_deliveries WHERE job = ? AND "+isOpen, job.Name, job.UniqueKey)[0]
		s.query("ROLLBACK TO SAVEPOINT postrider_job")
	}
	s.query("RELEASE SAVEPOINT postrider_job")
	return id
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

// insertJob returns false if an open job has the unique key.
func (s *statements) insertJob(event *Event, job *NewJob, when *due) bool {
	now, nowValue := s.time(&due{})
	s.query("INSERT INTO @outbox_events (id, type, headers, payload, routed_at) VALUES (?, ?, ?, ?, "+now+")",
		event.ID, event.Type, headersColumn(event), string(event.Body), nowValue)
	delays := append([]int{}, retryDelaysMs...)
	if job.MaxAttempts > 0 {
		for len(delays) < job.MaxAttempts-1 {
			delays = append(delays, delays[len(delays)-1])
		}
		delays = delays[:job.MaxAttempts-1]
	}
	encodedDelays, _ := json.Marshal(delays)
	if when == nil {
		when = &due{}
	}
	var serialLimit any
	if job.SerialKey != "" {
		serialLimit = 1
	}
	availableAt, timeValue := s.time(when)
	target := "outbox_deliveries (id, event_seq, event_id, route, status, kind, transport, on_failed, timeout_ms," +
		" timeout_limit_ms, on_worker_death, max_deaths, job, queue, retry_delays, priority, unique_key," +
		" serial_key, serial_limit, available_at)" +
		" SELECT id, seq, id, '@enqueue', 'pending', 'job', 'database', 'skip', 600000, 86400000, 'retry', 2, type," +
		" ?, ?, ?, ?, ?, ?, " + availableAt + " FROM @outbox_events WHERE id = ?"
	args := []any{job.Queue, string(encodedDelays), job.Priority, orNull(job.UniqueKey), orNull(job.SerialKey),
		serialLimit, timeValue, event.ID}
	if job.UniqueKey != "" {
		return s.insertIfAbsent(target, args...)
	}
	s.query("INSERT INTO @"+target, args...)
	return true
}

// claim returns true if it has stored the receipt.
func (s *statements) claim(r receipt) bool {
	s.fail(checkNames("the consumer", r.consumer, "the source", r.source, "the message ID", r.messageID))
	if s.insertIfAbsent("inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)",
		r.consumer, r.source, r.messageID, r.contentHash) {
		return true
	}
	s.checkReceipt(r)
	return false
}

func (s *statements) checkReceipt(r receipt) {
	row := s.selectLatest("SELECT content_hash FROM @inbox_receipts WHERE consumer = ? AND source = ? AND message_id = ?",
		r.consumer, r.source, r.messageID)
	if row[0] != string(r.contentHash) {
		s.fail(ErrContentConflict)
	}
}

// lockBarrier returns the step's state, round, code and reply.
func (s *statements) lockBarrier(sagaID, step string) [4]string {
	now, nowValue := s.time(&due{})
	keep := s.pick("ON CONFLICT DO NOTHING", "ON DUPLICATE KEY UPDATE step = step", "ON CONFLICT DO NOTHING")
	s.query("INSERT INTO @saga_barrier (saga_id, step, state, round_no, code, reply, created_at)"+
		" VALUES (?, ?, 'open', 0, '', '', "+now+") "+keep, sagaID, step, nowValue)
	return s.queryRow("SELECT state, round_no, code, reply FROM @saga_barrier WHERE saga_id = ? AND step = ?"+
		s.pick(" FOR UPDATE", " FOR UPDATE", ""), sagaID, step)
}

func headersColumn(event *Event) any {
	if len(event.Headers) == 0 {
		return nil
	}
	encoded, _ := encodeJSON(event.Headers)
	return string(encoded)
}

func orNull[T comparable](value T) any {
	var zero T
	if value == zero {
		return nil
	}
	return value
}
