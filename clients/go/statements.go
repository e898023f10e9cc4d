package postrider

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

const (
	unfinishedCode = "postrider:unfinished"
	undoTimeout    = 10 * time.Second
)

// savepoints numbers the savepoints of atomically.
var savepoints atomic.Int64

// statements runs the SQL of docs/reference/sql-contracts.md in one transaction. It keeps the first
// error in err, and from then on runs nothing and returns empty results.
type statements struct {
	ctx       context.Context
	dialect   Dialect
	tables    string // the schema and the prefix that precede each table's name
	prefix    string
	sendQuery func(ctx context.Context, statement string, args ...any) ([][]string, error)
	sendExec  func(ctx context.Context, statement string, args ...any) (int64, error) // can be nil
	err       error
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

// expand replaces each @ after a space with the tables' schema and prefix, and ? with the dialect's
// placeholders.
func (s *statements) expand(statement string, args []any) string {
	statement = strings.ReplaceAll(statement, " @", " "+s.tables)
	if s.dialect == Postgres {
		for number := range args {
			statement = strings.Replace(statement, "?", "$"+strconv.Itoa(number+1), 1)
		}
	}
	return statement
}

func (s *statements) query(statement string, args ...any) [][]string {
	if s.err != nil {
		return nil
	}
	rows, err := s.sendQuery(s.ctx, s.expand(statement, args), args...)
	s.err = explained(err)
	return rows
}

// exec returns the number of changed rows if the driver has Exec.
func (s *statements) exec(statement string, args ...any) int64 {
	if s.err != nil || s.sendExec == nil {
		s.query(statement, args...)
		return 0
	}
	count, err := s.sendExec(s.ctx, s.expand(statement, args), args...)
	s.err = explained(err)
	return count
}

// undo removes a row of a write that has stopped halfway, also after an error or a cancellation. A
// savepoint cannot do that, because returning to it would also undo the statements of other
// goroutines. A role without the privilege DELETE leaves the row behind.
func (s *statements) undo(statement string, args ...any) {
	ctx, cancel := context.WithTimeout(context.Background(), undoTimeout)
	defer cancel()
	fresh := *s
	fresh.ctx, fresh.err = ctx, nil
	fresh.exec(statement, args...)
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
	insert := "INSERT INTO @" + target + " ON CONFLICT DO NOTHING"
	if s.dialect == MySQL {
		insert = "INSERT IGNORE INTO @" + target
	}
	switch {
	case s.sendExec != nil:
		return s.exec(insert, args...) == 1 && s.err == nil
	case s.dialect != MySQL:
		return len(s.query(insert+" RETURNING 1", args...)) > 0 && s.err == nil
	}
	s.exec(insert, args...)
	return s.queryRow("SELECT row_count()")[0] == "1" && s.err == nil
}

// selectLatest reads the row that prevented an insert. On MySQL it may be newer than the
// transaction's snapshot.
func (s *statements) selectLatest(statement string, args ...any) [4]string {
	return s.queryRow(statement+s.pick("", " LOCK IN SHARE MODE", ""), args...)
}

// keyOf returns nil if there is no key.
func (s *statements) keyOf(scope, key string, event *Event) *idempotencyKey {
	if key == "" {
		return nil
	}
	scope = orDefault(scope, "default")
	s.fail(checkNames("IdempotencyScope", scope, "IdempotencyKey", key))
	return &idempotencyKey{scope, key, event.contentHash(true)}
}

func (s *statements) keyRow(key *idempotencyKey, eventID string) (string, []any) {
	return "outbox_keys (scope, " + s.pick("key", "`key`", "key") + ", content_hash, event_id) VALUES (?, ?, ?, " +
		s.cast("uuid") + ")", []any{key.scope, key.key, key.contentHash, eventID}
}

func (s *statements) isKey() string {
	return " WHERE scope = ? AND " + s.pick("key", "`key`", "key") + " = ?"
}

// mayAddWork returns the WHERE clause of a statement that adds an event, a job or a schedule on
// PostgreSQL. Without a schema, it fails the statement if the search path has a tenant's copy of the
// tables before those in public, where workers look by default.
func (s *statements) mayAddWork() string {
	if s.tables != s.prefix {
		return " WHERE true"
	}
	events := s.prefix + "outbox_events"
	return " WHERE CASE WHEN NOT 'public' = ANY (current_schemas(false)) THEN true WHEN to_regclass('" + events +
		"') <> to_regclass('public." + events + "') THEN current_setting('" + hiddenTables + "') = '' ELSE true END"
}

// queryIfNew runs one PostgreSQL statement, which inserts the key and returns rows only if it is new.
func (s *statements) queryIfNew(key *idempotencyKey, eventID, statement, suffix string, args []any) [][]string {
	if key == nil {
		return s.query(statement+s.mayAddWork()+suffix, args...)
	}
	target, keyArgs := s.keyRow(key, eventID)
	return s.query("WITH claimed AS (INSERT INTO @"+target+" ON CONFLICT DO NOTHING RETURNING 1) "+statement+
		s.mayAddWork()+" AND EXISTS (SELECT FROM claimed)"+suffix, append(keyArgs, args...)...)
}

// writeIfNew is the same for MySQL and SQLite. It returns false if the key exists.
func (s *statements) writeIfNew(key *idempotencyKey, eventID string, write func()) bool {
	if key != nil {
		if target, args := s.keyRow(key, eventID); !s.insertIfAbsent(target, args...) {
			return false
		}
	}
	if write(); key != nil && s.err != nil {
		s.undo("DELETE FROM @outbox_keys"+s.isKey()+" AND event_id = ?", key.scope, key.key, eventID)
	}
	return true
}

// earlierEvent returns the ID that an earlier call has stored under the key.
func (s *statements) earlierEvent(key *idempotencyKey) string {
	if s.err != nil {
		return ""
	}
	row := s.selectLatest("SELECT "+s.text("event_id")+", content_hash FROM @outbox_keys"+s.isKey(), key.scope, key.key)
	if row[1] != string(key.contentHash) {
		s.fail(ErrKeyReused)
	}
	return row[0]
}

// emit returns the ID of the new event, or of the one that has the key.
func (s *statements) emit(event *Event, version *int64, when *due, key *idempotencyKey) string {
	if s.dialect == Postgres && key == nil && when == nil && event.ContentType == jsonType {
		// With its last argument, the function checks the search path as mayAddWork does.
		s.exec("SELECT @postrider_emit("+s.cast("uuid")+", ?, ?, ?, ?, ?, ?, "+strconv.FormatBool(s.tables == s.prefix)+")",
			event.ID, event.Type, orNull(event.Aggregate.Type), orNull(event.Aggregate.ID), version,
			string(event.Body), headersColumn(event))
		return event.ID
	}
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
	name := event.Aggregate.Type + "/" + event.Aggregate.ID
	if s.dialect == Postgres {
		if name != "/" {
			statement, args = statement+" FROM @outbox_lock_aggregate(hashtext(?))", append(args, name)
		}
		if key == nil {
			s.exec(statement+s.mayAddWork(), args...)
		} else if len(s.queryIfNew(key, event.ID, statement, " RETURNING 1", args)) == 0 {
			return s.earlierEvent(key)
		}
		return event.ID
	}
	isNew := s.writeIfNew(key, event.ID, func() {
		if name != "/" && s.dialect == MySQL {
			s.lockAggregates([]string{aggregateHash(name)})
		}
		s.exec(statement, args...)
	})
	if !isNew {
		return s.earlierEvent(key)
	}
	return event.ID
}

// claim returns true if it has stored the receipt.
func (s *statements) claim(r receipt) bool { return s.claimWith(r, r.contentHash) }

func (s *statements) claimWith(r receipt, storedHash []byte) bool {
	s.fail(checkNames("the consumer", r.consumer, "the source", r.source, "the message ID", r.messageID))
	if s.insertIfAbsent("inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ?)",
		r.consumer, r.source, r.messageID, storedHash) {
		return true
	}
	row := s.selectLatest("SELECT content_hash FROM @inbox_receipts WHERE consumer = ? AND source = ? AND message_id = ?",
		r.consumer, r.source, r.messageID)
	if row[0] == string(unfinishedHash) {
		s.fail(partlyCommitted("delete its row in inbox_receipts"))
	} else if row[0] != string(r.contentHash) {
		s.fail(ErrContentConflict)
	}
	return false
}

// guard precedes a handler. On PostgreSQL it also makes every commit fail until unguard: COMMIT runs
// the query of a held cursor, and this query fails.
func (s *statements) guard(name string) {
	s.exec(s.pick(commitGuard(name), "SAVEPOINT "+name, "SAVEPOINT "+name))
}

func commitGuard(name string) string {
	return "DECLARE " + name + " CURSOR WITH HOLD FOR" +
		" SELECT current_setting('A handler must not commit the transaction that Postrider has given it')"
}

func transactionEnded(cause error) error {
	return &causedError{ErrTransactionEnded, cause,
		"a handler must not commit, roll back, leave rows open, ignore a database error or, on MySQL, run DDL"}
}

// unguard fails unless the transaction is still the one in which guard ran.
func (s *statements) unguard(name string) {
	if s.err != nil {
		return
	}
	if s.exec(s.pick("CLOSE ", "RELEASE SAVEPOINT ", "RELEASE SAVEPOINT ") + name); s.err != nil {
		s.err = transactionEnded(s.err)
	}
}

// lockBarrier returns the step's state, round, code and reply.
func (s *statements) lockBarrier(sagaID, step string) [4]string {
	now, nowValue := s.time(&due{})
	keep := s.pick("ON CONFLICT DO NOTHING", "ON DUPLICATE KEY UPDATE step = step", "ON CONFLICT DO NOTHING")
	s.exec("INSERT INTO @saga_barrier (saga_id, step, state, round_no, code, reply, created_at)"+
		" VALUES (?, ?, 'open', 0, '', '', "+now+") "+keep, sagaID, step, nowValue)
	row := s.queryRow("SELECT state, round_no, code, reply FROM @saga_barrier WHERE saga_id = ? AND step = ?"+
		s.pick(" FOR UPDATE", " FOR UPDATE", ""), sagaID, step)
	if row[2] == unfinishedCode {
		s.fail(partlyCommitted("set code = '' in its row of saga_barrier"))
	}
	return row
}

// lockAggregates is for MySQL. MariaDB skips the comment, because its insert trigger takes the lock.
func (s *statements) lockAggregates(hashes []string) {
	s.exec("/*!80000 " + lockingInsert(hashes) + " */")
}

func lockingInsert(hashes []string) string {
	return "INSERT INTO @outbox_aggregates (aggregate_hash) VALUES (x'" + strings.Join(hashes, "'), (x'") +
		"') ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash"
}

func aggregateHash(name string) string {
	digest := sha256.Sum256([]byte(name))
	return hex.EncodeToString(digest[:16])
}

// now returns the database's current time.
func (s *statements) now() string {
	return s.pick("clock_timestamp()", "utc_timestamp(6)", "(strftime('%Y-%m-%dT%H:%M:%f', 'now') || '000Z')")
}

// timeText returns a time as a string for parseTime, whatever the driver would make of it.
func (s *statements) timeText(expression string) string {
	return s.pick("to_char("+expression+` AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"')`,
		"date_format("+expression+", '%Y-%m-%dT%H:%i:%s.%fZ')", expression)
}

// parseTime returns the zero time for NULL.
func parseTime(text string) time.Time {
	parsed, _ := time.Parse(time.RFC3339Nano, text)
	return parsed
}

// atomically undoes the statements of body if it fails or panics.
func (s *statements) atomically(body func()) {
	// On MySQL, a savepoint would replace an outer one of the same name.
	savepoint := "SAVEPOINT postrider_" + strconv.FormatInt(savepoints.Add(1), 10)
	if s.exec(savepoint); s.err != nil {
		return
	}
	isReleased := false
	defer func() {
		if !isReleased {
			s.undo("ROLLBACK TO " + savepoint)
			s.undo("RELEASE " + savepoint)
		}
	}()
	body()
	s.exec("RELEASE " + savepoint)
	isReleased = s.err == nil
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
