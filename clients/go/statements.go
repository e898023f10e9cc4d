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

// statements runs the SQL of docs/reference/sql-contracts.md in one transaction.
type statements struct {
	dialect Dialect
	tables  string // the schema and the prefix that precede each table's name
	send    func(statement string, args ...any) ([][]string, error)
}

// due is a point in time if at is set, and otherwise a delay from the database's now.
type due struct {
	at    time.Time
	delay time.Duration
}

type idempotencyKey struct {
	scope, key  string
	contentHash []byte
}

type receipt struct {
	consumer, source, messageID string
	contentHash                 []byte
}

// query replaces each @ after a space with the tables' schema and prefix, and ? with
// the dialect's placeholders.
func (s statements) query(statement string, args ...any) ([][]string, error) {
	statement = strings.ReplaceAll(statement, " @", " "+s.tables)
	if s.dialect == Postgres {
		for number := range args {
			statement = strings.Replace(statement, "?", "$"+strconv.Itoa(number+1), 1)
		}
	}
	return s.send(statement, args...)
}

func (s statements) exec(statement string, args ...any) error {
	_, err := s.query(statement, args...)
	return err
}

func (s statements) queryRow(statement string, args ...any) ([]string, error) {
	rows, err := s.query(statement, args...)
	if err != nil {
		return nil, err
	} else if len(rows) == 0 {
		return nil, errRowDisappeared
	}
	return rows[0], nil
}

func (s statements) pick(postgres, mysql, sqlite string) string {
	return [...]string{postgres, mysql, sqlite}[s.dialect]
}

// cast returns a placeholder for a string that PostgreSQL converts to another type.
func (s statements) cast(postgresType string) string {
	return s.pick("CAST(CAST(? AS text) AS "+postgresType+")", "?", "?")
}

// text returns a UUID column as a string.
func (s statements) text(column string) string {
	return column + s.pick("::text", "", "")
}

// time returns an expression with one placeholder, and its value.
func (s statements) time(when *due) (string, any) {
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
func (s statements) insertIfAbsent(target string, args ...any) (bool, error) {
	if s.dialect != MySQL {
		rows, err := s.query("INSERT INTO @"+target+" ON CONFLICT DO NOTHING RETURNING 1", args...)
		return len(rows) > 0, err
	}
	if err := s.exec("INSERT IGNORE INTO @"+target, args...); err != nil {
		return false, err
	}
	row, err := s.queryRow("SELECT row_count()")
	return err == nil && row[0] == "1", err
}

// selectLatest reads the row that prevented an insert. On MySQL it may be newer than the
// transaction's snapshot.
func (s statements) selectLatest(statement string, args ...any) ([]string, error) {
	return s.queryRow(statement+s.pick("", " LOCK IN SHARE MODE", ""), args...)
}

// claimKey returns the ID that an earlier call has stored under the key, if there is one.
func (s statements) claimKey(key *idempotencyKey, eventID string) (string, error) {
	if key == nil {
		return "", nil
	}
	column := s.pick("key", "`key`", "key")
	inserted, err := s.insertIfAbsent(
		"outbox_keys (scope, "+column+", content_hash, event_id) VALUES (?, ?, ?, "+s.cast("uuid")+")",
		key.scope, key.key, key.contentHash, eventID)
	if inserted || err != nil {
		return "", err
	}
	row, err := s.selectLatest("SELECT "+s.text("event_id")+", content_hash FROM @outbox_keys"+
		" WHERE scope = ? AND "+column+" = ?", key.scope, key.key)
	if err != nil {
		return "", err
	} else if row[1] != string(key.contentHash) {
		return "", ErrKeyReused
	}
	return row[0], nil
}

func (s statements) insertEvent(event *Event, version *int64, when *due) error {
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
		if err := s.exec(fmt.Sprintf("/*!80000 INSERT INTO @outbox_aggregates (aggregate_hash) VALUES (x'%x')"+
			" ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash */", digest[:16])); err != nil {
			return err
		}
	}
	return s.exec(statement, args...)
}

