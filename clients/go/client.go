package postrider

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"
)

const (
	maxDelay        = 10 * 365 * 24 * time.Hour
	maxPayloadBytes = 64 << 20
	maxHeaderBytes  = 4 << 20
)

var (
	tablesPattern = regexp.MustCompile(`^([a-z_][a-z0-9_]*)?$`)
	uuidPattern   = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
)

// NewEvent is an event to be written. Only Type is required.
type NewEvent struct {
	Type string
	// Payload is sent as JSON, unless it is a []byte.
	Payload     any
	Aggregate   Aggregate
	Version     *int64
	ContentType string
	ID          string
	Headers     map[string]string
	Delay       time.Duration
	// At is like Delay, but a point in time.
	At time.Time
	// A repeated call with this key writes nothing, and returns the ID from the first call.
	IdempotencyKey string
	// IdempotencyScope is the namespace of the key, "default" if empty.
	IdempotencyScope string

	err error // is what an EventDefinition has found
}

// Client writes to Postrider's tables in transactions that the application has opened.
// It is safe for concurrent use once its fields are set.
type Client[Tx any] struct {
	// Schema and Prefix say where the tables are, if not in the default schema without a prefix.
	// Unless they name other tables, the client follows the store of its context.
	Schema, Prefix string
	// Inject adds the trace context of ctx to the headers of whatever is written.
	Inject func(ctx context.Context, headers map[string]string)
	// MaxTransactions is the number of handlers under Inbox and SagaStep that may be in a transaction
	// at once. If zero, it is one less than the pool's size, 10 if that has no limit, and 1 on SQLite.
	MaxTransactions int

	driver Driver[Tx]
	slots  *slots
	groups *groupLine[Tx]
	server *mysqlServer // for an application's own driver
	// marksReceipts is true if the last receipt could be updated, so that the next is inserted with its mark.
	marksReceipts *atomic.Bool
	// registeredVersion is that of the process's declarations when their last registration ended.
	registeredVersion *atomic.Int64

	// choose and chosen are set by NewClientPerStore. The clients in chosen have the name of their store.
	choose    func(Store) (Driver[Tx], error)
	chosen    *sync.Map
	store     string
	isChecked *atomic.Bool
}

// NewClient returns a client for the driver's transactions.
func NewClient[Tx any](driver Driver[Tx]) *Client[Tx] {
	return &Client[Tx]{driver: driver, slots: &slots{held: map[slotOwner]int{}}, groups: &groupLine[Tx]{},
		server: &mysqlServer{}, marksReceipts: &atomic.Bool{}, registeredVersion: &atomic.Int64{}, isChecked: &atomic.Bool{}}
}

// Driver returns the driver that NewClient was given.
func (c *Client[Tx]) Driver() Driver[Tx] { return c.driver }

// Migrate creates or updates Postrider's tables, and registers the subscribers that the process has declared
// so far. The store has one of the forms of Worker.Store.
func (c *Client[Tx]) Migrate(ctx context.Context, store string) error {
	command, err := programCommand(ctx, []string{"migrate"}, c.Schema, c.Prefix, store)
	if err != nil {
		return err
	}
	output, err := command.Output()
	logAppliedSteps(string(output))
	if err != nil {
		return programError("migrate", err)
	}
	return registerAfterMigrate(ctx, tableNames{c.Schema, c.Prefix}, store)
}

// Emit writes an event and returns its ID.
func (c *Client[Tx]) Emit(ctx context.Context, tx Tx, given NewEvent) (string, error) {
	event, when, err := given.prepare()
	if err != nil {
		return "", err
	}
	sql := c.statements(ctx, tx)
	key := sql.keyOf(given.IdempotencyScope, given.IdempotencyKey, event)
	// The trace context is not part of the key's hash, because a repeated request has another one.
	event.Headers = c.traced(ctx, causeOf(ctx), event.Headers)
	if err := checkHeaders(event.Headers); err != nil {
		return "", err
	}
	id := sql.emit(event, given.Version, when, key)
	c.registerAfterWrite(sql)
	return sql.result(id)
}

