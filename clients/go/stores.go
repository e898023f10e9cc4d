package postrider

import (
	"context"
	"fmt"
	"regexp"
	"sync"
	"time"
)

var deniedOnPostgresPattern = regexp.MustCompile(`permission denied for`)

// Store is one of the stores of a configuration that has many, such as a tenant's schema or database.
type Store struct {
	Name   string `json:"name"`
	Schema string `json:"schema"`
	Prefix string `json:"prefix"`
}

// storeScope is the store that a context belongs to.
type storeScope struct {
	Store
	layout string // is the field stores of the frame ready.
	// keepsTables is true in a worker for one store that has been told its tables.
	keepsTables bool
}

type storeKey struct{}

// WithStore returns a context in which clients write to that store, as they do with the context of
// its job's handler. With the zero Store they use their own tables and driver again.
func WithStore(ctx context.Context, store Store) context.Context {
	return context.WithValue(ctx, storeKey{}, storeScope{Store: store})
}

// StoreFrom returns the store of a handler's or a saga step's context, or the zero Store.
func StoreFrom(ctx context.Context) Store { return scopeFrom(ctx).Store }

func scopeFrom(ctx context.Context) (scope storeScope) {
	if ctx != nil {
		scope, _ = ctx.Value(storeKey{}).(storeScope)
	}
	return scope
}

// inStore gives ctx the attempt's store, also if middleware has replaced the context.
func (a *Attempt) inStore(ctx context.Context) context.Context {
	if a.Store.Name == "" {
		return ctx
	}
	return context.WithValue(ctx, storeKey{}, storeScope{a.Store, a.layout, a.keepsTables})
}

// NewClientPerStore returns a client for stores that have a database each. It calls choose once for
// each store, which may therefore open a pool. If that fails, the job waits without using an attempt.
// All calls of this client need the context of a handler or of WithStore.
func NewClientPerStore[Tx any](choose func(store Store) (Driver[Tx], error)) *Client[Tx] {
	client := NewClient(Driver[Tx]{})
	client.choose, client.chosen = choose, &sync.Map{}
	return client
}

// storeClient is what a client of NewClientPerStore keeps for each store.
type storeClient[Tx any] struct {
	turn   chan struct{} // is a mutex for which a cancelled job need not wait.
	client *Client[Tx]
}

// follows is true unless the client names another schema or prefix than the store.
func (c *Client[Tx]) follows(store Store) bool {
	return isOneOf(c.Schema, "", store.Schema) && isOneOf(c.Prefix, "", store.Prefix)
}

func (c *Client[Tx]) namesIn(ctx context.Context) (schema, prefix string) {
	if scope := scopeFrom(ctx); !scope.keepsTables && c.follows(scope.Store) {
		return scope.Schema, scope.Prefix
	}
	return c.Schema, c.Prefix
}

// withDriver returns the client that has the driver of the context's store. After an error, that is c.
func (c *Client[Tx]) withDriver(ctx context.Context) (*Client[Tx], error) {
	if c.choose == nil {
		return c, nil
	}
	store := StoreFrom(ctx)
	if store.Name == "" {
		return c, invalid("a client of NewClientPerStore needs the context of WithStore, or of a job of one of many stores")
	}
	found, _ := c.chosen.LoadOrStore(store, &storeClient[Tx]{turn: make(chan struct{}, 1)})
	own := found.(*storeClient[Tx])
	select {
	case own.turn <- struct{}{}:
		defer func() { <-own.turn }()
	case <-ctx.Done():
		return c, ctx.Err()
	}
	if own.client == nil {
		driver, err := c.choose(store)
		if err != nil {
			return c, databaseFailed(err)
		} else if driver.Query == nil || driver.InTransaction == nil {
			return c, wrongStore("the function of NewClientPerStore has returned no driver for the store %s", store.Name)
		}
		own.client = NewClient(driver)
		own.client.Schema, own.client.Prefix, own.client.store = c.Schema, c.Prefix, store.Name
		own.client.Inject, own.client.MaxTransactions = c.Inject, c.MaxTransactions
	}
	return own.client, nil
}

// connected returns the client that may begin a transaction for the context's store.
func (c *Client[Tx]) connected(ctx context.Context) (*Client[Tx], error) {
	c, err := c.withDriver(ctx)
	switch scope := scopeFrom(ctx); {
	case err != nil:
		return c, err
	case c.store == "" && !isOneOf(scope.layout, "", "one_database"):
		return c, wrongStore("the store %s has a database of its own, but the client has one for all stores, so "+
			"make it with NewClientPerStore", scope.Name)
	case c.store != "" && !c.isChecked.Load() && ctx.Value(testTxKey{}) == nil:
		return c, c.compareName(ctx)
	}
	return c, nil
}

// ofJob is connected for receipts and sagas, which only the job's own store may hold.
func (c *Client[Tx]) ofJob(ctx context.Context, attempt *Attempt) (*Client[Tx], error) {
	if attempt.layout != "" && !c.follows(attempt.Store) {
		return c, wrongStore("the client has another Schema or Prefix than the store %s; leave both empty, so that "+
			"it follows each job's store", attempt.Store.Name)
	}
	return c.connected(ctx)
}

func (c *Client[Tx]) compareName(ctx context.Context) error {
	var rows [][]string
	err := c.driver.InTransaction(ctx, func(tx Tx) error {
		sql := c.statements(ctx, tx)
		rows = sql.query("SELECT name FROM @outbox_store_names WHERE id =" +
			" (SELECT substr(name, 1, 36) FROM @postrider_schema WHERE number = 0)")
		return sql.err
	})
	// A role need not see the name.
	if err != nil && !isDenied(err) && !errorMatches(err, deniedOnPostgresCodes, deniedOnPostgresPattern) {
		return databaseFailed(err)
	} else if len(rows) > 0 && rows[0][0] != c.store {
		return wrongStore("the connection for the store %s leads to the store %s, so correct the function that "+
			"chooses it", c.store, rows[0][0])
	}
	c.isChecked.Store(true)
	return nil
}

// wrongStore makes the job wait for a corrected worker.
func wrongStore(format string, values ...any) error {
	waits := &outcome{kind: "snooze", code: "wrong_store", delay: newerWorkerDelayMs * time.Millisecond}
	return fmt.Errorf("%w: %s", waits, fmt.Sprintf(format, values...))
}