func (s statements) enqueue(event *Event, job *NewJob, when *due) (string, error) {
	if s.dialect == Postgres {
		runAt, timeValue := s.time(when)
		row, err := s.queryRow("SELECT @postrider_enqueue(?, ?, ?, "+runAt+", ?, ?, CAST(? AS integer),"+
			" CAST(? AS integer), "+s.cast("jsonb")+", "+s.cast("uuid")+")::text",
			job.Queue, job.Name, string(event.Body), timeValue, orNull(job.UniqueKey), orNull(job.SerialKey),
			job.Priority, orNull(job.MaxAttempts), headersColumn(event), event.ID)
		if err != nil {
			return "", err
		}
		return row[0], nil
	}
	if job.UniqueKey == "" {
		_, err := s.insertJob(event, job, when)
		return event.ID, err
	}
	if err := s.exec("SAVEPOINT postrider_job"); err != nil {
		return "", err
	}
	if inserted, err := s.insertJob(event, job, when); err != nil {
		return "", err
	} else if inserted {
		return event.ID, s.exec("RELEASE SAVEPOINT postrider_job")
	}
	isOpen := s.pick("", "open_unique_key = ?", "unique_key = ? AND status IN ('pending', 'dispatched')")
	row, err := s.selectLatest("SELECT id FROM @outbox_deliveries WHERE job = ? AND "+isOpen, job.Name, job.UniqueKey)
	if err != nil {
		return "", err
	}
	if err := s.exec("ROLLBACK TO SAVEPOINT postrider_job"); err != nil {
		return "", err
	}
	return row[0], s.exec("RELEASE SAVEPOINT postrider_job")
}

// findJob returns the ID of an event's job, or the event's ID if the job is not visible or was purged.
func (s statements) findJob(eventID string) (string, error) {
	rows, err := s.query("SELECT "+s.text("d.id")+" FROM @outbox_deliveries AS d JOIN @outbox_events AS e"+
		" ON e.seq = d.event_seq WHERE e.id = "+s.cast("uuid")+" ORDER BY d.generation", eventID)
	if len(rows) == 0 {
		return eventID, err
	}
	return rows[0][0], nil
}

// insertJob returns false if an open job has the unique key.
func (s statements) insertJob(event *Event, job *NewJob, when *due) (bool, error) {
	now, nowValue := s.time(&due{})
	if err := s.exec("INSERT INTO @outbox_events (id, type, headers, payload, routed_at) VALUES (?, ?, ?, ?, "+now+")",
		event.ID, event.Type, headersColumn(event), string(event.Body), nowValue); err != nil {
		return false, err
	}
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
		" SELECT id, seq, id, '@enqueue', 'pending', 'job', 'database', 'skip', 600000, 86400000, 'fail', 2, type," +
		" ?, ?, ?, ?, ?, ?, " + availableAt + " FROM @outbox_events WHERE id = ?"
	args := []any{job.Queue, string(encodedDelays), job.Priority, orNull(job.UniqueKey), orNull(job.SerialKey),
		serialLimit, timeValue, event.ID}
	if job.UniqueKey != "" {
		return s.insertIfAbsent(target, args...)
	}
	return true, s.exec("INSERT INTO @"+target, args...)
}

func (s statements) claim(r receipt) (bool, error) {
	if err := checkNames("the consumer", r.consumer, "the source", r.source, "the message ID", r.messageID); err != nil {
		return false, err
	}
	inserted, err := s.insertIfAbsent("inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)",
		r.consumer, r.source, r.messageID, r.contentHash)
	if inserted || err != nil {
		return inserted, err
	}
	return false, s.checkReceipt(r)
}

func (s statements) checkReceipt(r receipt) error {
	row, err := s.selectLatest(
		"SELECT content_hash FROM @inbox_receipts WHERE consumer = ? AND source = ? AND message_id = ?",
		r.consumer, r.source, r.messageID)
	if err == nil && row[0] != string(r.contentHash) {
		return ErrContentConflict
	}
	return err
}

// lockBarrier returns the step's state, round, code and reply.
func (s statements) lockBarrier(sagaID, step string) ([]string, error) {
	now, nowValue := s.time(&due{})
	keep := s.pick("ON CONFLICT DO NOTHING", "ON DUPLICATE KEY UPDATE step = step", "ON CONFLICT DO NOTHING")
	if err := s.exec("INSERT INTO @saga_barrier (saga_id, step, state, round_no, code, reply, created_at)"+
		" VALUES (?, ?, 'open', 0, '', '', "+now+") "+keep, sagaID, step, nowValue); err != nil {
		return nil, err
	}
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