func (given *NewEvent) prepare() (event *Event, when *due, err error) {
	if given.err != nil {
		return nil, nil, given.err
	}
	event = &Event{strings.ToLower(given.ID), given.Type, given.Aggregate, given.ContentType, given.Headers, nil}
	if raw, isBinary := given.Payload.([]byte); isBinary {
		event.Body, event.ContentType = raw, orDefault(event.ContentType, "application/octet-stream")
	} else if event.Body, err = encodeValue("payload", given.Payload); err != nil {
		return nil, nil, err
	}
	event.ID, event.ContentType = orDefault(event.ID, newID()), orDefault(event.ContentType, jsonType)
	names := []string{"Type", event.Type, "ContentType", event.ContentType}
	if given.Aggregate != (Aggregate{}) || given.Version != nil {
		names = append(names, "Aggregate.Type", given.Aggregate.Type, "Aggregate.ID", given.Aggregate.ID)
	}
	if err := checkNames(names...); err != nil {
		return nil, nil, err
	} else if given.ID != "" && !uuidPattern.MatchString(event.ID) {
		return nil, nil, invalid("ID must be a UUID")
	} else if len(event.Body) > maxPayloadBytes {
		return nil, nil, errLargePayload
	} else if event.ContentType == jsonType && (!utf8.Valid(event.Body) || bytes.IndexByte(event.Body, 0) >= 0) {
		return nil, nil, invalid("a payload of the type application/json must be UTF-8 without a zero byte")
	}
	when, err = dueOf(given.At, given.Delay)
	return event, when, err
}

// Claim writes the event's receipt to the inbox. It returns false for a duplicate, which you
// should skip.
func (c *Client[Tx]) Claim(ctx context.Context, tx Tx, event *Event, consumer, source string) (bool, error) {
	sql := c.statements(ctx, tx)
	isNew := sql.claim(receipt{consumer, source, event.ID, event.contentHash(false)})
	return isNew, sql.err
}

// Record calls body, and returns the events and jobs that it has written in tx. It reads them from
// the database, and is meant for tests; see the package postridertest.
func (c *Client[Tx]) Record(ctx context.Context, tx Tx, body func()) ([]Event, error) {
	sql := c.statements(ctx, tx)
	last := sql.queryRow("SELECT coalesce(max(seq), 0) FROM @outbox_events")[0]
	body()
	rows := sql.query("SELECT " + sql.text("id") + ", type, aggregate_type, aggregate_id, content_type, headers," +
		" payload, payload_bytes FROM @outbox_events WHERE seq > " + last +
		sql.pick(" AND xid = pg_current_xact_id()", "", "") + " ORDER BY seq")
	events := make([]Event, len(rows))
	for i, row := range rows {
		events[i] = Event{row[0], row[1], Aggregate{row[2], row[3]}, row[4], nil, []byte(row[6] + row[7])}
		sql.fail(json.Unmarshal([]byte(orDefault(row[5], "{}")), &events[i].Headers))
	}
	return events, sql.err
}

func (c *Client[Tx]) asSent(ctx context.Context, tx Tx, statement string) string {
	if c.driver.knowsServer {
		return statement
	}
	return c.server.asSent(c.driver.Dialect, statement,
		func(text string) ([][]string, error) { return c.driver.Query(ctx, tx, text) })
}

