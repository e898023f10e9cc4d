// Package api tests what only the Go client has. go_test.py runs it on a migrated database, which
// ACTOR_STORE names. Without that variable, the tests that need a database are skipped.
package api

import (
	"context"
	"database/sql"
	"net/url"
	"os"
	"testing"
	"time"

	"actor/stores"
	"postrider"
)

const patience = 2 * time.Minute

var ctx = context.Background()

type database struct {
	*sql.DB
	t       *testing.T
	dialect postrider.Dialect
	client  *postrider.Client[*sql.Tx]
	// tables precedes the name of each of Postrider's tables.
	tables string
}

// open returns the database with empty tables.
func open(t *testing.T) *database {
	store, err := url.Parse(os.Getenv("ACTOR_STORE"))
	if err != nil || store.Scheme == "" {
		t.Skip("ACTOR_STORE is not set")
	}
	store.RawQuery = map[string]string{"mysql": "parseTime=true"}[store.Scheme] // GORM's users set this.
	pool, dialect, err := stores.Open(store)
	is(t, err, nil)
	t.Cleanup(func() { pool.Close() })
	db := &database{pool, t, dialect, named(postrider.NewClient(postrider.SQL(pool, dialect))), os.Getenv("ACTOR_PREFIX")}
	if schema := db.client.Schema; schema != "" {
		db.tables = schema + "." + db.tables
	}
	for _, table := range []string{"outbox_job_results", "outbox_job_schedules", "outbox_job_failures",
		"outbox_deliveries", "outbox_keys", "outbox_events", "inbox_receipts", "outbox_queues"} {
		db.exec("DELETE FROM " + db.tables + table)
	}
	db.exec("DELETE FROM effects")
	return db
}

func named[Tx any](client *postrider.Client[Tx]) *postrider.Client[Tx] {
	client.Schema, client.Prefix = os.Getenv("ACTOR_SCHEMA"), os.Getenv("ACTOR_PREFIX")
	return client
}

func (db *database) exec(statement string) {
	db.t.Helper()
	_, err := db.Exec(statement)
	is(db.t, err, nil)
}

// begin returns a transaction that is rolled back at the end of the test.
func (db *database) begin() *sql.Tx {
	tx, err := db.Begin()
	is(db.t, err, nil)
	db.t.Cleanup(func() { _ = tx.Rollback() })
	return tx
}

// commit enqueues a job in a transaction of its own.
func (db *database) commit(job postrider.NewJob) (id string) {
	db.t.Helper()
	is(db.t, db.client.InTransaction(ctx, func(tx *sql.Tx) (err error) {
		id, err = db.client.Enqueue(ctx, tx, job)
		return err
	}), nil)
	return id
}

func column(t *testing.T, from postrider.SQLTx, query string) []string {
	t.Helper()
	rows, err := from.QueryContext(ctx, query)
	is(t, err, nil)
	defer rows.Close()
	values := []string{}
	for rows.Next() {
		var value string
		is(t, rows.Scan(&value), nil)
		values = append(values, value)
	}
	return values
}

// work runs the worker with the real program, until the returned function is called or the test ends.
func (db *database) work(worker *postrider.Worker) (stop func()) {
	worker.Store, worker.Schema, worker.Prefix = os.Getenv("ACTOR_STORE"), db.client.Schema, db.client.Prefix
	working, cancel := context.WithCancel(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := worker.Work(working); err != nil {
			db.t.Error(err)
		}
	}()
	stop = func() {
		cancel()
		<-ended
	}
	db.t.Cleanup(stop)
	return stop
}

func receive[T any](t *testing.T, values <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-values:
	case <-time.After(patience):
		t.Fatal("nothing has arrived")
	}
	return value
}