func (c *Client[Tx]) statements(ctx context.Context, tx Tx) *statements {
	c, err := c.withDriver(ctx)
	schema, prefix := c.namesIn(ctx)
	sql := &statements{ctx: ctx, dialect: c.driver.Dialect, tables: prefix, prefix: prefix, err: err}
	sql.sendQuery = func(ctx context.Context, text string, args ...any) ([][]string, error) {
		return c.driver.Query(ctx, tx, c.asSent(ctx, tx, text), args...)
	}
	if c.driver.Exec != nil {
		sql.sendExec = func(ctx context.Context, text string, args ...any) (int64, error) {
			return c.driver.Exec(ctx, tx, c.asSent(ctx, tx, text), args...)
		}
	}
	if schema != "" {
		sql.tables = `"` + schema + `".` + prefix
	}
	if !tablesPattern.MatchString(schema) || !tablesPattern.MatchString(prefix) {
		sql.fail(invalid("Schema and Prefix may contain a-z, 0-9 and _, and must not start with a digit"))
	}
	return sql
}

// traced returns the headers with the trace context added, unless they have one.
func (c *Client[Tx]) traced(ctx context.Context, cause *Event, headers map[string]string) map[string]string {
	if headers["traceparent"] != "" {
		return headers
	}
	result := map[string]string{}
	for _, name := range []string{"traceparent", "tracestate"} {
		if cause != nil && cause.Headers[name] != "" {
			result[name] = cause.Headers[name]
		}
	}
	if c.Inject != nil {
		c.Inject(ctx, result)
	}
	maps.Copy(result, headers)
	return result
}

func dueOf(at time.Time, delay time.Duration) (*due, error) {
	if delay > maxDelay || (delay != 0 && !at.IsZero()) {
		return nil, invalid("give either At, or a Delay of up to 10 years")
	} else if year := at.UTC().Year(); year < 1 || year > 9999 {
		return nil, invalid("At must be in the years 1 to 9999")
	} else if delay <= 0 && at.IsZero() { // A delay that has passed means now.
		return nil, nil
	}
	return &due{at, delay}, nil
}

// checkNames takes pairs of a description and a name. MySQL's INSERT IGNORE would cut a long name
// instead of refusing it.
func checkNames(pairs ...string) error {
	isControl := func(r rune) bool { return r < ' ' || r == 0x7f }
	for i := 0; i < len(pairs); i += 2 {
		name := pairs[i+1]
		if name == "" || len(name) > 255 || !utf8.ValidString(name) || strings.IndexFunc(name, isControl) >= 0 {
			return invalid(pairs[i] + " must have 1 to 255 bytes of UTF-8 and no control characters")
		}
	}
	return nil
}

// checkHeaders refuses what a relay could not read, and what encoding/json would silently change.
func checkHeaders(headers map[string]string) error {
	size := 0
	for name, value := range headers {
		if !utf8.ValidString(name) || !utf8.ValidString(value) {
			return invalid("the names and values of Headers must be UTF-8; put bytes into the payload")
		}
		size += len(name) + len(value) + 1
	}
	if 6*size < maxHeaderBytes { // An escape has at most six bytes.
		return nil
	} else if encoded, _ := encodeJSON(headers); len(encoded) > maxHeaderBytes {
		return invalid("Headers can have at most 4 MiB as JSON; move some into the payload")
	}
	return nil
}

func checkOptionalNames(pairs ...string) error {
	for i := 0; i < len(pairs); i += 2 {
		if err := checkNames(pairs[i], orDefault(pairs[i+1], "-")); err != nil {
			return err
		}
	}
	return nil
}

// encodeJSON leaves <, > and & unescaped, so that all clients write the same bytes.
func encodeJSON(value any) ([]byte, error) {
	if value == nil {
		return []byte("{}"), nil
	}
	var buffer bytes.Buffer
	encoder := json.NewEncoder(&buffer)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		return nil, invalid(err.Error())
	} else if !utf8.Valid(buffer.Bytes()) { // A json.RawMessage is not checked for that.
		return nil, invalid("JSON must be valid UTF-8")
	}
	return bytes.TrimSuffix(buffer.Bytes(), []byte("\n")), nil
}

func invalid(message string) error {
	return fmt.Errorf("%w: %s", ErrInvalid, message)
}

func orDefault[T comparable](value, fallback T) T {
	var zero T
	if value == zero {
		return fallback
	}
	return value
}
